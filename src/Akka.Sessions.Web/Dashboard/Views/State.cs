namespace Akka.Sessions.Web.Dashboard.Views;

/// <summary>The state of a node, as a coloured word.</summary>
internal static class State
{
    public static Html Of(string state) => Html.Of($"""<span class="state {Kind(state)}">{state}</span>""");

    private static string Kind(string state) => state switch
    {
        "ready" or "reachable" => "good",
        "unreachable" or "ended" => "bad",
        _ => "busy",
    };
}
