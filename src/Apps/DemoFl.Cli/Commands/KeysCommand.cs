using System.CommandLine;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl keys</c>: identities, certificates, rosters, peers files and join tokens.</summary>
internal static class KeysCommand
{
    public static Command Create() => new("keys", "Create and inspect identities, certificates, rosters, peers files and join tokens.")
    {
        KeysAuthority.Create(),
        KeysNode.Create(),
        KeysServer.Create(),
        KeysRoster.Create(),
        KeysPeers.Create(),
        KeysToken.Create(),
        KeysShow.Create(),
        KeysInstall.Create(),
    };
}
