using DemoFl.Functions;
using DemoFl.JobCode;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Looks for the mistakes that give a wrong total without an error, by running a function again on the analyst's sample. It does so for a
/// function's first two calls, since the first often has arguments of zero, which hide mistakes. One call at a time.
/// </summary>
/// <param name="site">The functions on the sample.</param>
/// <param name="splits">None if the functions get no table.</param>
internal sealed class SampleChecks(ISampleSite site, SampleSplit[] splits)
{
    private const int CheckedCalls = 2;

    private readonly Dictionary<string, CheckedFunction> _functions = [];

    /// <summary>The time of the quickest trial so far, which has at least loaded the code; null before the first.</summary>
    private TimeSpan? _leastTrial;

    /// <summary>Whether a trial is free of the state that the calls have left.</summary>
    public required bool HasFreshTrials { get; init; }

    /// <summary>Reports the warnings about a call that has run on the sample.</summary>
    /// <param name="call">That run, with the labels of its result.</param>
    /// <param name="result">Its outcome.</param>
    /// <param name="facts">The rest of what is known about the call.</param>
    /// <param name="cancellation">Cancels the call.</param>
    public async Task RunAsync(SampleRun call, SampleResult result, CallFacts facts, CancellationToken cancellation)
    {
        var earlier = _functions.GetValueOrDefault(call.Function);
        if (earlier.Calls == CheckedCalls || result.Effort is not { } effort)
        {
            return;
        }

        // A trial lacks the caches that make a second call quick.
        TimeSpan[] known = [effort, earlier.Expected, _leastTrial ?? TimeSpan.Zero];
        var trials = new Trials(site, call, known.Max(), cancellation);
        try
        {
            if (HasFreshTrials && facts.FollowsOthers)
            {
                await CheckHistoryAsync(trials, new ResultEntries(result.Value));
            }

            await CheckSumsAndSeedsAsync(trials, facts);
        }
        catch (TrialsEndedException e)
        {
            string text = $"The checks of {call.Function} for mistakes that raise no error were not completed, because {e.Message}";
            DiagnosticSink.Report(FunctionCodes.ChecksIncomplete.Of(call.Function, text));
        }

        _functions[call.Function] = new CheckedFunction(earlier.Calls + 1, trials.Expected);
        _leastTrial = new[] { _leastTrial, trials.Quickest }.Min();
    }

    private static async Task CheckHistoryAsync(Trials trials, ResultEntries afterCalls)
    {
        var fresh = (await trials.RunAsync(trials.Fresh))?.Entries;
        string[] suspects = fresh?.DifferingFrom(afterCalls, ResultEntry.Loose) ?? [.. afterCalls.Names];
        string[] names = await trials.SteadyAsync(suspects, fresh, _ => trials.Fresh);
        if (names is [])
        {
            return;
        }

        string finding = fresh is null ? $"{trials.Function} fails" : $"{ResultEntries.Describe(trials.Function, names)} changes";
        string text =
            $"Without the job's earlier calls, {finding}. A site forgets global variables when it restarts or the job is resumed, so pass "
            + "the function all that it needs as arguments, and keep only caches in such variables.";
        DiagnosticSink.Report(FunctionCodes.DependsOnCalls.Of(trials.Function, text));
    }

    private async Task CheckSumsAndSeedsAsync(Trials trials, CallFacts facts)
    {
        // Arguments by site, which only a released function has, can give each site a seed of its own.
        if (facts.HasSiteArguments)
        {
            return;
        }

        if (splits is [])
        {
            await SeedCheck.RunAsync(trials);
            return;
        }

        bool hasNoSums = facts.Mark.IsReleased || facts.Mark.BySite.Contains(MarkedFunction.AllEntries);
        if (hasNoSums && await SeedsNothingAsync(trials))
        {
            return;
        }

        var sums = hasNoSums ? null : new AdditivityCheck(trials, facts.Mark);
        List<SplitResults> tried = [];
        foreach (var split in splits)
        {
            if (await SplitResults.OfAsync(split, trials) is { } results)
            {
                await (sums?.RunAsync(results) ?? Task.CompletedTask);
                tried.Add(results);
            }
        }

        await SeedCheck.RunAsync(trials, tried);
    }

    private static async Task<bool> SeedsNothingAsync(Trials trials) =>
        await trials.RunAsync(trials.Fresh with { WatchesSeeds = true }) is not { Seeds: [_, ..] };

    /// <summary>The number of a function's checked calls, and the time that its next trial is expected to take.</summary>
    private readonly record struct CheckedFunction(int Calls, TimeSpan Expected);
}

/// <summary>The facts about a call that decide which checks it needs.</summary>
/// <param name="Mark">Its function.</param>
/// <param name="FollowsOthers">Whether other calls have run on the sample before it.</param>
/// <param name="HasSiteArguments">Whether it has arguments by site.</param>
internal sealed record CallFacts(MarkedFunction Mark, bool FollowsOthers, bool HasSiteArguments);
