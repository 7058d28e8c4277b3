using DemoFl.Cli.Tests;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode.Tests;

/// <summary>Each function keeps a bounded amount until it is ended, so that no outcome depends on the watch's pace.</summary>
[Slow]
public sealed class LimitTests : RuntimeFolderTests
{
    private const string Sites = """
        import os, threading, time, demofl
        MIB = 1 << 20

        def forked(count, work):
            for _ in range(count):
                if os.fork() == 0:
                    kept = work()
                    time.sleep(900)

        @demofl.summed
        def memory(data):
            forked(4, lambda: b"x" * (100 * MIB))
            time.sleep(900)

        @demofl.summed
        def processes(data):
            for _ in range(40):
                threading.Thread(target=time.sleep, args=[900], daemon=True).start()
            time.sleep(900)

        @demofl.summed
        def temporary(data):
            return open("/tmp/large", "wb").write(b"x" * (20 * MIB))

        @demofl.summed
        def shared(data):
            for index in range(20):
                open(f"/job/out/{index}", "wb").write(b"x" * MIB)
            time.sleep(900)

        @demofl.summed
        def modest(data):
            kept = b"x" * (100 * MIB)
            forked(4, lambda: None)
            time.sleep(0.5)
            return open("/tmp/small", "wb").write(b"x" * MIB)
        """;

    [SandboxTheory]
    [InlineData("memory", "limit of 315 MB of memory")]
    [InlineData("processes", "limit of 30 processes|can't start new thread")]
    [InlineData("temporary", "No space left")]
    [InlineData("shared", "limit of 10.5 MB of scratch space")]
    public async Task Call_BeyondALimit_FailsAndOneWithinAllLimitsSucceeds(string function, string cause)
    {
        Write("code/sites.py", Sites);
        var runtime = Read($"runtimes: {{default: {{python: {Settings.Python}, memory: 300M, processes: 30, scratch: 10M}}}}").Code;
        await using var process = new FunctionsProcess(CodeArchive.Load(Folder["code"]), runtime) { Threads = 1 };
        using var late = new CancellationTokenSource(Timeouts.Hang);

        var failure = await Assert.ThrowsAsync<CallFaultException>(() => CallAsync(function));
        Assert.Matches(cause, failure.Detail);

        process.Stop();
        Assert.NotNull(await CallAsync("modest"));

        Task<CallValue?> CallAsync(string name) => process.CallAsync(name, isReleased: false, new MapValue(), null, late.Token);
    }

    [SandboxFact]
    public async Task Doctor_LimitThatCannotHold_WarnsOfThatOneAlone()
    {
        string limits = $"python: {Settings.Python}, memory: 1G, scratch: 1G";
        string config = Configure($"runtimes: {{open: {{{limits}, sandbox: none}}, closed: {{{limits}}}}}");

        var (_, _, error) = await ConsoleRun.InvokeAsync("doctor", "--config", config);

        string warning = Assert.Single(error.Split('\n'), line => line.Contains("cannot enforce", StringComparison.Ordinal));
        Assert.Contains("runtimes.open.scratch", warning, StringComparison.Ordinal);
    }
}
