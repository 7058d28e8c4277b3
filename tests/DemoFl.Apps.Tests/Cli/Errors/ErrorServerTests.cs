using DemoFl.Identity;
using DemoFl.V1;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Cli.Tests.Errors;

/// <summary>What a server and a node have against each other, from a server process.</summary>
[Slow]
public sealed class ErrorServerTests : FolderTests
{
    [Fact]
    public async Task Node_WhoIsNotAdmittedByRosterOrToken_IsToldWhyAndWhatToDo()
    {
        using var alice = IdentityKey.Create();
        Directory.CreateDirectory(Folder["keys"]);
        alice.Save(Folder["keys", "alice.key"]);
        Roster.Empty.With(new RosterEntry("alice", alice.PublicKey)).Save(Folder["roster.txt"]);
        JoinTokens.Append(Folder["tokens.txt"], JoinTokens.Generate());
        using var server = Demofl.Start(
            "server --json --port 0",
            ["--folder", Folder["run"], "--roster", Folder["roster.txt"], "--tokens", Folder["tokens.txt"], .. Small.Job("data=" + Bad.Grey)]);
        string address = (await server.EventAsync("listening")).Text("address");

        await SaysAsync(
            "Not admitted: '{node}' is not in the roster. Add its line to the roster if it belongs.", address, "mallory", "--roster", Folder["roster.txt"]);
        await SaysAsync(
            "Not admitted: the join token is not known, has expired, or was used by another node; ask the server's operator for one and pass it by --token.",
            address, "alice", "--token", "demofl-join-nothing", "--roster", Folder["roster.txt"]);
    }

    [Theory]
    [InlineData(-20, "Not admitted: The certificate of '{node}' expired at {time}. Have the federation CA issue a new one.")]
    [InlineData(5, "Not admitted: The certificate of '{node}' is not valid before {time}. Check the clocks.")]
    [InlineData(0, "Not admitted: '{node}' shows no certificate. Have the federation CA issue one.")]
    public async Task Node_CertificateOutOfItsTimeOrNone_IsToldSo(int fromDays, string row)
    {
        var now = DateTimeOffset.UtcNow;
        using var authority = FederationAuthority.CreateAuthority("x", TimeSpan.FromDays(90), now.AddDays(-40));
        PemFiles.SaveCertificate(Folder["ca.crt"], authority);
        Directory.CreateDirectory(Folder["keys"]);
        using var alice = IdentityKey.Create();
        alice.Save(Folder["keys", "alice.key"]);
        if (fromDays != 0)
        {
            using var certificate = FederationAuthority.IssueNode(authority, "alice", alice.PublicKey, TimeSpan.FromDays(10), now.AddDays(fromDays));
            PemFiles.SaveCertificate(Folder["keys", "alice.crt"], certificate);
        }

        using var server = Demofl.Start(
            "server --json --port 0", ["--folder", Folder["run"], "--federation-key", Folder["ca.crt"], .. Small.Job("data=" + Bad.Grey)]);
        await SaysAsync(row, (await server.EventAsync("listening")).Text("address"), "alice", "--federation-key", Folder["ca.crt"]);
    }

    [Fact]
    public async Task Client_TlsCertificateOfAnotherAuthorityOrNone_IsToldSo()
    {
        var (authority, _) = Bad.Authority(Folder, "ca");
        var now = DateTimeOffset.UtcNow;
        using var issuer = PemFiles.LoadCertificateWithKey(authority, Folder["ca", "ca.key"]);
        using var certificate = FederationAuthority.IssueServer(issuer, ["127.0.0.1"], TimeSpan.FromDays(1), now);
        PemFiles.SaveCertificate(Folder["tls.crt"], certificate);
        PemFiles.SavePrivateKey(Folder["tls.key"], certificate);
        using var server = Demofl.Start(
            "server --json --port 0",
            [
                "--folder", Folder["run"], "--tls-cert", Folder["tls.crt"], "--tls-key", Folder["tls.key"], "--tls-client-ca", authority,
                .. Small.Job("data=" + Bad.Grey),
            ]);
        string address = (await server.EventAsync("listening")).Text("address");
        await SaysAsync(
            "{server} asks for a TLS certificate, and there is none. Make one beside the node's key by `demofl keys node --ca`, or give --tls-cert and --tls-key.",
            address, "alice", "--tls-ca", authority);

        string[] status = ["status", "--server", address, "--tls-ca", authority, "--tls-cert", Bad.NodeCertificate(Folder), "--tls-key", Folder["alice.key"]];
        var (exitCode, _, error) = await ConsoleRun.InvokeAsync(status);
        ErrorTable.AssertSays(
            "{server} rejects the TLS client certificate. Get one issued by the CA in its --tls-client-ca.", exitCode, error);
    }

