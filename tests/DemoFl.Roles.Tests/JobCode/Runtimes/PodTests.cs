using System.Net.Sockets;
using System.Text.Json.Nodes;
using DemoFl.Cli.Tests;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

/// <summary>The real relay and agent, with a <see cref="MockCluster"/>. scripts/release check-deployment has real pods.</summary>
[Slow]
public sealed class PodTests : RuntimeFolderTests, IAsyncLifetime
{
    private const string Sites = """
        import os, subprocess, time, demofl

        @demofl.summed
        def total(table):
            return float(table["rare_column"].sum()) * float(os.environ["FACTOR"])

        @demofl.summed
        def lines(data):
            is_shut = not os.access(data, os.W_OK) and "DEMOFL_POD_SECRET" not in os.environ
            is_shut = is_shut and subprocess.run(["cat", f"/proc/{os.getppid()}/environ"], capture_output=True).returncode != 0
            return float(len(open(data).readlines()) * is_shut)

        @demofl.summed
        def orphans(data):
            for _ in range(60):
                subprocess.run("sleep 900 >/dev/null 2>&1 &", shell=True)
            time.sleep(20)
            return 1.0

        @demofl.summed
        def slow(data):
            print("begun", flush=True)
            time.sleep(900)
        """;

    private static readonly CodeCommand Silent = new("/bin/true", []);

    private MockCluster _cluster = null!;
    private CodeSettings _settings = null!;

    public async ValueTask InitializeAsync()
    {
        _cluster = new MockCluster(Folder.Path);
        string keys = $"python: {Interpreter.Path}, rscript: Rscript, image: '{MockCluster.Image}', env: {{FACTOR: 2}}, memory: 2G";
        var read = Read($"runtimes: {{default: {{{keys}, kubernetes: {{gpus: 1, node-selector: [pool=gpu]}}}}}}").Code;
        var pods = read.Kubernetes! with { Node = await _cluster.StartAsync(), Program = [Started.Host, TestedProgram.Path] };
        _settings = read with { Kubernetes = pods, Hidden = [Write("keys/north.key", "secret")] };
        Write("code/sites.py", Sites);
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        Dispose();
    }

    [SandboxFact]
    public async Task Call_WithATable_IsAnsweredWithoutRowsOnTheWireOrTheJobsTextInAManifest()
    {
        Write("code/requirements.txt", "numpy>=0.77");
        var code = CodeArchive.Load(Folder["code"]);
        var check = new PackageCheck(_settings, code, hasTable: true);
        Assert.Throws<Node.UnreadTableException>(() => check.Require("north", new(default, null!, new(), default))).Work!(default);
        int inspections = _cluster.Created.Count;
        var column = new ValueColumn("rare_column", ColumnKind.Number) { Numbers = [.. Enumerable.Repeat(1.5, 2_000_000)] };
        await using (var process = new FunctionsProcess(code, _settings) { Table = new TableValue(2_000_000, [column]) })
        {
            Assert.Equal(6e6, await CallAsync(process, "total"));
        }

        Assert.Empty(_cluster.Pods);
        var job = Assert.Single(_cluster.Created.Skip(inspections))["spec"]!["template"]!["spec"]!;
        Assert.Equal("""{"memory":"2304Mi","nvidia.com/gpu":"1"}""", job["containers"]![0]!["resources"]!["limits"]!.ToJsonString());
        Assert.Equal("""{"cpu":"1","memory":"256Mi"}""", job["initContainers"]![0]!["resources"]!["limits"]!.ToJsonString());
        Assert.Equal(("gpu", false), ($"{job["nodeSelector"]!["pool"]}", (bool)job["automountServiceAccountToken"]!));
        Assert.DoesNotContain("nvidia.com/gpu", _cluster.Created.First().ToJsonString(), StringComparison.Ordinal);
        Assert.All(_cluster.Created, manifest => Assert.DoesNotMatch("numpy|rare_column|FACTOR", manifest.ToJsonString()));
        byte[] wire = await File.ReadAllBytesAsync(_cluster.Wire);
        Assert.True(wire.Length > 16_000_000 && wire.AsSpan().IndexOf("rare_column"u8) < 0);
    }

