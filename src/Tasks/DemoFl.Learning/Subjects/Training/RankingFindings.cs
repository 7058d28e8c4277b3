using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Tells the analyst of figures that other parties have measured, or the same parties in another way.</summary>
internal static class RankingFindings
{
    /// <summary>The subject of a note that matters only to a user of the best model. Python's <c>Result.best</c> warns of it.</summary>
    private const string BestModel = "best";

    /// <param name="isOnlyFigure">Whether neither evaluation rounds nor the server's test data make up for the training rounds'.</param>
    public static Diagnostic OfMixedFigures(bool isOnlyFigure)
    {
        const string Finding =
            "only some parties validate the model that they receive, and the others measure their training, so training rounds have no "
            + "loss or other figure";
        if (isOnlyFigure)
        {
            return TrainingCodes.FiguresMixed.Of(
                "training",
                $"{Finding}. Too few validate for an evaluation round, so no model is ranked. Give all trainers validation data, or none"
            );
        }

        var found = TrainingCodes.FiguresMixed.Of($"{Finding}. Set evaluate-every for the validation figures of more models");
        return found with { Severity = DiagnosticSeverity.Note };
    }

    public static Diagnostic OfOtherParties(CoordinatorRules rules, RoundSpec spec)
    {
        const string Consequence = "the choice of the best model may compare unlike figures";
        string finding = $"other parties measured the model in {spec.InWords()} than before";
        var code = TrainingCodes.RankedByOtherParties;
        return rules.Options is { ComparesModels: true }
            ? code.Of($"{finding}, so patience starts afresh, and {Consequence}. Set on-party-lost to wait")
            : NoteOnBest(code, $"{finding}, so {Consequence}. Use the final model, or set on-party-lost to wait");
    }

    /// <summary>The findings of a training round whose parties are a sample, in a run without evaluation rounds in between.</summary>
    public static IEnumerable<Diagnostic> OfSample(CoordinatorRules rules, RoundSpec spec, TrainingHistory history, Judgement? figures)
    {
        if (figures is { } reached && rules.Target?.ReachedBy(reached) is not null)
        {
            yield return TrainingCodes.RankedBySample.Of(
                "target",
                $"the sample of parties in {spec.InWords()} has reached the job's target, which all parties together may not have. "
                    + "Give the trainers validation data, and set evaluate-every to 1"
            );
        }

        if (rules.Options is not { } options || (options.EvaluateEvery > 0 && history.Validators > 0))
        {
            yield break;
        }

        if (options.ComparesModels)
        {
            yield return TrainingCodes.RankedBySample.Of(
                "with a fraction, each round's figures are of another sample of parties. Patience therefore ignores them, and the best "
                    + "model may only have had the easiest sample. Give all trainers validation data and set evaluate-every, "
                    + "or leave fraction at 1"
            );
        }
        else if (!history.CanValidate || !options.PartiesEvaluate)
        {
            if (history.Measured is { } measured && measured.IsBetterThan(null))
            {
                yield return NoteOnBest(
                    TrainingCodes.RankedBySample,
                    "with a fraction, each round's figures are of another sample of parties, so the best model may only have had the "
                        + "easiest sample. Use the final model, or leave fraction at 1"
                );
            }
        }
    }

    private static Diagnostic NoteOnBest(DiagnosticCode code, string text) =>
        code.Of(BestModel, text) with
        {
            Severity = DiagnosticSeverity.Note,
        };
}
