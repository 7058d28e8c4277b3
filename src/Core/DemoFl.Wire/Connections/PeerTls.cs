using System.Security.Authentication;

namespace DemoFl.Wire.Connections;

/// <summary>The TLS versions between peers with pinned keys.</summary>
internal static class PeerTls
{
#pragma warning disable CA5398 // The system's default could admit versions before 1.2.
    /// <summary>
    /// TLS 1.3, or 1.2 with a peer that lacks it, as .NET does on macOS and Windows 10. Two peers that have 1.3 cannot be downgraded
    /// (RFC 8446, section 4.1.3).
    /// </summary>
    public static SslProtocols Protocols => OperatingSystem.IsMacOS() ? SslProtocols.Tls12 : SslProtocols.Tls12 | SslProtocols.Tls13;
#pragma warning restore CA5398
}