    [SandboxFact]
    public async Task Call_PodDeletedInMidCall_IsAnInterruptionAndTheNextPodReadsTheClaim()
    {
        var begun = new TaskCompletionSource();
        await using var process = new FunctionsProcess(CodeArchive.Load(Folder["code"]), _settings)
        {
            Data = Write("patients/study/rows.txt", "a\nb\nc\n"),
            Output = line => _ = line == "begun" && begun.TrySetResult(),
        };
        var call = CallAsync(process, "slow");
        await await Task.WhenAny(begun.Task, call);

        _cluster.Delete($"demofl.node={_settings.Label}");

        await Assert.ThrowsAsync<CallFaultException>(() => call);
        Assert.True(process.IsInterrupted);
        Assert.Equal(3, await CallAsync(process, "lines"));
        Assert.Contains("\"recursiveReadOnly\":\"IfPossible\"", _cluster.Created.Last().ToJsonString(), StringComparison.Ordinal);
    }

    [SandboxFact]
    public async Task Trainer_InAPod_ListensAtTheNodeAndItsStateComesBack()
    {
        const string Trainer = """
            import os, pathlib
            pathlib.Path(os.environ["DEMOFL_STATE"], "mark").write_text(open(os.environ["DEMOFL_DATA"]).read())
            class trainer:
                def describe(self, job): return {"w": (1,)}
                def train(self, parameters, plan): return None
            """;
        File.Delete(Folder["code/sites.py"]);
        using var site = new CodeSite(_settings, Write("patients/rows.txt", "rows"), Folder["job"]);
        await using var process = await site.StartAsync(Pack(Trainer), () => { }, default);
        Assert.True(await site.ListensAsync(process, default), string.Join('\n', process.Lines));

        // A gRPC server speaks first.
        using var socket = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        await socket.ConnectAsync(new UnixDomainSocketEndPoint(site.Address["unix:".Length..]));
        Assert.Equal(1, await socket.ReceiveAsync(new byte[1]));
        Assert.Equal("rows", await File.ReadAllTextAsync(Folder["job/state/mark"]));
    }

    [FunctionsProcessTests.RSandboxFact]
    public Task Trial_InR_Succeeds() => TrialFunction.RunAsync(_settings, isR: true, data: null, default);

    [SandboxTheory]
    [InlineData(false, null, @"can reach 127.0.0.1:\d+, 127.0.0.1:\d+; use a network plugin")]
    [InlineData(true, "/var/run/secrets/kubernetes.io/serviceaccount/token", "has /var/run/secrets/.*token; exempt pods")]
    [InlineData(true, "keys/north.key", "has .*north.key")]
    public async Task Start_PodThatIsNotIsolated_IsRefusedBeforeItGetsTheData(bool enforcesPolicy, string? injected, string pattern)
    {
        _cluster.EnforcesPolicy = enforcesPolicy;
        _cluster.Injected = injected is null ? null : Path.GetFullPath(injected, Folder.Path);
        var runtime = await OpenAsync();
        runtime.Show(Write("table", new string('x', 100_000)), "/job/table");

        var refusal = await RefusalOfAsync(runtime);

        Assert.Equal("its cluster does not isolate a job's code", refusal.Told);
        Assert.Matches(pattern, refusal.Message);
        Assert.InRange(new FileInfo(_cluster.Wire).Length, 0, 2000);
        Assert.Empty(_cluster.Pods);
    }

    [SandboxTheory]
    [InlineData("ImagePullBackOff", null, null, "reports ImagePullBackOff")]
    [InlineData(null, "exceeded quota", null, "refuses: exceeded quota")]
    [InlineData(null, null, "elsewhere/rows.txt", "lies on no volume claim")]
    [InlineData(null, null, "patients", "shares a folder with the node's files")]
    public async Task Start_PodThatCannotRun_IsRefusedWithTheCause(string? waiting, string? refusal, string? data, string words)
    {
        Write("elsewhere/rows.txt", "");
        Write("patients/old/north.key", "");
        _cluster.Waiting = waiting;
        _cluster.Refusal = refusal;

        var failure = await RefusalOfAsync(await OpenAsync(data is null ? null : Folder[data]));

        Assert.Equal(
            waiting is null ? RemoteRuntime.Told : $"its cluster cannot pull the image for a job's code ({waiting})",
            failure.Told
        );
        Assert.Contains(words, failure.Message, StringComparison.Ordinal);
        Assert.Empty(_cluster.Pods);
    }