    [Fact]
    public async Task Operator_OfAServerThatCannot_IsToldWhatItIsFor()
    {
        string token = Bad.Secret(Folder, new string('x', 40));
        using var single = Demofl.Start(
            "server --json --port 0 --http-port 0", ["--folder", Folder["run"], "--admin-token-file", token, .. Small.Job("data=" + Bad.Grey)]);
        using var service = Demofl.Start("server --json --port 0 --service", "--folder", Folder["service"]);
        string address = (await service.EventAsync("listening")).Text("address");

        Assert.Contains("phase     Idle", (await ConsoleRun.InvokeAsync("status", "--server", address)).Output, StringComparison.Ordinal);
        await using var withoutQueue = await Nodes.SignTables.StartAsync(Folder);
        await SaysAsync("{server} is reachable but cannot answer: {reason}", "status", "--server", $"{withoutQueue.Address}");
        await SaysAsync(
            "{server} runs one job and takes no others. Start it with --service.",
            "job", "list", "--token-file", token, "--server", (await single.EventAsync("listening")).Text("address"));
        await SaysAsync(
            "The access token is missing, wrong, expired or revoked. Pass yours with --token-file; a server has an admin token with --service or --admin-token-file.",
            "job", "list", "--token-file", token, "--server", address);

        static async Task SaysAsync(string row, params string[] line)
        {
            var (exitCode, _, error) = await ConsoleRun.InvokeAsync(line);
            ErrorTable.AssertSays(row, exitCode, error);
        }
    }

    [Fact]
    public async Task Node_WhoseOwnerOrDataDoNotAgree_SaysWhatToChange()
    {
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job("data=" + Bad.Grey)]);
        string address = (await server.EventAsync("listening")).Text("address");
        await SaysAsync(
            "{node} does not take part: the federation has {n} leaders, fewer than this node's floor of {n}; raise 'leaders' in the job, or lower --min-leaders.",
            address, "alice", "--min-leaders", "4");
        await SaysAsync(
            "{node} does not take part: k_min is {n}, below this node's floor of {n}; raise 'k-min' in the job, or lower --min-k.", address, "alice", "--min-k", "4");
        await SaysAsync(
            "{node} does not take part: the federation trains on {shape} inputs in {n} classes; this node's data are {shape} in {n}; prepare them alike, or name others by --data.",
            address, "alice", "--data", "generated:train=9,test=9,size=7,classes=3");
    }

    [Fact]
    public async Task Node_WhoseTableDoesNotFit_SaysWhatDoesNot()
    {
        string schema = Folder.Write("s.json", """{"fields": [{"name": "age", "type": "number"}, {"name": "sick", "type": "boolean"}], "target": "sick"}""");
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], "--set", $"schema={schema}", "--set", "model=linear"]);
        string address = (await server.EventAsync("listening")).Text("address");
        string table = Folder.Write("t.csv", "age,dose,sick\n1,2,no\n");
        string[] own = ["--data", $"csv:{table}", "--policy", Folder.Write("p.yaml", "columns: [dose, sick]\n")];
        await SaysAsync("{node} does not take part: its owner does not let the column '{name}' be read.", address, "alice", own);
        await SaysAsync(
            "{node} does not take part: {file}: the job uses the column '{name}', which its owner does not allow.",
            address, "alice", [.. own, "--no-book"]);
    }

    [Fact]
    public async Task Node_PlainRun_AsksForTheOwnersWord()
    {
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job("data=" + Bad.Grey, "layout=plain")]);
        await SaysAsync(
            "{node} does not take part: the layout is plain, which shows updates to the server; start the node with --allow-plain to accept that.",
            (await server.EventAsync("listening")).Text("address"), "alice");
    }

    [Theory]
    [InlineData(1u, "Upgrade the node to the server's release, DemoFl {version}.")]
    [InlineData(3u, "Ask the server's operator to upgrade it from DemoFl {version} to the node's release.")]
    public async Task Node_OfAnotherProtocolVersion_IsToldWhoMustUpgrade(uint version, string remedy)
    {
        using var server = Demofl.Start("server --json --port 0", ["--folder", Folder["run"], .. Small.Job("data=" + Bad.Grey)]);
        using var channel = GrpcChannel.ForAddress((await server.EventAsync("listening")).Text("address"));
        using var call = new V1.Coordinator.CoordinatorClient(channel).Attend();
        await call.RequestStream.WriteAsync(new NodeFrame { Join = new JoinRequest { ProtocolVersion = version } });
        var refusal = await Assert.ThrowsAsync<RpcException>(() => call.ResponseStream.MoveNext(CancellationToken.None));

        // What a node makes of a refusal is its detail and this exit code.
        ErrorTable.AssertSays(
            "Not admitted: the node speaks protocol version {n}, and the server {n}. " + remedy, ExitCode.Refused, refusal.Status.Detail);
        Assert.Equal(StatusCode.FailedPrecondition, refusal.StatusCode);
        Assert.Contains($"version {version}, and the server 2.", refusal.Status.Detail, StringComparison.Ordinal);
    }

    private async Task SaysAsync(string row, string address, string name, params string[] more)
    {
        string[] data = more.Contains("--data") ? [] : ["--data", Bad.Grey];
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(["node", "--server", address, "--name", name, "--keys", Folder["keys"], .. data, .. more]);

        // Without a roster or federation key, the first line says what first use is worth.
        string last = error.TrimEnd('\n').Split('\n')[^1];
        ErrorTable.AssertSays(row, exitCode, last);
        Assert.Empty(output);
    }
}
