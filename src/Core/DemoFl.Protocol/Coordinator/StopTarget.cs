using System.Globalization;

namespace DemoFl.Protocol;

/// <summary>How good a committed model is.</summary>
/// <param name="Loss">Mean loss, in nats; NaN when unknown.</param>
/// <param name="Accuracy">Share of right answers, 0 to 1, or up to 100 from trainers that report percent; NaN when unknown.</param>
internal readonly record struct Judgement(double Loss, double Accuracy)
{
    /// <summary>What the parties saw while they trained: the mean over the totals of their lanes, unknown when they judged nothing.</summary>
    public static Judgement OfParties(RoundTotals totals)
    {
        // Totals without that count have no correct answer if nobody has measured an accuracy.
        ulong classified = totals.Classified ?? (totals.Correct > 0 ? totals.Evaluated : 0);
        double accuracy = Math.Clamp((totals.Correct + totals.AccuracyRemainder) / classified, 0, totals.AccuracyRemainder == 0 ? 1 : 100);
        return new Judgement(
            totals.Evaluated == 0 ? double.NaN : totals.LossSum / totals.Evaluated,
            classified == 0 ? double.NaN : accuracy)
        {
            IsValidation = totals.Source == MetricSource.Validation,
        };
    }

    /// <summary>An accuracy as a share, for display and for the job's target. A value above 1 is in percent.</summary>
    public static double ShareOf(double accuracy) => accuracy > 1 ? accuracy / 100 : accuracy;

    /// <summary>The job's own ranking, higher for better models; null to rank by accuracy.</summary>
    public double? Score { get; init; }

    /// <summary>Whether parties measured this on validation data, which outranks any training metric.</summary>
    public bool IsValidation { get; init; }

    /// <summary>Whether there is anything to rank the model by.</summary>
    internal bool IsKnown => Score is { } score ? !double.IsNaN(score) : !double.IsNaN(Accuracy) || double.IsFinite(Loss);

    private (bool, double, double) Rank =>
        (IsValidation, Score ?? (double.IsNaN(Accuracy) ? -1 : Accuracy), double.IsNaN(Loss) ? double.NegativeInfinity : -Loss);

    /// <summary>Compares by score or accuracy, and then by loss. Any known metrics are better than none.</summary>
    public bool IsBetterThan(Judgement? other) => IsKnown && (other is not { IsKnown: true } known || Rank.CompareTo(known.Rank) > 0);
}

/// <summary>When a run is good enough to end before its last round. Either target ends it.</summary>
/// <param name="Accuracy">The least accuracy, above 0 to 1, or null.</param>
/// <param name="Loss">The largest loss, above 0, or null.</param>
internal sealed record StopTarget(double? Accuracy, double? Loss)
{
    /// <summary>Why a run ends with a model that is this good, or null when it goes on.</summary>
    public string? ReachedBy(Judgement judged)
    {
        double share = Judgement.ShareOf(judged.Accuracy);
        if (share >= Accuracy)
        {
            return string.Create(CultureInfo.InvariantCulture, $"accuracy {NumberText.Of(share)} reached the target of {Accuracy}");
        }

        return judged.Loss <= Loss
            ? string.Create(CultureInfo.InvariantCulture, $"loss {NumberText.Of(judged.Loss)} reached the target of {Loss}")
            : null;
    }
}