    [SandboxFact]
    public async Task Start_PendingPod_IsQueuedAndKeepsItsPlaceAfterCallersWithoutItsSecret()
    {
        _cluster.Waiting = "ContainerCreating";
        var runtime = await OpenAsync();
        await using var process = runtime.Start(Silent);
        await UntilAsync(() => runtime.IsQueued && _cluster.Pods.Count == 1);
        using (var link = await LinkAsync())
        {
            using var stranger = new SealedChannel(link, SealedChannel.NewSecret(), isRelay: false);
            stranger.Send(new Frame(FrameKind.Hello));
            Assert.ThrowsAny<IOException>(link.Read);
        }

        using var silent = await LinkAsync();
        _cluster.Pods.Single().Start();

        await runtime.AllocatedAsync(default).WaitAsync(Timeouts.Hang);
        Assert.False(runtime.IsQueued);
        Assert.Equal(0, await process.Exit);
    }

    [SandboxFact]
    public async Task Start_PendingPodThatIsDeleted_IsAnInterruption()
    {
        _cluster.Waiting = "ContainerCreating";
        await using var process = (await OpenAsync()).Start(Silent);
        await UntilAsync(() => _cluster.Pods.Count == 1);

        _cluster.Delete($"demofl.node={_settings.Label}");

        await process.Exit.WaitAsync(Timeouts.Hang);
        Assert.True(process.IsInterrupted);
    }

    [SandboxFact]
    public async Task Relay_FileForAPathThatIsOnlyShown_EndsTheCodeAndWritesNothing()
    {
        _cluster.Waiting = "ContainerCreating";
        var runtime = await OpenAsync();
        runtime.Show(Write("table", "rows"), "/job/table");
        await using var process = runtime.Start(Silent);
        await UntilAsync(() => _cluster.Pods.Count == 1);
        using var link = await LinkAsync();
        using var agent = AgentOn(link);

        agent.Send(new Frame(FrameKind.FileEnd));
        agent.Send(new Frame(FrameKind.Exit));

        Assert.Equal(1, await process.Exit);
        Assert.Equal("rows", await File.ReadAllTextAsync(Folder["table"]));
    }

    [SandboxTheory]
    [InlineData("large", 2000, "of scratch space")]
    [InlineData("../outside", 1, "cannot be copied")]
    [InlineData("./", 1, "cannot be copied")]
    public async Task Relay_FileThatItMustNotWrite_IsAFailureOfTheCodeAndLeavesNothing(string name, int bytes, string words)
    {
        _cluster.Waiting = "ContainerCreating";
        _settings = _settings with { Limits = new() { Scratch = 3000 } };
        var runtime = await OpenAsync();
        runtime.Share(Directory.CreateDirectory(Folder["job/state"]).FullName, "/job/state");
        await using var process = runtime.Start(Silent);
        await UntilAsync(() => _cluster.Pods.Count == 1);
        using var link = await LinkAsync();
        using var agent = AgentOn(link);

        agent.Send(new Frame(FrameKind.FilePart) { Data = new byte[bytes] });
        agent.Send(new Frame(FrameKind.FileEnd, Text: name) { Data = new byte[bytes] });

        Assert.Equal(1, await process.Exit.WaitAsync(Timeouts.Hang));
        Assert.Contains(words, process.LastLine, StringComparison.Ordinal);
        Assert.Equal([Folder["job/state"]], Directory.GetFileSystemEntries(Folder["job"], "*", SearchOption.AllDirectories));
    }

