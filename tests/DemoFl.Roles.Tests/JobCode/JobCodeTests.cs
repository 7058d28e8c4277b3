using DemoFl.Cli.Commands;
using DemoFl.Cli.OwnerPage;
using DemoFl.Cli.Tests;
using DemoFl.Cli.Tests.Nodes;
using DemoFl.Consent;
using DemoFl.Hosting;
using DemoFl.Hosting.Nodes;
using DemoFl.Node;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Sites;
using HoldKind = DemoFl.V1.HoldKind;

namespace DemoFl.JobCode.Tests;

/// <summary>Nodes that stay, and jobs that bring their code.</summary>
[Slow]
public sealed class JobCodeTests : CodeFolderTests
{
    private const string Trainer = """
        import os, demofl
        class trainer:
            def describe(self, job): return {"w": (1,)}
            def train(self, parameters, plan):
                return demofl.Update({"w": parameters["w"] + int(open(os.environ["DEMOFL_DATA"]).read())}, 1, 0, 0, 1)
        """;

    private const string TableTrainer = """
        import os, demofl
        table = demofl.table()
        assert list(table.columns) == ["x"] and "DEMOFL_DATA" not in os.environ and not os.path.exists("/job/data.csv")
        class trainer:
            def describe(self, job): return {"w": (1,)}
            def train(self, parameters, plan): return demofl.Update({"w": parameters["w"] + float(table["x"].mean())}, 1, 0, 0, 1)
        """;

    private const string TableSchema = """{"fields": [{"name": "x", "type": "number"}]}""";

    private NodeHost _alice = null!;

    private ShownRequest[] Requests => ShownRequest.In(Folder["state"], new ApprovalPlaces(Folder["state"]).All());

    [SandboxFact]
    public async Task Job_Approved_TrainsWithTheLoggedCodeAndEndsItsProcesses()
    {
        var code = Pack(Daemon + Trainer);
        await using var federation = await SignTables.StartAsync(Folder);
        Array.ForEach(SignTables.Names, name => Start(federation, name));
        var job = RunAsync(federation, 1);
        await federation.UntilAsync(presence => presence.HoldsOf(1).Count(hold => hold.Hold.Kind == HoldKind.Approval) == 3);
        Assert.Equal(3, InterpreterStarts);

        // The stored copies serve only the review.
        Array.ForEach(Requests, request => CodeReview.Of(request));
        Array.ForEach(Directory.GetFiles(Folder["state"], code.Hash, SearchOption.AllDirectories), copy => File.AppendAllText(copy, "x"));
        Assert.Contains("damaged", CodeReview.Of(Requests[0])[0].Heading, StringComparison.Ordinal);
        Array.ForEach(Requests, request => request.Approve());

        byte[] model = await File.ReadAllBytesAsync(Path.Combine((await job)!, "model.safetensors"));
        Assert.Equal(2 * (5 + 3 + 5) / 3.0, BitConverter.ToSingle(model.AsSpan(^4)), 1e-5);
        await UntilDaemonsAsync(0);
        var (log, _) = await NodeLogCommand.Create().RunAsync("--state", Folder["state"], "--name", "alice");
        Assert.Contains($"started the code {code.Hash}", log, StringComparison.Ordinal);
    }

    [SandboxFact]
    public async Task Job_WithASchemaUnderAPolicyOfColumns_TrainsOnTheHandedTableAndAsksAgainForAnotherFilter()
    {
        Pack(TableTrainer);
        await using var federation = await SignTables.StartAsync(Folder);
        var policy = new OwnerPolicy { Columns = ["x", "y"] };
        Array.ForEach(SignTables.Names, name => Start(federation, name, policy, WriteTable(name)));
        string keys = $"schema={Write("table.json", TableSchema)} where=x>10";
        var job = RunAsync(federation, 1, keys);
        await federation.UntilAsync(presence => presence.HoldsOf(1).Count(hold => hold.Hold.Kind == HoldKind.Approval) == 3);
        Assert.Equal("The rows where x>10; columns x", Requests[0].Text.Summary.Single(line => line.Label == "Data").Text);
        Array.ForEach(Requests, request => Approve(request));

        byte[] model = await File.ReadAllBytesAsync(Path.Combine((await job)!, "model.safetensors"));
        Assert.Equal(2 * 15.5, BitConverter.ToSingle(model.AsSpan(^4)), 1e-4);
        job = RunAsync(federation, 2, $"{keys}0");
        await federation.HoldAsync(2, HoldKind.Approval);
        Array.ForEach(Requests, request => Approve(request));
        Assert.Contains("fewer than 10 persons", await federation.HoldAsync(2, HoldKind.Refused), StringComparison.Ordinal);
        federation.Suspend();
        await job;
    }

    /// <summary>The roll call of a job that waits is a request of the other type.</summary>
    [SandboxFact]
    public async Task Job_ThatWaitsForLostParties_SignsItsTermsInEveryRequest()
    {
        Pack(Trainer);
        await using var federation = await SignTables.StartAsync(Folder);
        Array.ForEach(SignTables.Names, name => Start(federation, name));

        var job = RunAsync(federation, 1, "schema=none on-party-lost=wait");
        await federation.UntilAsync(presence => presence.HoldsOf(1).Count(hold => hold.Hold.Kind == HoldKind.Approval) == 3);
        Array.ForEach(Requests, request => Approve(request));

        Assert.NotNull(await job);
    }

