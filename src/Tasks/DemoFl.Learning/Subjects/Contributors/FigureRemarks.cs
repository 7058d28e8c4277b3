using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>The numbers of a round's parties that have measured in a way that the analyst must know of.</summary>
/// <param name="WithUntrainedLocal">Those that validated a trained model with local tensors that have never been trained.</param>
/// <param name="InPercent">Those with an accuracy above 1.</param>
/// <param name="UpToOne">Those with an accuracy above 0 and at most 1.</param>
internal readonly record struct FigureRemarks(long WithUntrainedLocal, long InPercent, long UpToOne)
{
    /// <summary>With many classes, all accuracies in percent begin around 1. Beside this one, a value up to 1 is a fraction.</summary>
    private const double EvidentPercent = 10;

    /// <summary>Whether the accuracies may be in different units. The round then has no accuracy.</summary>
    public bool MixesUnits => InPercent > 0 && UpToOne > 0;

    /// <summary>The reason to end a job that decides by accuracies that are evidently in different units; otherwise null.</summary>
    /// <param name="rules">The job's rules.</param>
    /// <param name="pooled">The mean of all parties' accuracies, as they have reported them.</param>
    public string? RefusalOfUnits(CoordinatorRules rules, double pooled)
    {
        bool decidesByAccuracy = rules.Options is { ComparesModels: true, BestBy: null } || rules.Target?.Accuracy > 0;
        double typicalPercent = pooled * (InPercent + UpToOne) / InPercent;
        return decidesByAccuracy && typicalPercent > EvidentPercent
            ? $"the job decides by accuracy, but it comes in percent from {InPercent} of the parties, and as a fraction from {UpToOne}. "
                + "Let all trainers report a fraction from 0 to 1, or start a new run that decides by the loss"
            : null;
    }

    public IEnumerable<Diagnostic> Diagnostics(CoordinatorRules rules, RoundSpec spec, int parties)
    {
        bool isLast = spec.Details!.Index >= spec.Details.Rounds;
        if (WithUntrainedLocal > 0)
        {
            yield return OfUntrained(rules, spec, parties, isLast);
        }

        if (MixesUnits)
        {
            var mixed = EvaluationCodes.AccuracyUnitAmbiguous.Of(
                $"{spec.InWords()} has no accuracy, because it comes in percent from {InPercent} of the parties, and from {UpToOne} as a "
                    + "value of at most 1, which may be a fraction. Let all trainers report a fraction from 0 to 1"
            );

            // With many classes, an accuracy in percent begins around 1. That matters only if a decision rests on it.
            bool matters = isLast || rules.StopsEarly || rules.Options is { ComparesModels: true };
            yield return matters ? mixed : mixed with { Subject = "early", Severity = DiagnosticSeverity.Note };
        }
    }

    private Diagnostic OfUntrained(CoordinatorRules rules, RoundSpec spec, int parties, bool isLast)
    {
        string finding = $"in {spec.InWords()}, {WithUntrainedLocal} of {parties} parties validated the model with untrained local tensors";
        if (rules.Fraction == 1)
        {
            return EvaluationCodes.LocalTensorsUntrained.Of(
                $"{finding}, so those figures understate it. Start from a job's final model with the trainers that trained it, and let "
                    + "owners keep their tensors through a restart with local_path"
            );
        }

        if (isLast && spec.Purpose == RoundPurpose.Evaluation)
        {
            return EvaluationCodes.LocalTensorsUntrained.Of(
                "final",
                $"{finding}, so the final figures understate it. Raise rounds or fraction, so that every party trains"
            );
        }

        var sampled = EvaluationCodes.LocalTensorsUntrained.Of("fraction", $"{finding}, as a party does until it is first sampled");
        return sampled with { Severity = DiagnosticSeverity.Note };
    }
}
