using DemoFl.Rounds;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Hands an analysis its sums over all sites. The n-th request gets the state's n-th sum, so the order of requests is part of the protocol.
/// The first request beyond the stored sums becomes <see cref="Next"/>.
/// </summary>
/// <param name="state">The question and its sums.</param>
/// <param name="maxWords">See <see cref="MaxWordsOf"/>.</param>
internal sealed class PooledSums(StudyState state, int maxWords)
{
    /// <summary>The most numbers that a round may ask for.</summary>
    public const int MaxValues = 200_000;

    private static readonly string TooLarge = $"a round may need over {MaxValues:N0} sums; use fewer columns or categories";

    /// <summary>The number of stored sums that have been handed out.</summary>
    private int _replayed;

    /// <summary>Has the caller of <see cref="Next"/>.</summary>
    private TaskCompletionSource<double[]>? _waiting;

    /// <summary>The longest answer of any round, in 64-bit words.</summary>
    public int MaxWords => maxWords;

    /// <summary>The most real numbers of a round.</summary>
    public int MaxValuesOfRound => (maxWords - 1) / ExactSum.Words;

    /// <summary>The round at which the replay has stopped; null as long as every request had a stored sum.</summary>
    public StudyRound? Next { get; private set; }

    /// <summary>Whether the replay has passed <see cref="BeginFit"/>. It never becomes false again.</summary>
    public bool HasBegunFit { get; private set; }

    /// <summary>A bound on the answers of a question's rounds, in 64-bit words, from its text alone.</summary>
    /// <exception cref="ExpressionException">The question is too large.</exception>
    public static int MaxWordsOf(Analysis analysis, Cohort cohort)
    {
        // Most categories of factor(x) within wide bounds are empty, so only the rounds can tell whether such a question is too large.
        bool hasWideFactor = analysis
            .Variables.Concat(cohort.Required)
            .Any(variable => variable is { Column: null, Levels.Length: > ExpressionFunctions.MaxIntervals });
        long values = Math.Max(analysis.MaxValues, analysis.Propensity?.Model.MaxValues ?? 0);
        if (values > MaxValues && !hasWideFactor)
        {
            throw new ExpressionException($"{analysis.Question}", TooLarge);
        }

        if (analysis.Imputation is { } imputation)
        {
            values = Math.Max(imputation.MaxValues, imputation.Count * (values + 1));
        }

        return 1 + (ExactSum.Words * (int)Math.Min(values, MaxValues));
    }

    /// <summary>Returns the stored sum. If there is none, the task never completes: the caller is abandoned, and the replay ends.</summary>
    /// <exception cref="StudyRefusal">The round is too long.</exception>
    /// <exception cref="InvalidDataException">The stored sum cannot be this round's.</exception>
    public Task<double[]> AskAsync(StudyRound round)
    {
        if (round.Words > maxWords)
        {
            throw new StudyRefusal(TooLarge);
        }

        if (_replayed == state.Sums.Length)
        {
            bool followsFirstDryRun = _replayed == 1;
            Next = followsFirstDryRun ? round with { SignalsPersons = true } : round;
            _waiting = new TaskCompletionSource<double[]>();
            return _waiting.Task;
        }

        if (state.Sums[_replayed] is not { } stored || !round.Fits(stored))
        {
            throw StudyState.Invalid();
        }

        _replayed++;
        return Task.FromResult(stored);
    }

    /// <summary>For a <see cref="Study.Branch"/>: hands out the sum of <see cref="Next"/>. The caller runs on until its next request.</summary>
    /// <exception cref="InvalidDataException">The sum cannot be this round's.</exception>
    public void Continue(double[] sum)
    {
        var waiting = Next?.Fits(sum) == true ? _waiting! : throw StudyState.Invalid();
        Next = null;
        waiting.SetResult(sum);
    }

    /// <summary>Sums real numbers, in as many rounds as they need.</summary>
    /// <param name="values">Their number.</param>
    /// <param name="atSite">Computes a site's part. Only a party calls it, and only if the round is the next one.</param>
    public async Task<double[]> SumAsync(int values, Func<StudyRows, double[]> atSite)
    {
        List<double> sums = [];
        while (sums.Count < values)
        {
            int first = sums.Count;
            int length = Math.Min(values - first, MaxValuesOfRound);
            double[]? part = await TrySumAsync(length, rows => atSite(rows)[first..(first + length)]);
            sums.AddRange(part ?? throw new StudyRefusal("a site sent an invalid answer; ask again"));
        }

        return [.. sums];
    }

    /// <summary>Sums real numbers in one round; null if the function returned null at any site.</summary>
    public async Task<double[]?> TrySumAsync(int values, Func<StudyRows, double[]?> atSite)
    {
        double[] sums = await AskAsync(new StudyRound.Reals(values, atSite));
        return sums is [] ? null : sums;
    }

    /// <summary>Continues only if every owner has approved the question, which fails a rule.</summary>
    public Task RequireApprovalAsync(string reason) => AskAsync(StudyRound.DryRun with { Objection = reason });

    /// <summary>Marks that all further rounds can depend on coefficients. A site counts such rounds in its step log.</summary>
    public void BeginFit() => HasBegunFit = true;
}
