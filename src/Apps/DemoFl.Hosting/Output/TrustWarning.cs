using System.Net;
using DemoFl.Identity;
using DemoFl.Relay;

namespace DemoFl.Hosting.Output;

/// <summary>Warns that keys are trusted on first use, or that a server has no TLS.</summary>
internal static class TrustWarning
{
    public static void Write(ITrustPolicy policy)
    {
        if (!policy.VouchesForKeys)
        {
            const string Text =
                "No --roster or --federation-key: using trust on first use. "
                + "This protects against a curious server, but not against one that forges keys.";
            DiagnosticSink.Report(NodeCodes.TrustOnFirstUse.Of(Text));
        }
    }

    public static void WriteIfPlaintext(Uri address, ServerSettings settings)
    {
        if (address.Scheme == Uri.UriSchemeHttps || IPAddress.IsLoopback(settings.Address))
        {
            return;
        }

        bool admitsAnyone = !settings.Trust.VouchesForKeys && settings.Tokens is null;
        string text =
            $"with --insecure, tokens and models cross the network unencrypted on port {address.Port}"
            + (admitsAnyone ? ", and anyone who reaches it can join" : "")
            + ". For real data, set up TLS and a roster with `demofl kit`.";
        DiagnosticSink.Report(NodeCodes.UnencryptedPort.Of($"port {address.Port}", text));
    }
}
