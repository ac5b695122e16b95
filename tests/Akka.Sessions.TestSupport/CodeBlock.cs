using System.Text.RegularExpressions;

namespace Akka.Sessions.TestSupport;

/// <summary>A fenced block of a page.</summary>
/// <param name="Page">Its file.</param>
/// <param name="Line">Of the first line within the fences.</param>
/// <param name="Language">The first word behind the fence.</param>
/// <param name="Argument">What else stands there, which readers do not see: a file's name, or how the block is to be taken.</param>
/// <param name="Text">The lines within the fences.</param>
public sealed partial record CodeBlock(string Page, int Line, string Language, string Argument, string Text)
{
    public static CodeBlock[] AllOf(string page, string text) =>
    [
        .. from fenced in Fenced().Matches(text)
           let content = fenced.Groups["content"]
           let line = text.AsSpan(0, content.Index).Count('\n') + 1
           select new CodeBlock(page, line, fenced.Groups["language"].Value, fenced.Groups["argument"].Value, content.Value),
    ];

    public override string ToString() => $"{Page}, line {Line}";

    [GeneratedRegex(
        @"^```(?<language>\w+) ?(?<argument>[^\n]*)\n(?<content>.*?)^```$",
        RegexOptions.Multiline | RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Fenced();
}