    [SandboxFact]
    public async Task Rehearsal_WithASchema_TrainsOnTheHandedTables()
    {
        Pack(TableTrainer);
        string[] keys = [$"code={Folder["code"]}", $"schema={Write("table.json", TableSchema)}", "where=x>10", "rounds=2"];
        keys = [.. keys, $"start={WriteStart()}"];
        string[] parties = [.. SignTables.Names.Select(name => $"--party={WriteTable(name)}")];
        await RunCommand
            .Create()
            .RunAsync([.. keys.Select(key => $"--set={key}"), .. parties, "--code-python", Settings.Python!, "--folder", Folder["run"]]);

        byte[] model = await File.ReadAllBytesAsync(Directory.GetFiles(Folder["run", "checkpoints"], "*.safetensors").Max()!);
        Assert.Equal(2 * 15.5, BitConverter.ToSingle(model.AsSpan(^4)), 1e-4);
    }

    [SandboxFact]
    public async Task Approval_OfOneVersion_CoversNoChangedByteAndEndsTheCodeIfRevoked()
    {
        Pack($"{Daemon}{Trainer}#1");
        await using var federation = await SignTables.StartAsync(Folder);
        Start(federation, "alice");
        var job = RunAsync(federation, 1);
        await federation.HoldAsync(1, HoldKind.Approval);
        var approved = Approve(Assert.Single(Requests));
        await UntilDaemonsAsync(1);
        federation.Suspend();
        await job;

        Pack($"{Daemon}{Trainer}#2");
        await HoldAsync(federation, 2, HoldKind.Approval);
        Assert.Equal(3, InterpreterStarts);
        var (shown, _) = await ApproveCommand.Create().RunAsync($"{Requests[1].Number}", "--show", "--state", Folder["state"]);
        Assert.Matches(@"(?m)^  - .*#1\n(.*\n)?  \+ .*#2$", shown);

        await UntilDaemonsAsync(1);
        approved.Revoke();
        await UntilDaemonsAsync(0);
    }

    [SandboxFact]
    public async Task Job_ThatItsServerHasLostOrDeleted_LosesItsProcessesAndIsMarkedForRemoval()
    {
        Pack(Daemon + Trainer);
        await using var federation = await SignTables.StartAsync(Folder);
        var queue = federation.OpenQueue("queue");
        Start(federation, "alice");
        await StartCodeAsync(1);

        queue = federation.OpenQueue("empty");
        await UntilGoneAsync(1);

        queue.Reserve(4);
        await StartCodeAsync(5);
        await queue.AddAsync(new V1.JobEntry(), source: null, DateTimeOffset.UtcNow);
        await queue.StopAsync(5, DateTimeOffset.UtcNow);
        await UntilDaemonsAsync(0);
        Assert.Single(Marks());
        await queue.DeleteAsync(5);
        await UntilGoneAsync(2);

        async Task StartCodeAsync(uint number)
        {
            await queue.AddAsync(new V1.JobEntry(), source: null, DateTimeOffset.UtcNow);
            var job = RunAsync(federation, number);
            await Polling.UntilAsync(() => Requests is not []);
            Approve(Requests[0]);
            await UntilDaemonsAsync(1);
            federation.Suspend();
            await job;
        }

        async Task UntilGoneAsync(int jobs)
        {
            await UntilDaemonsAsync(0);
            await Polling.UntilAsync(() => Marks().Length == jobs);
        }

        string[] Marks() => Directory.GetFiles(Folder["state", "job-code"], "gone", SearchOption.AllDirectories);
    }

    [SandboxFact]
    public async Task Job_ThatCannotStart_TellsTheServerOnlyTheCategory()
    {
        await using var federation = await SignTables.StartAsync(Folder);
        Start(federation, "alice");
        Pack("raise KeyError('patient 7')");
        await HoldAsync(federation, 1, HoldKind.Approval);
        Approve(Requests[0]);
        Assert.Equal("the job's code failed there; its owner has the details", await HoldAsync(federation, 1, HoldKind.Refused));
        Assert.Contains("KeyError: 'patient 7'", CodePanel.Of(_alice)[0].Entries[0].Lines);

        Write("code/requirements.txt", "numpy>=1.2,<99\nnumpy<1  # too old\nabsent-package\n");
        Assert.Equal("its Python lacks numpy<1; absent-package", await HoldAsync(federation, 2, HoldKind.Refused));
        Assert.Single(Requests);
    }

