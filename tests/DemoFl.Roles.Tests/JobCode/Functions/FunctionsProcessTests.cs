using System.Net;
using System.Net.Sockets;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;
using static DemoFl.JobCode.Tests.FunctionSites;

namespace DemoFl.JobCode.Tests;

/// <summary>The runners of both languages in the sandbox.</summary>
[Slow]
public sealed class FunctionsProcessTests : CodeFolderTests
{
    private const string Python = """
        import demofl, numpy, os, time

        @demofl.summed
        def size(path): return float(len(open(path).read()))

        @demofl.summed
        def large(path): return numpy.zeros(200_000)

        @demofl.summed
        def crash(path): os._exit(3)

        @demofl.summed
        def link(path):
            os.symlink(os.environ["OTHER"], "/job/out/reply")
            print("demofl-reply")
            time.sleep(120)

        @demofl.released(max_rows=1)
        def rows(path): return {"n": [1, 2]}
        """;

    [SandboxFact]
    public async Task Call_ReplyThatIsTooLargeALinkOrMissing_IsAFaultAndTheNextCallWorks()
    {
        string other = Folder.Write("other", ValueFormat.ToBytes([new MapValue { ["result"] = Number(1) }]));
        var settings = Settings with { Variables = new Dictionary<string, string> { ["OTHER"] = other } };
        await using var process = new FunctionsProcess(CodeOf("sites.py", Python), settings) { Data = Write("data.txt", "12345") };
        process.Expect(FunctionCall.Of(0, Summed("size")));

        Assert.Equal(CallFault.TooManyRows, (await FaultAsync(process, "rows", isReleased: true)).Fault);
        Assert.Equal(CallFault.Layout, (await FaultAsync(process, "large")).Fault);
        Assert.Contains("no regular file", (await FaultAsync(process, "link")).Detail, StringComparison.Ordinal);
        Assert.Contains("exit code 3", (await FaultAsync(process, "crash")).Detail, StringComparison.Ordinal);
        Assert.Equal(5, NumberIn(await process.CallAsync("size", false, new MapValue(), null, default)));
    }

    [SandboxFact]
    public async Task Call_FailsWhileItsDataServiceIsDown_IsNoErrorOfTheFunction()
    {
        const string Sites = "import demofl\n@demofl.summed\ndef fail(service): raise OSError('closed')\n";
        using var listener = new Socket(SocketType.Stream, ProtocolType.Tcp);
        listener.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var service = new DataService { Host = "127.0.0.1", Port = ((IPEndPoint)listener.LocalEndPoint!).Port };
        var settings = Settings with { Service = service, Sandbox = SandboxKind.None };
        await using var process = new FunctionsProcess(CodeOf("sites.py", Sites), settings);

        var down = await FaultAsync(process, "fail");
        listener.Listen();
        var up = await FaultAsync(process, "fail");

        Assert.Equal([CallFault.ServiceUnreachable, CallFault.Exception], [CallFault.Named(down.Message), up.Fault]);
        Assert.Matches($"^The data service {service.Address} does not answer .*start the service", down.Detail);
    }

    [RSandboxFact]
    public async Task R_WithoutPython_GetsTheTableAndChecksItsPackages()
    {
        const string Sites =
            "total <- summed(function(table) sum(table$age) + stats::pnorm(0))\nfail <- summed(function(table) stop('no'))";
        var settings = new CodeSettings { Rscript = "Rscript" };
        var table = new TableValue(2, [new ValueColumn("age", ColumnKind.Number) { Numbers = [40, 2] }]);
        Write("code/packages.txt", "stats >= 3.5\ndemofl\nutils\n");
        await using var process = new FunctionsProcess(CodeOf("sites.R", Sites), settings) { Table = table };

        Assert.Equal(CallFault.Exception, (await FaultAsync(process, "fail")).Fault);
        Assert.Equal(42.5, NumberIn(await process.CallAsync("total", false, new MapValue(), null, default)));

        Write("code/packages.txt", "stats>=99\nutils\nabsentPackage\n");
        await using var lacking = new FunctionsProcess(CodeOf("sites.R", Sites), settings);
        Assert.Equal(
            "its R lacks stats>=99; absentPackage",
            (await Assert.ThrowsAsync<CodeException>(() => lacking.StartAsync(default))).Told
        );
    }

    private static Task<CallFaultException> FaultAsync(FunctionsProcess process, string function, bool isReleased = false) =>
        Assert.ThrowsAsync<CallFaultException>(() => process.CallAsync(function, isReleased, new MapValue(), null, default));

    private CodeArchive CodeOf(string name, string text) => CodeArchive.Load(Path.GetDirectoryName(Write($"code/{name}", text))!);

    [AttributeUsage(AttributeTargets.Method)]
    internal sealed class RSandboxFactAttribute : FactAttribute
    {
        public RSandboxFactAttribute() => Skip = File.Exists(CodeProcess.Find("Rscript")) ? new SandboxFactAttribute().Skip : "Needs R.";
    }
}
