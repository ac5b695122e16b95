<?xml version="1.0" encoding="utf-8"?>
<key id="db9adb23-6f14-48e0-b4ef-9f130d58cd5c" version="1">
  <creationDate>2026-12-26T05:21:19.7128262Z</creationDate>
  <activationDate>2026-12-26T05:21:19.7128262Z</activationDate>
  <expirationDate>2027-03-26T05:21:19.7128262Z</expirationDate>
  <descriptor deserializerType="Microsoft.AspNetCore.DataProtection.AuthenticatedEncryption.ConfigurationModel.AuthenticatedEncryptorDescriptorDeserializer, Microsoft.AspNetCore.DataProtection, Version=10.0.0.0, Culture=neutral, PublicKeyToken=adb9793829ddae60">
    <descriptor>
      <encryption algorithm="AES_256_CBC" />
      <validation algorithm="HMACSHA256" />
      <masterKey p4:requiresEncryption="true" xmlns:p4="http://schemas.asp.net/2015/03/dataProtection">
        <!-- Warning: the key below is in an unencrypted form. -->
        <value>8c2tEFU7kXSBAUTVBrPWCxLWrGHIhmfLeVMm4FiFKDpJiGMYjWNGmBG9tnwMf0xU7HSWdyhVSg9xH2dfU950vA==</value>
      </masterKey>
    </descriptor>
  </descriptor>
</key>