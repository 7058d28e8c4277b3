using DemoFl.Learning;

namespace DemoFl.Ledger;

/// <summary>Evaluates a finished ledger from its blocks and the rows at hand.</summary>
internal sealed class LedgerReview
{
    /// <summary>The tolerated excess log loss, as a share of a constant prediction's.</summary>
    private const double Tolerance = 0.02;

    /// <summary>The same for one party's rows under noise, which hides whether the other parties' rows merely differ.</summary>
    private const double NoisyTolerance = 0.1;

    /// <summary>The least loss that counts as a constant prediction's, because a party may have only one class.</summary>
    private const double MinEntropy = 0.1;

    /// <summary>The first two mean gradients and the last, each with the model at which it was computed.</summary>
    private readonly List<(DenseNetwork Model, double[] Mean)> _gradients = [];

    /// <param name="chain">The genesis state, then each block with the state after it.</param>
    /// <param name="last">The final state.</param>
    public LedgerReview(IEnumerable<(LedgerState State, Block? Block)> chain, LedgerState last)
    {
        Last = last;
        Tally = new LedgerTally(last.Terms);
        var before = last;
        foreach (var (state, block) in chain)
        {
            if (block is not null)
            {
                Tally.Add(state);
                if (!before.AwaitsScales && (_gradients.Count < 2 || state.Height == last.Height))
                {
                    _gradients.Add((before.Network, MeanOf(block)));
                }
            }

            before = state;
        }
    }

    public LedgerState Last { get; }

    public LedgerTally Tally { get; }

    /// <summary>The reference's penalty on the pooled rows: scikit-learn's default, unless the job exceeds its own default.</summary>
    private double Penalty =>
        Math.Max(1, Last.Terms.L2Penalty * Last.Terms.DataHolders / LedgerTerms.DefaultPenalty(Last.Terms.Hidden.IsEmpty));

    private bool HasNoise => Last.Spent is not null;

    /// <summary>The model's log loss on training rows and a logistic regression's, if the model is clearly worse; otherwise null.</summary>
    /// <param name="rows">Training rows.</param>
    /// <param name="arePooled">Whether they are those of all parties.</param>
    public (double Loss, double Possible)? ShortfallOn(Dataset rows, bool arePooled)
    {
        if (rows.Count == 0)
        {
            return null;
        }

        // With noise, the ledger imputes the bounds' midpoint. The reference must not share that handicap.
        var fit = new ReferenceFit(Last.Terms, HasNoise ? ColumnScales.OfOwnRows(Last.Terms, rows) : Last.Scales, rows);
        double loss = Last.Network.Evaluate(rows).Loss;
        double possible = fit.LogLoss(Penalty);
        double allowed = (HasNoise && !arePooled ? NoisyTolerance : Tolerance) * Math.Max(MinEntropy, EntropyOf(rows));
        bool fallsShort = loss - possible > allowed && (arePooled || PooledGain(fit, rows, loss - possible) > allowed);
        return fallsShort ? (loss, possible) : null;
    }

    /// <summary>
    /// Estimates how far the loss of all parties' rows could fall, since one party's rows always prefer a model of their own. Its loss
    /// supplies the curvature, and is tilted to have the slope of the last block's vectors, including the excluded ones.
    /// </summary>
    private double PooledGain(ReferenceFit fit, Dataset rows, double ownGain)
    {
        var terms = Last.Terms;
        if (HasNoise || !terms.Hidden.IsEmpty || terms.Batch > 0 || _gradients.Count < 2)
        {
            // The vectors give no exact slope of a linear model, so only the gain by chance is removed, as in Akaike's criterion.
            return ownGain - ((double)terms.Rows * terms.RowLength / rows.Count);
        }

        double size = RelativeSize(rows);
        var (model, mean) = _gradients[^1];
        double[] tilt = [.. mean.Zip(model.GradientOn(rows), (all, own) => (size * all) - own)];
        double loss = model.Evaluate(rows).Loss;
        double estimate = loss + (model.Dot(tilt) / rows.Count) - fit.Minimum(Penalty * size / terms.DataHolders, tilt);

        // Rows in other units saturate the model, which hides their slope and their number.
        // Counted as at least an average party's, they alone can make the pooled loss exceed an untrained model's.
        return Math.Max(estimate, (loss * Math.Max(1, size) / terms.DataHolders) - Math.Log(terms.Classes));
    }

    /// <summary>
    /// These rows over an average party's. No counts are sent, but the first step changes a gradient sum in proportion. An outlier can
    /// dominate the change in its column, so this takes the median over the parameters.
    /// </summary>
    public double RelativeSize(Dataset rows)
    {
        var own = Changes(_gradients[0].Model.GradientOn(rows), _gradients[1].Model.GradientOn(rows));
        var average = Changes(_gradients[0].Mean, _gradients[1].Mean);
        var usable = own.Zip(average, (a, b) => a / b).Where(IsUsable);
        double[] ratios = [.. usable.Order()];
        return ratios is [] ? 1 : Math.Min(ratios[ratios.Length / 2], Last.Terms.DataHolders);

        static bool IsUsable(double ratio) => ratio > 0 && double.IsFinite(ratio);
    }

    private static IEnumerable<double> Changes(double[] before, double[] after) => before.Zip(after, Distance);

    private static double Distance(double before, double after) => Math.Abs(after - before);

    private static double EntropyOf(Dataset rows)
    {
        var counts = rows.Labels.ToArray().CountBy(label => label);
        var shares = counts.Select(count => (double)count.Value / rows.Count);
        return -shares.Sum(p => p * Math.Log(p));
    }

    private double[] MeanOf(Block block)
    {
        double[] mean = new double[Last.Terms.Length];
        for (int i = 0; i < mean.Length; i++)
        {
            mean[i] = block.Contributions.Average(c => c.Vector[i] / VectorUnits.OfGradient);
        }

        return mean;
    }
}