    [Theory]
    [InlineData("table", "has not opted in")]
    [InlineData("columns", "cannot be enforced")]
    [InlineData("share", "cannot be enforced")]
    [InlineData("epsilon", "cannot be enforced")]
    [InlineData("level", "cannot be enforced")]
    public async Task Job_NodeThatRulesCodeOut_SitsOutWithoutARequestOrAProcess(string obstacle, string words)
    {
        Pack(Trainer);
        await using var federation = await SignTables.StartAsync(Folder);
        var policy = new OwnerPolicy
        {
            Columns = obstacle == "columns" ? ["x"] : null,
            DataShare = obstacle == "share" ? 0.5 : null,
            MaxEpsilon = obstacle == "epsilon" ? 1 : null,
            Levels = obstacle == "level" ? new Dictionary<string, ProtectionLevel> { [""] = ProtectionLevel.Dp } : null,
        };
        Start(federation, "alice", policy, obstacle == "table" ? Write("t.csv", "x,y\n1,2\n") : null);

        Assert.Contains(words, await HoldAsync(federation, 1, HoldKind.Refused), StringComparison.Ordinal);
        Assert.Empty(Requests);
        Assert.False(File.Exists(Folder["starts"]));
    }

    [UnixFact]
    public async Task Approval_OtherBytesUnderItsHashOrAnotherSandbox_DoesNotHold()
    {
        var code = Pack("#1");
        var terms = new JobTerms("external", default, 0, new ParameterLayout([new TensorShape("w", [1])]), default, 3, 3);
        var offer = new JobOffer(default, terms with { CodeSha256 = code.Hash }, new V1.JobBrief(), default) { Code = code.Bytes };
        using var owner = new DataOwner(null, Folder["state"]);
        var host = new NodeHost([], "alice", owner, DataOf($"code:{Folder["code"]}"), null!, null!);
        await using var runs = CodeAt(host);

        Assert.Throws<NodeRefusedException>(() => runs.Open(offer with { Code = Pack("#2").Bytes }, () => null));
        var run = (CodeRun)runs.Open(offer, () => null)!;
        var ofCode = new JobCodeAsk(run.Terms.Store, run.Terms.Code, run.Terms.Request);
        Assert.Throws<NodeRefusedException>(() => ConsentAt(host, "alice").RequireJob(offer, ofJob: null, ofCode));
        await ApproveCommand.Create().RefusesAsync([run.Terms.Request.Id, "--state", Folder["state"]], ExitCode.Usage, "Read it first");
        Approve(Requests[0]);
        run.Permit.Require();

        var open = host with { Data = host.Data with { Code = Settings with { Sandbox = SandboxKind.None } } };
        await using var unconfined = CodeAt(open);
        Assert.Throws<NoAnswerException>(unconfined.Open(offer, () => null)!.Permit.Require);
    }

    [Fact]
    public async Task Node_WithoutASandbox_LeadsNoJob()
    {
        await using var federation = await SignTables.StartAsync(Folder);
        federation.WriteTables("trial", 1);
        federation.WriteTables("registry", 1);
        _ = federation.Start("alice", host => host with { Data = host.Data with { Code = new() { Sandbox = SandboxKind.None } } });
        _ = federation.Start("bob");
        _ = federation.Start("carol");
        string[]? candidates = null;
        federation.Observe = SignTables.AtAlice(happened =>
            candidates ??= happened is Protocol.NodeEvent.RoundEnded ? [.. Candidates()] : null
        );

        Assert.NotNull(await federation.RunAsync(1, "dataset=trial model=linear solver=sgd rounds=2 leaders=2"));
        Assert.Equal(["bob", "carol"], candidates!.Order(StringComparer.Ordinal));

        IEnumerable<string> Candidates() => federation.Current.Run!.Sessions.All.Where(s => s.CanLead).Select(s => s.Credentials.Name);
    }

    private static ShownRequest Approve(ShownRequest request)
    {
        CodeReview.Of(request);
        return request.Approve()!;
    }

    private DataSettings DataOf(string spec) => new(new Dictionary<string, string> { [""] = spec }, new(), 1) { Code = Settings };

    private void Start(HostedFederation federation, string name, OwnerPolicy? policy = null, string? spec = null)
    {
        var data = DataOf(spec ?? $"code:{Write($"{name}.txt", $"{name.Length}")}");
        _ = federation.Start(name, WithData, policy);

        NodeHost WithData(NodeHost host)
        {
            _alice ??= host with { Data = data };
            return host with { Data = data };
        }
    }

    private Task<string?> RunAsync(HostedFederation federation, uint number, string keys = "schema=none") =>
        federation.RunAsync(number, $"{keys} code={Folder["code"]} start={WriteStart()} rounds=2");

    private string WriteStart()
    {
        var header = """{"w":{"dtype":"F32","shape":[1],"data_offsets":[0,4]}}"""u8;
        return Folder.Write("start.safetensors", [.. BitConverter.GetBytes((long)header.Length), .. header, 0, 0, 0, 0]);
    }

    private string WriteTable(string site) =>
        Write($"{site}.csv", "x,secret,y\n" + string.Concat(Enumerable.Range(1, 20).Select(x => $"{x},7,0\n")));

    private async Task<string> HoldAsync(HostedFederation federation, uint number, HoldKind kind)
    {
        var job = RunAsync(federation, number);
        string reason = await federation.HoldAsync(number, kind);
        federation.Suspend();
        await job;
        return reason;
    }
}
