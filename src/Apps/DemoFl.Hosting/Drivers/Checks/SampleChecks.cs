using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Refuses the mistakes that give a wrong total without an error, by running a function again on the analyst's sample. It does so for the
/// first two distinct calls of each <see cref="CallForm"/>, since the first often has arguments of zero, which hide mistakes. A function
/// that was refused once is checked in every later call. One call at a time.
/// </summary>
/// <param name="site">The functions on the sample.</param>
/// <param name="splits">None if the functions get no table.</param>
internal sealed class SampleChecks(ISampleSite site, SampleSplit[] splits)
{
    private const int CheckedCalls = 2;

    /// <summary>For each form's digest, the exact digests of its calls that have passed.</summary>
    private readonly Dictionary<string, HashSet<string>> _passed = [];

    /// <summary>By the call's exact digest, so that a repeat gets the same refusal at once.</summary>
    private readonly Dictionary<string, SampleFailedException> _refusals = [];
    private readonly HashSet<string> _refusedFunctions = [];
    private readonly HashSet<string> _calledFunctions = [];

    /// <summary>The functions that have been called again and were still free of earlier calls, since the last new function ran.</summary>
    private readonly HashSet<string> _stateless = [];

    /// <summary>The longest run on the sample so far. A trial lacks the caches that make later runs quick.</summary>
    private TimeSpan _slowest;

    /// <summary>Whether a trial is free of the state that the calls have left.</summary>
    public required bool HasFreshTrials { get; init; }

    /// <summary>The time that loading the code has taken, which each trial needs again.</summary>
    public TimeSpan LoadTime { get; init; }

    /// <summary>Whether some entry of a function's result must be a sum over persons.</summary>
    public static bool HasSums(MarkedFunction mark) => !mark.IsReleased && !mark.BySite.Contains(MarkedFunction.AllEntries);

    public bool HasRefused(string function) => _refusedFunctions.Contains(function);

    /// <summary>Whether a call needs trials for its sums and seeds.</summary>
    public bool IsDue(SampleRun call)
    {
        var passed = _passed.GetValueOrDefault(CallForm.DigestOf(call)) ?? [];
        bool mayBeDue = passed.Count < CheckedCalls || HasRefused(call.Function);
        return mayBeDue && !passed.Contains(CallForm.ExactDigestOf(call));
    }

    /// <exception cref="SampleFailedException">The run has made a comparison that no row can meet.</exception>
    public static void RequirePossibleComparisons(string function, SampleResult result)
    {
        if (result.NeverEqual is [var finding, ..])
        {
            string text =
                $"{function} {TextTable.Printable(finding)} If the value is meant although no row can have it, convert the column to text "
                + "first, with astype(str) in Python or as.character() in R.";
            throw Mistake.Refusal(Mistake.NeverEqual, text);
        }
    }

    /// <summary>Checks a call that has run on the sample.</summary>
    /// <param name="call">That run, with the labels of its result.</param>
    /// <param name="result">Its outcome.</param>
    /// <param name="facts">The rest of what is known about the call.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="SampleFailedException">The function has a mistake, or its checks do not end.</exception>
    public async Task RunAsync(SampleRun call, SampleResult result, CallFacts facts, CancellationToken cancellation)
    {
        if (HasRefused(call.Function) && _refusals.TryGetValue(CallForm.ExactDigestOf(call), out var earlier))
        {
            throw new SampleFailedException(earlier.Fault, earlier.Message);
        }

        _slowest = result.Elapsed > _slowest ? result.Elapsed : _slowest;
        try
        {
            RequirePossibleComparisons(call.Function, result);
            await RunDueChecksAsync(new Trials(site, call, LoadTime + _slowest, cancellation), result, facts);
        }
        catch (SampleFailedException refusal) when (refusal.Fault != CallFault.Timeout)
        {
            _refusedFunctions.Add(call.Function);
            _refusals[CallForm.ExactDigestOf(call)] = refusal;
            throw;
        }
    }

    private static async Task CheckHistoryAsync(Trials trials, ResultEntries afterCalls)
    {
        var fresh = (await trials.RunAsync(trials.Fresh))?.Entries;
        string[] suspects = fresh?.DifferingFrom(afterCalls, ResultEntry.Loose) ?? [.. afterCalls.Names];
        string[] names = await trials.SteadyAsync(suspects, fresh);
        if (names is [])
        {
            return;
        }

        string finding = fresh is null ? $"{trials.Function} fails" : $"{ResultEntries.Describe(trials.Function, names)} changes";
        string text =
            $"Without the job's earlier calls, {finding}. A site forgets global variables when it restarts or the job is resumed, so pass "
            + "the function all that it needs as arguments, and keep only caches in such variables.";
        throw Mistake.Refusal(Mistake.DependsOnCalls, text);
    }

    private static async Task<bool> SeedsNothingAsync(Trials trials) =>
        await trials.RunAsync(trials.Fresh with { WatchesSeeds = true }) is not { Seeds: [_, ..] };

    private async Task RunDueChecksAsync(Trials trials, SampleResult result, CallFacts facts)
    {
        string function = trials.Function;
        bool isFirstCall = _calledFunctions.Add(function);
        if (isFirstCall)
        {
            // It may have changed a global variable that the others read.
            _stateless.Clear();
        }

        bool isDue = IsDue(trials.Fresh);

        // A result may depend on the workspace's files, which a site keeps and a trial lacks.
        bool hasHistory = HasFreshTrials && facts.FollowsOthers && !site.HasFiles;
        try
        {
            if (hasHistory && (isDue || !_stateless.Contains(function)))
            {
                await CheckHistoryAsync(trials, new ResultEntries(result.Value));
            }

            if (isDue)
            {
                await CheckSumsAndSeedsAsync(trials, facts);
            }
        }
        catch (TrialsEndedException e)
        {
            string text = $"The checks of {function} for mistakes that raise no error were not completed, because {e.Message}.";
            DiagnosticSink.Report(FunctionCodes.ChecksIncomplete.Of(function, text));
        }

        // Zeros add up whatever the function computes, so they do not use up its checks.
        bool showsNothing = splits is not [] && HasSums(facts.Mark) && new ResultEntries(result.Value).AreZero;
        if (isDue && !showsNothing)
        {
            string form = CallForm.DigestOf(trials.Fresh);
            _passed.TryAdd(form, []);
            _passed[form].Add(CallForm.ExactDigestOf(trials.Fresh));
        }

        if (!isFirstCall)
        {
            _stateless.Add(function);
        }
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

        bool hasNoSums = !HasSums(facts.Mark);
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

        if (tried is [] && !hasNoSums)
        {
            throw new TrialsEndedException("it fails on parts of the sample");
        }

        await SeedCheck.RunAsync(trials, facts.Mark, tried);
    }
}

/// <summary>The facts about a call that decide which checks it needs.</summary>
/// <param name="Mark">Its function.</param>
/// <param name="FollowsOthers">Whether other calls have run on the sample before it.</param>
/// <param name="HasSiteArguments">Whether it has arguments by site.</param>
internal sealed record CallFacts(MarkedFunction Mark, bool FollowsOthers, bool HasSiteArguments);
