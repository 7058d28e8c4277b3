using System.Globalization;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>
/// Differentially private boosted trees, coordinator side: random splits, and Newton leaf weights from noisy sums. Parties may drop out
/// after the first round. An aborted round spends budget, so it costs a tree.
/// </summary>
internal sealed class PrivateTreeRun : IRoundSubject
{
    /// <summary>One histogram round per this many boosting rounds, or about 5 % of the budget.</summary>
    private const int RoundsPerHistogram = 20;

    private readonly PrivateProgress _first;
    private readonly PrivacyBudget _budget;

    private PrivateTreeRun(PrivateProgress first, PrivacyBudget budget, NoiseTerms noise)
    {
        _first = first;
        _budget = budget;
        Noise = noise;
    }

    public string Name => TreeDeclarations.Private;

    public NoiseTerms Noise { get; }

    public SubjectState Begin => new(_first.Header());

    /// <summary>Upper bound on a round's vector length.</summary>
    public long LongestAnswer => Math.Max(_first.Columns.Length, (2L * _first.Outputs) << _first.Settings.Depth);

    /// <summary>The standard deviation of the noise on a leaf's sums, in rows with the largest possible gradient.</summary>
    public double NoiseInRows => 2 * _first.Deviation / GaussianRounds.Sensitivity;

    /// <summary>Calibrates the noise for the whole run; null if it is too large to sample.</summary>
    /// <exception cref="InvalidDataException">A column has no public bounds, or the loss is not supported.</exception>
    public static PrivateTreeRun? Calibrate(TableTask task, TreeSettings settings, PrivacyBudget budget, int leaders)
    {
        int histograms = new PrivateColumns(task).Histograms.IsEmpty ? 0 : (settings.Rounds + RoundsPerHistogram - 1) / RoundsPerHistogram;
        return GaussianRounds.Calibrate(budget, histograms + settings.Rounds, blankRounds: 1) is { } noise
            ? new PrivateTreeRun(new PrivateProgress(task, settings, histograms, GaussianRounds.Deviation(noise, leaders)), budget, noise)
            : null;
    }

    public NextStep Next(SubjectState state)
    {
        var progress = Read(state);
        int grown = progress.Grown.Count;
        int lacking = _first.Settings.Rounds - progress.Grown.Count;
        string result = string.Create(
            CultureInfo.InvariantCulture,
            $"{grown} boosting rounds at level dp (epsilon {_budget.Epsilon}, delta {_budget.Delta}); "
                + $"the noise on each leaf has a standard deviation of {NumberText.Trimmed(NoiseInRows, 3)} rows"
        );
        if (lacking <= 0)
        {
            return new NextStep.End(true, result);
        }

        var expired = new NextStep.End(grown > 0, $"{result}; aborted rounds used up the budget of {lacking} more");
        var terms = new SubjectTerms(Name, state.Hash, progress.Length) { Noise = Noise };
        var question = new SubjectQuestion(terms)
        {
            TakesAll = progress.IsBlank,
            Until = new Expiry(new Round((ulong)Noise.Rounds), expired),
        };
        return new NextStep.Ask(question);
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        byte[] line = PrivateProgress.LineOf(sum.Integers());
        var after = Read(state).And(line);
        return new SubjectStep(new State([.. state.Content.Span, .. line], after), new RoundTotals(0, 0, 0, 0, 0))
        {
            Diagnostics = after is { IsGrowing: true, Grown.Count: 0 } ? TreeWarnings.OfPrivate(after) : [],
        };
    }

    public TaskProgress? ProgressOf(SubjectState state) => new(Read(state).Grown.Count, _first.Settings.Rounds, "boosting round");

    public SubjectReport Show(SubjectState state) =>
        Read(state) is { Grown.Count: > 0 and var grown } progress
            ? TreePlots.Of(progress.Model, $"Feature importance (noisy gain) in %, after {grown} boosting rounds")
            : new SubjectReport();

    private static PrivateProgress Read(SubjectState state) => (state as State)?.Progress ?? PrivateProgress.Read(state.Content);

    private sealed class State(byte[] content, PrivateProgress progress) : SubjectState(content)
    {
        public PrivateProgress Progress => progress;
    }
}
