using DemoFl.Learning;
using DemoFl.Ledger;
using static System.FormattableString;

namespace DemoFl.Jobs;

/// <summary>The warnings that a ledger's model is poor, from its settings and from its result.</summary>
internal static class LedgerWarnings
{
    /// <summary>The L2 norm of the noise in the mean gradient of all rows and blocks, above which drawn tables begin to suffer.</summary>
    private const double MaxNoise = 0.005;

    /// <summary>The intercept's curvature is up to rows / 4, and gradient descent is stable below a rate of 2 / curvature.</summary>
    private const double MaxRateTimesRows = 8;

    /// <summary>The tolerated excess log loss on held-out rows, as a share of an untrained model's.</summary>
    private const double MaxOverfit = 0.1;

    private const double MaxShareLeftOut = 0.8;
    private const int MinBlocks = 50;

    /// <summary>The warning for an institution whose job has no noise and does not say so.</summary>
    public static IEnumerable<Diagnostic> OfExactGradients(JobValues job)
    {
        if (new LedgerKeys(job).Cost is null && !job.IsGiven(PrivateJob.Epsilon.Key) && !job.IsGiven(LedgerLayout.RoundEpsilon.Key))
        {
            yield return LedgerCodes.ExactGradients.Of(
                "This ledger has no noise, so every party sees this institution's exact gradients, which can reveal rows. "
                    + "Set epsilon to add noise, or set it to 0 to accept that."
            );
        }
    }

    /// <summary>The warnings before a ledger with noise. They use the settings and a row count, which epsilon does not cover.</summary>
    /// <param name="job">The job's settings.</param>
    /// <param name="terms">The ledger's terms.</param>
    /// <param name="rows">The training rows of one party; 0 for a computing node.</param>
    public static IEnumerable<Diagnostic> OfNoise(JobValues job, LedgerTerms terms, int rows)
    {
        if (terms.SpentAfter(job.Rounds) is null || rows == 0)
        {
            yield break;
        }

        double excess = NoiseOf(terms, job.Rounds, rows) / MaxNoise;
        if (excess > 1)
        {
            yield return LedgerCodes.LargeNoise.Of(
                Invariant($"The noise may keep the model from converging: for {terms.Length} parameters and {rows} rows a party, ")
                    + Invariant($"it is {excess:0.#} times the level that is usually harmless. ")
                    + "Evaluate the model before you use it; a larger epsilon, more rows or fewer columns help."
            );
        }
        else if (terms.IsAdaptive && job.Rounds < MinBlocks)
        {
            yield return LedgerCodes.FewBlocks.Of($"The model may not converge in {job.Rounds} blocks. Set rounds to {MinBlocks} or more.");
        }

        if (terms.IsAdaptive || terms.RateSchedule == LearningRateSchedule.EpsilonSquared)
        {
            yield break;
        }

        if (terms.RateSchedule.At(job.Rounds, terms.LearningRate) * rows > MaxRateTimesRows)
        {
            yield return LedgerCodes.LargeStep.Of(
                $"lr multiplies sums over {rows} rows, so even the last step is too large, and the model may not converge. "
                    + "Lower lr, or leave lr and lr-schedule out."
            );
        }

        if (!job.IsGiven(RuleKey.Setting.Key))
        {
            yield return LedgerCodes.UnclippedGradients.Of(
                "The default rule compares only directions, so under noise it admits poisoned gradients of any length. "
                    + "Set lr-schedule to adaptive, which clips them, or set rule; rule nearest accepts this."
            );
        }
    }

    /// <summary>The warnings after the last block of a ledger without noise.</summary>
    /// <param name="job">The job's settings.</param>
    /// <param name="ledger">The blocks.</param>
    /// <param name="last">The state after them.</param>
    /// <param name="rows">The training rows at hand.</param>
    /// <param name="arePooled">Whether they are those of all parties.</param>
    public static IEnumerable<Diagnostic> OfResult(JobValues job, LedgerFolder ledger, LedgerState last, Dataset rows, bool arePooled)
    {
        if (last.Spent is not null)
        {
            yield break;
        }

        var review = new LedgerReview(ledger.Verify(), last);
        var shortfall = review.ShortfallOn(rows, arePooled);
        if (shortfall is var (loss, possible))
        {
            string whose = arePooled ? "the" : "this institution's";
            yield return LedgerCodes.NotConverged.Of(
                Invariant($"The model has not converged: its log loss on {whose} training rows is {loss:0.000}, ")
                    + Invariant($"and a logistic regression on them reaches {possible:0.000}. {AdviceFor(last)}")
            );
        }

        bool isKnownToBeGood = arePooled && shortfall is null;
        if (isKnownToBeGood || last.Height < MinBlocks)
        {
            yield break;
        }

        var honest = review.Tally.Accounts.Skip(job.Garbage).ToArray();
        if (!job.IsGiven(RuleKey.Setting.Key) && MostlyLeftOut(account => account.Excluded) is [_, ..] excluded)
        {
            yield return LedgerCodes.PartiesExcluded.Of(
                $"The default rule excluded {excluded} of {last.Height} blocks, so the model hardly reflects those rows. "
                    + "Compare the parties' units and classes. Set rule to mean if all are honest, or to nearest to accept this."
            );
        }

        if (MostlyLeftOut(account => account.Omitted) is [_, ..] omitted)
        {
            yield return LedgerCodes.PartiesOmitted.Of(
                $"The writers omitted {omitted} of {last.Height} blocks, so the model hardly reflects those rows. "
                    + "Set min-gradients to wait for parties that are slow or offline."
            );
        }

        string MostlyLeftOut(Func<LedgerTally.Account, int?> blocks) =>
            string.Join(", ", honest.Where(a => blocks(a) > MaxShareLeftOut * last.Height).Select(a => $"{a.Name} from {blocks(a)}"));
    }

