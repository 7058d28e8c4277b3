using System.Text.Json.Nodes;
using DemoFl.Cli.Commands;
using DemoFl.Cli.Tests;
using DemoFl.Hosting;
using DemoFl.Rounds.Functions;
using Microsoft.Extensions.Time.Testing;
using static DemoFl.JobCode.Tests.FunctionSites;

namespace DemoFl.JobCode.Tests;

/// <summary>Charging, storing and repeating calls. A new account stands for a restarted node.</summary>
public sealed class CallAccountTests : FolderTests
{
    private static readonly FunctionCall First = FunctionCall.Of(0, Summed("f"));
    private static readonly FunctionCall Second = FunctionCall.Of(1, Summed("f"));

    private CallLog Log => new(Folder["calls", "north", "job"]);

    private string Result => Folder["calls", "north", "open", "job", "1"];

    private CallAccount Restarted => new(Log, Path.GetDirectoryName(Result)!);

    [Fact]
    public void Call_RepeatedAfterRestarts_IsChargedOnceAndGivesTheSameValues()
    {
        Begin().Charge(First, new MapValue(), "ada");
        Assert.Null(Restarted.StoredResultOf(First));
        Restarted.Charge(First, new MapValue(), "ada");
        Restarted.Store(Number(0.25));

        Assert.Equal(0.25, NumberIn(Restarted.StoredResultOf(First)));
        Assert.Null(Restarted.StoredResultOf(Second));
        Assert.Equal((1, 1L), (Restarted.Calls, Restarted.Numbers));
        Assert.True(OperatingSystem.IsWindows() || File.GetUnixFileMode(Result) == (UnixFileMode.UserRead | UnixFileMode.UserWrite));
    }

    [Fact]
    public void Call_RepeatedAfterAFaultOrWithoutItsStoredResult_IsChargedAnew()
    {
        Begin().Charge(First, new MapValue(), "ada");
        Restarted.Fail(CallFault.NotFinite);
        Restarted.Charge(First, new MapValue(), "ada");
        Restarted.Store(Number(1));
        Directory.Delete(Path.GetDirectoryName(Result)!, recursive: true);
        Restarted.Charge(First, new MapValue(), "ada");

        Assert.Equal(["not-finite", "answered", null], Log.ReadCalls(out _).Select(call => call.Outcome));
    }

    [Fact]
    public void Store_AfterTheJobsEndHasDeletedTheResult_TakesOnlyTheSameValues()
    {
        Begin().Charge(First, new MapValue(), "ada");
        Restarted.Store(Number(1));
        Directory.Delete(Path.GetDirectoryName(Result)!, recursive: true);

        Restarted.Charge(First, new MapValue(), "ada");
        Assert.Equal(CallFault.NotRepeatable, Assert.Throws<CallFaultException>(() => Restarted.Store(Number(2))).Fault);
        Assert.Null(Restarted.StoredResultOf(First));
        Restarted.Store(Number(1));
        Assert.Equal(1, NumberIn(Restarted.StoredResultOf(First)));
    }

    [Fact]
    public void Call_ChargedAfterAnother_NeitherGetsNorReplacesThatOnesResult()
    {
        Begin().Charge(First, new MapValue(), "ada");
        Restarted.Store(Number(1));
        Restarted.Charge(Second, new MapValue(), "ada");
        Assert.Null(Restarted.StoredResultOf(Second));

        Restarted.Store(Number(2));
        Assert.Equal(1, NumberIn(Restarted.StoredResultOf(First)));
    }

    [Theory]
    [InlineData(1, 100)]
    [InlineData(100, 1)]
    public void Charge_BeyondALimit_IsAFaultAndIsNotCounted(int calls, int numbers)
    {
        Begin(calls, numbers).Charge(First, new MapValue(), "ada");

        Assert.Equal(CallFault.Limit, Assert.Throws<CallFaultException>(() => Restarted.Charge(Second, new MapValue(), "ada")).Fault);
        Assert.Equal(1, Restarted.Calls);
    }