    [SandboxTheory]
    [InlineData("OOMKilled", 1)]
    [InlineData("Error", CodeGuard.Interrupted)]
    public async Task Relay_ContainerThatIsKilled_IsAFailureOfTheCodeOnlyForItsMemory(string reason, int exitCode)
    {
        _cluster.Waiting = "ContainerCreating";
        await using var process = (await OpenAsync()).Start(Silent);
        await UntilAsync(() => _cluster.Pods.Count == 1);
        using (var link = await LinkAsync())
        {
            using var agent = AgentOn(link);
            Assert.Equal([FrameKind.Probe, FrameKind.Launch], [agent.Receive().Kind, agent.Receive().Kind]);
        }

        _cluster.Terminated = reason;

        Assert.Equal(exitCode, await process.Exit.WaitAsync(Timeouts.Hang));
        Assert.Equal(exitCode == 1, process.LastLine.Contains(LimitWatch.OfMemory(2L << 30), StringComparison.Ordinal));
    }

    [SandboxFact]
    public async Task Call_OrphansBeyondTheLimit_EndsTheCode()
    {
        var settings = _settings with { Limits = new() { Processes = 50 } };
        await using var process = new FunctionsProcess(CodeArchive.Load(Folder["code"]), settings)
        {
            Data = Write("patients/rows.txt", ""),
        };

        await Assert.ThrowsAsync<CallFaultException>(() => CallAsync(process, "orphans"));

        Assert.Contains("limit of 50 processes", process.Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Runtime_InPods_TakesNeitherADataServiceNorAWorkspace()
    {
        var runtime = await OpenAsync();

        Assert.False(ServiceForwarder.Supports(_settings));
        Assert.Throws<CodeException>(() => runtime.ShareWorkspace(Folder.Path));
    }

    [Fact]
    public async Task RemoveLeftovers_JobsOfTwoNodes_DeletesOnlyItsOwn()
    {
        _cluster.Waiting = "ContainerCreating";
        foreach (string label in (string[])[_settings.Label, "other"])
        {
            _cluster.Add(JsonNode.Parse($$"""{ "metadata": { "name": "{{label}}", "labels": { "demofl.node": "{{label}}" } } }""")!);
        }

        await CodeRuntimes.RemoveLeftoversAsync([_settings]);

        Assert.Equal("other", $"{Assert.Single(_cluster.Pods).Job["metadata"]!["name"]}");
    }

    [SandboxFact]
    public async Task Doctor_OutsideKubernetes_SaysSo()
    {
        CommandSetting.Set("KUBERNETES_SERVICE_HOST", "");
        string config = Configure($"runtimes: {{pods: {{python: p, engine: kubernetes, image: '{MockCluster.Image}'}}}}");

        var (_, output, _) = await ConsoleRun.InvokeAsync("doctor", "--config", config);

        Assert.Matches("(?mi)^fail +code +runtime pods: .*the node runs outside Kubernetes", output);
    }

    private static async Task<double> CallAsync(FunctionsProcess process, string function)
    {
        var result = Assert.IsType<MapValue>(await process.CallAsync(function, isReleased: false, new MapValue(), null, default));
        var sum = Assert.IsType<ArrayValue>(Assert.Single(result.Items).Value);
        return Assert.Single((double[])sum.Elements);
    }

    private static async Task<CodeException> RefusalOfAsync(ICodeRuntime runtime)
    {
        await using var process = runtime.Start(Silent);
        using var late = new CancellationTokenSource(Timeouts.Hang);
        return await Assert.ThrowsAsync<CodeException>(() => runtime.AllocatedAsync(late.Token));
    }

    private static async Task UntilAsync(Func<bool> condition)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!condition())
        {
            await pace.WaitForNextTickAsync(late.Token);
        }
    }

    private Task<ICodeRuntime> OpenAsync(string? data = null) =>
        CodeRuntimes.OpenAsync(_settings, new RuntimeNeeds([], data, Folder.Path, Silent.Program), default);

    /// <summary>Stands in for the agent of an isolated pod.</summary>
    private SealedChannel AgentOn(SocketLink link)
    {
        var agent = new SealedChannel(link, Convert.FromHexString($"{_cluster.Pods.Single().Container["env"]![0]!["value"]}"), false);
        agent.Send(new Frame(FrameKind.Hello));
        agent.Send(new Frame(FrameKind.Probe));
        return agent;
    }

    private async Task<SocketLink> LinkAsync()
    {
        var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await socket.ConnectAsync(_cluster.Pods.Single().Relay);
        return new SocketLink(socket);
    }
}