    /// <summary>
    /// The warning after an adaptive ledger with noise whose settings gave none. Epsilon does not cover it, so it is only for the rows'
    /// owner, and belongs in no event or report. The parameters are those of <see cref="OfResult"/>.
    /// </summary>
    public static IEnumerable<Diagnostic> OfNoisyResult(JobValues job, LedgerFolder ledger, LedgerState last, Dataset rows, bool arePooled)
    {
        int rowsOfParty = arePooled ? rows.Count / last.Terms.DataHolders : rows.Count;
        if (last.Spent is null || !last.Terms.IsAdaptive || OfNoise(job, last.Terms, rowsOfParty).Any())
        {
            yield break;
        }

        if (new LedgerReview(ledger.Verify(), last).ShortfallOn(rows, arePooled) is var (loss, possible))
        {
            yield return LedgerCodes.PoorFit.Of(
                Invariant($"The model fits the training rows on this machine poorly: its log loss is {loss:0.000}, ")
                    + Invariant($"and a logistic regression on them reaches {possible:0.000}. Epsilon does not cover these figures. ")
                    + "Use a schema with narrow public bounds around typical values, because missing numbers become their midpoint. "
                    + "Compare the parties' units and classes, too."
            );
        }
    }

    /// <summary>The warning after a neural network's last block without noise, from the rows at hand.</summary>
    public static IEnumerable<Diagnostic> OfOverfitting(LedgerState last, TrainTest rows)
    {
        if (last.Spent is not null || last.Terms.Hidden.IsEmpty || rows.Train.Count == 0 || rows.Test.Count == 0)
        {
            yield break;
        }

        double training = last.Network.Evaluate(rows.Train).Loss;
        double heldOut = last.Network.Evaluate(rows.Test).Loss;

        // Two standard errors, since the log loss of a row has a standard deviation of up to about 1.
        double byChance = 2 / Math.Sqrt(rows.Test.Count);
        if (heldOut - training > (MaxOverfit * Math.Log(last.Terms.Classes)) + byChance)
        {
            yield return LedgerCodes.Overfitted.Of(
                Invariant($"The model is overfitted: its log loss is {training:0.000} on the training rows at hand, ")
                    + Invariant($"but {heldOut:0.000} on the held-out ones. ")
                    + Invariant($"Use fewer columns or units, or lr-schedule adaptive with an l2-penalty above {last.Terms.L2Penalty}.")
            );
        }
    }

    private static string AdviceFor(LedgerState last)
    {
        if (!last.Terms.IsAdaptive)
        {
            return "Start a new ledger with lr-schedule adaptive, and leave lr out.";
        }

        string advice = last.Terms.Hidden.IsEmpty
            ? "Raise rounds, and compare the parties' units."
            : "Set model to softmax, which needs fewer rows, or raise rounds. Compare the parties' units.";
        return last.Terms.Rule.Kind == RuleKind.Mean ? advice : $"{advice} If all are honest and their rows differ, set rule to mean.";
    }

    private static double NoiseOf(LedgerTerms terms, int blocks, int rows)
    {
        int sampled = terms.Batch > 0 ? Math.Min(terms.Batch, rows) : rows;
        double precision = 0;
        for (int block = 1; block <= blocks; block++)
        {
            double epsilon = NoisyGradient.EpsilonOnSample(terms.EpsilonAt(block), (double)sampled / rows);
            precision += terms.DataHolders * Math.Pow(sampled / NoisyGradient.StandardDeviation(terms, epsilon), 2);
        }

        return Math.Sqrt(terms.Length / precision);
    }
}