    [Fact]
    public void Log_CutLastLineOrLostFirstLine_IsContinuedOrRefused()
    {
        Begin().Charge(First, new MapValue(), "ada");
        File.AppendAllText(Log.CallsPath, new string('{', 1000));
        Restarted.Charge(Second, new MapValue { ["beta"] = ArrayValue.Vector(new[] { 1.5, 2 }) }, "ada");
        Assert.Equal(["", "beta = [1.5, 2]"], Log.ReadCalls(out _).Select(call => call.Arguments));

        File.WriteAllLines(Log.CallsPath, File.ReadAllLines(Log.CallsPath)[1..]);
        Assert.Throws<InvalidDataException>(() => Restarted);
    }

    [Fact]
    public async Task Command_DamagedLog_SaysSo()
    {
        Begin();
        await File.WriteAllTextAsync(Log.CallsPath, "{}\n");

        string message = $"{Log.CallsPath} is damaged. Stop the node, and restore the file from a backup.";
        var refusal = await Assert.ThrowsAsync<InvalidDataException>(() => NodeCallsCommand.Create().RunAsync("--state", Folder.Path));
        Assert.Equal((message, ExitCode.Usage), (refusal.Message, Refusals.CodeOf(refusal)));
    }

    [Fact]
    public async Task Command_WithArguments_ShowsEachWholeWithItsCaller()
    {
        string formula = $"y ~ {string.Join(" + ", Enumerable.Repeat("age", 100))} + system('id')\u202E";
        var labelled = new ArrayValue(new[] { 0.1, double.NaN }, [1, 2], [null, ArrayValue.Vector(new[] { "a", "b" })]);
        var stage = new ValueColumn("stage", ColumnKind.Category) { Numbers = [1], Levels = ["I", "II"] };
        var nested = new MapValue { ["n"] = new ListValue([ArrayValue.Of(long.MaxValue), null]), ["t"] = new TableValue(1, [stage]) };
        var account = Begin();
        account.Charge(
            First,
            new MapValue
            {
                ["model"] = new TextValue(formula),
                ["beta"] = labelled,
                ["more"] = nested,
            },
            "ada"
        );
        account.Charge(Second, new MapValue(), "bea");

        var (text, _) = await NodeCallsCommand.Create().RunAsync("--state", Folder.Path, "--arguments");
        Assert.Contains($"  model = \"{formula[..^1]}", text, StringComparison.Ordinal);
        Assert.DoesNotContain('\u202E', text);
        Assert.Contains("""beta = {"dimensions":[1,2],"labels":[null,["a","b"]],"values":[0.1,"NaN"]}""", text, StringComparison.Ordinal);
        const string Table = """{"columns":[{"name":"stage","kind":"category","levels":["I","II"],"values":[1]}]}""";
        Assert.Contains($$"""more = {"n":[9223372036854775807,null],"t":{{Table}}}""", text, StringComparison.Ordinal);

        var calls = await ShownCallsAsync();
        Assert.Equal(["ada", "bea"], calls.Select(call => $"{call!["author"]}"));
        Assert.Equal(formula, $"{calls[0]!["wholeArguments"]!["model"]}");
        Assert.Empty(calls[1]!["wholeArguments"]!.AsObject());

        File.Delete(Path.Combine(Log.Folder, "arguments-1"));
        var damage = await Assert.ThrowsAsync<InvalidDataException>(ShownCallsAsync);
        Assert.Contains("arguments-1 is damaged", damage.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, "padding model")]
    [InlineData(1, "model")]
    public async Task Command_ArgumentsAtTheLimit_ShowsThoseThatFitAndTheSizeAndHashOfAll(int excess, string shown)
    {
        static MapValue Padded(int length) =>
            new() { ["padding"] = new TextValue(new string(' ', length)), ["model"] = new TextValue("y") };
        var arguments = Padded(KeptArguments.MaxBytes - ValueFormat.ToBytes([Padded(0)]).Length + excess);
        Begin().Charge(First, arguments, "ada");

        var call = (await ShownCallsAsync())[0]!;
        Assert.Equal(shown.Split(' '), call["wholeArguments"]!.AsObject().Select(argument => argument.Key));
        Assert.Equal((65_536 + excess, excess), ((int)call["argumentsBytes"]!, (int)call["omittedArguments"]!));
        Assert.Equal($"{Hash256.Of(ValueFormat.ToBytes([arguments]))}", $"{call["argumentsSha256"]}");
    }

