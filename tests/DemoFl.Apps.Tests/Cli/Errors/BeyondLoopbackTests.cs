using System.Net;
using System.Net.Sockets;
using DemoFl.Identity;
using DemoFl.Relay;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>
/// A setup that is harmless on one machine is refused across machines, and each remedy gets past the refusal. The address 0.0.0.0 stands
/// for another machine: it is no loopback address, and nothing can be reached under it but this test's own port.
/// </summary>
public sealed class BeyondLoopbackTests : FolderTests
{
    [Fact]
    public async Task Server_WithoutARoster_IsRefusedUnlessItIsStated()
    {
        string[] line = [.. Bad.ServerLine(Folder), "--listen", "0.0.0.0", "--insecure"];
        await AssertRefusedAsync(line, "could join as a node");

        // The job is read after the check.
        await AssertSaysAsync([.. line, "--trust-on-first-use", "--set", $"start={Folder["lost"]}"], "lost");
        using var key = IdentityKey.Create();
        var open = new ServerSettings
        {
            Address = IPAddress.Any,
            Insecure = true,
            Key = key,
            Trust = new FirstUseTrust(),
            Folder = ".",
        };
        ReadyServer.Require(open with { Trust = new RosterTrust(Roster.Empty) });
    }

    [Fact]
    public async Task Node_WithoutARoster_IsRefusedUnlessItIsStated()
    {
        using var own = OwnPort(out int port);
        string[] line = ["node", "--server", $"https://0.0.0.0:{port}", "--proxy=none", "--keys", Folder["keys"], "--data", Bad.Grey];
        await AssertRefusedAsync(line, "cannot verify the other nodes' keys");

        // The state folder is opened after the check.
        await AssertSaysAsync([.. line, "--trust-on-first-use", "--state", Path.Combine(Folder.Write("taken", ""), "state")], "taken");
    }

    [Fact]
    public async Task Query_ToAnUnverifiedServer_IsRefusedUnlessItIsStated()
    {
        using var own = OwnPort(out int port);
        string connection = $"Host=0.0.0.0;Port={port};Username=reader";
        await AssertRefusedAsync(Describe(connection), "is not verified");

        var (_, _, error) = await ConsoleRun.InvokeAsync(Describe($"{connection};SSL Mode=Prefer"));
        Assert.DoesNotContain("is not verified", error, StringComparison.Ordinal);

        string[] Describe(string text) => ["data", "describe", Folder.Write("t.sql", $"-- connection: {text}\nSELECT 1")];
    }

    [Fact]
    public async Task Ledger_WithoutNoise_IsRefusedUnlessItIsStated()
    {
        // The institution has no key, so it ends before it would call its peers.
        string peers = Folder.Write("peers.yaml", Institutions.Clinics.File);
        string[] job = ["--set=layout=ledger", $"--set=data={Bad.Grey}", "--data", Bad.Grey, "--allow-ledger"];
        string[] line = ["institution", "--peers", peers, "--name=a", "--port=0", "--keys", Folder["k"], "--folder", Folder["a"], .. job];
        await AssertRefusedAsync(line, "This ledger has no noise");

        await AssertSaysAsync([.. line, "--set=epsilon=0"], "a.key");
    }

    /// <summary>A port that nobody else can have, and that accepts no connection.</summary>
    private static Socket OwnPort(out int port)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        return socket;
    }

    private static async Task AssertRefusedAsync(string[] line, string words)
    {
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
        var row = Assert.Single(ErrorTable.Rows, row => row.Message.Contains(words, StringComparison.Ordinal));
        ErrorTable.AssertSays(row.Message, exitCode, error);
    }

    private static async Task AssertSaysAsync(string[] line, string words)
    {
        var (_, _, error) = await ConsoleRun.InvokeAsync(line);
        Assert.Contains(words, error, StringComparison.Ordinal);
    }
}