    [Fact]
    public async Task Log_OfRelease7_IsShownAndContinued()
    {
        Begin();
        const string Line = """
            {"number":1,"time":"2026-12-01T00:00:00+00:00","function":"f","isReleased":false,"arguments":"x = 1","numbers":1,"sha256":"0"}
            """;
        await File.WriteAllTextAsync(Log.CallsPath, $"{Line}\n");
        Restarted.Charge(Second, new MapValue { ["x"] = ArrayValue.Of(2L) }, "ada");

        var (text, _) = await NodeCallsCommand.Create().RunAsync("--state", Folder.Path, "--arguments");
        Assert.Matches(@"(?s)not recorded .*x = 1\n.* ada .*Call 1 of f was logged with only.*Call 2 of f had .*:\n  x = 2\n", text);
    }

    [Fact]
    public async Task Computation_FailsWhileItsSiteQueues_TheNextRoundGetsThatFaultOnce()
    {
        var running = new RunningCall(Task.CompletedTask, new FakeTimeProvider()) { OutlastsRounds = true };
        var result = new TaskCompletionSource<CallValue>();
        using var round = new CancellationTokenSource();
        var left = running.AwaitAsync(First.Hash, _ => result.Task, round.Token);
        await round.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        result.SetException(new CallFaultException(CallFault.TooManyRows, "it has failed"));
        await Polling.UntilAsync(() => !running.IsBusy);

        await Assert.ThrowsAsync<CallFaultException>(Repeat);
        Assert.Equal(3, NumberIn(await Repeat()));

        Task<CallValue> Repeat() => running.AwaitAsync(First.Hash, _ => Task.FromResult<CallValue>(Number(3)), default);
    }

    [Fact]
    public async Task Computation_WhoseRoundEnds_ServesTheNextRoundUntilAnotherCallOrAMinute()
    {
        var clock = new FakeTimeProvider();
        var running = new RunningCall(Task.CompletedTask, clock);
        var starts = System.Threading.Channels.Channel.CreateUnbounded<CancellationToken>();
        var result = new TaskCompletionSource<CallValue>();

        var first = await StartAndLeaveAsync(First.Hash);
        var second = await StartAndLeaveAsync(Second.Hash);
        Assert.True(first.IsCancellationRequested);
        clock.Advance(RunningCall.Patience - TimeSpan.FromSeconds(1));
        Assert.False(second.IsCancellationRequested);
        clock.Advance(TimeSpan.FromSeconds(1));
        Assert.True(second.IsCancellationRequested);

        await StartAndLeaveAsync(Second.Hash);
        var repeated = running.AwaitAsync(Second.Hash, _ => throw new InvalidOperationException("It is computed twice."), default);
        clock.Advance(TimeSpan.FromHours(1));
        result.SetResult(Number(3));
        Assert.Equal(3, NumberIn(await repeated));

        async Task<CancellationToken> StartAndLeaveAsync(Hash256 call)
        {
            using var round = new CancellationTokenSource();
            var waiting = running.AwaitAsync(call, Compute, round.Token);
            var stop = await starts.Reader.ReadAsync().AsTask().WaitAsync(Timeouts.Hang);
            await round.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
            return stop;
        }

        Task<CallValue> Compute(CancellationToken stop)
        {
            starts.Writer.TryWrite(stop);
            return result.Task.WaitAsync(stop);
        }
    }

    private async Task<JsonArray> ShownCallsAsync()
    {
        var (json, _) = await NodeCallsCommand.Create().RunAsync("--state", Folder.Path, "--arguments", "--json");
        return JsonNode.Parse(json)!["jobs"]![0]!["calls"]!.AsArray();
    }

    private CallAccount Begin(int calls = 10, int numbers = 10)
    {
        var account = Restarted;
        account.Begin(
            new LoggedJob
            {
                Run = "",
                Number = 1,
                Name = "",
                Author = "",
                Purpose = "",
                Dataset = "",
                Code = "",
                MaxCalls = calls,
                MaxNumbers = numbers,
                Data = "",
                Time = default,
            }
        );
        return account;
    }
}
