using DemoFl.Analytics.Studies;

namespace DemoFl.Analytics.Evaluations;

/// <summary>The paragraph of methods, the notes and the findings of a complete evaluation.</summary>
internal sealed class EvaluationWords(PooledEvaluation pooled)
{
    private EvaluationState State => pooled.State;

    private EvaluationRequest Request => pooled.Request;

    private bool HasCurves => Array.Exists(pooled.Curves, curve => curve.Groups is not null);

    private string Extent => $"{State.Totals[0][0].Count:N0} validation examples at {State.Census[0].Sites[0]} sites";

    public IEnumerable<string> Methods()
    {
        string models = Prose.List(Request.Models.Select(model => $"{model}"));
        yield return $"{(Request.Models is [_] ? $"The model {models} was" : $"The models {models} were")} evaluated on {Extent} with "
            + "DemoFl, which adds up the sites' sums and pools no examples";
        var shown = Request.FigureNames.Where((_, figure) => State.Census[0].IsShown[figure]);
        yield return $"Each site's own code measured {Prose.List(shown)}, and the sum over all sites was divided by the total count";
        if (HasCurves)
        {
            string classes = State.Census[0].Classes == 2 ? $"class {pooled.ClassName(0, 1)}" : "each class against the rest";
            yield return $"The area under the ROC curve (AUC) of {classes} compared examples across sites, by ranks interpolated in a "
                + "pooled histogram of the scores, and its 95 % confidence interval approximated DeLong's on the logit scale";
            yield return "ROC and calibration curves used tenths of the examples by score, merged where a cell was too small, and average "
                + "precision was bounded over all orders within those groups";
            yield return "Calibration slope and intercept came from logistic regressions on the predicted log odds, of which any "
                + "excess over ±27.6 was compressed logarithmically";
        }

        if (Request.HasCurves)
        {
            yield return "The confusion matrix took the most probable class as the prediction";
        }

        yield return $"Disclosure control used a minimum count of {Request.MinRows} examples";
    }

    public IEnumerable<string> Notes()
    {
        if (HasCurves)
        {
            string positive = State.Census[0].Classes == 2 ? $"The positive class is {pooled.ClassName(0, 1)}. " : "";
            yield return $"{positive}Parentheses give 95 % confidence intervals, which take examples as independent. "
                + "Average precision is given as bounds.";
        }

        if (Array.Exists(pooled.Curves, curve => curve.Groups?.Totals is [_]))
        {
            yield return "A curve whose examples do not suffice for two groups is not drawn.";
        }

        if (Array.Exists(State.Confusion, matrix => matrix.Slack > 0))
        {
            yield return $"Ranges replace the counts of a confusion matrix that would set apart fewer than {Request.MinRows} examples.";
        }

        yield return $"{Extent}.";
    }

    public IEnumerable<Diagnostic> Diagnostics() =>
        [.. State.Census.SelectMany(OfContributors), .. State.Census.SelectMany(OfRemarks), .. pooled.Curves.SelectMany(OfCurve)];

    private IEnumerable<Diagnostic> OfRemarks(ModelCensus census, int model)
    {
        if (census.WithUntrainedLocal > 0)
        {
            string name = Request.Models[model].Name;
            yield return EvaluationCodes.LocalTensorsUntrained.Of(
                name,
                $"At {census.WithUntrainedLocal} of the {census.Sites[0]} sites, '{name}' was evaluated with untrained local tensors, so "
                    + "its figures are not those of the trained model. Evaluate a job's final model with the trainers that trained it."
            );
        }
    }

    private IEnumerable<Diagnostic> OfContributors(ModelCensus census)
    {
        long withExamples = census.Sites[0];
        if (withExamples < State.Parties.Length)
        {
            yield return EvaluationCodes.EvaluationPartial.Of(
                $"Only {withExamples} of the {State.Parties.Length} sites have validation examples, so the result describes only those."
            );
        }

        foreach (var (name, sites, isShown) in Request.FigureNames.Zip(census.Sites, census.IsShown))
        {
            string finding = $"'{name}' is reported by {sites} of the {withExamples} sites";
            if (!isShown && (sites > 0 || Request.Metrics.Contains(name)))
            {
                string rule = $"it needs {State.MinSites} sites (k-min) and {Request.MinRows} examples";
                yield return TrainingCodes.MetricWithheld.Of(name, $"{finding}, and is withheld: {rule}. Let every trainer report it.");
            }
            else if (isShown && sites < withExamples)
            {
                yield return EvaluationCodes.EvaluationPartial.Of(name, $"{finding}, so it describes only those.");
            }
        }

        if (census.WithOneClass > 0)
        {
            yield return EvaluationCodes.SiteHasOneClass.Of(
                $"At {census.WithOneClass} of the {withExamples} sites, all examples are of one class. Such a site has no AUC of its own. "
                    + "Its examples count in the pooled AUC, which therefore also rewards telling the sites apart."
            );
        }
    }

    private IEnumerable<Diagnostic> OfCurve(ClassCurve curve)
    {
        string name = $"class {pooled.ClassName(curve.Model, curve.Label)} in '{Request.Models[curve.Model].Name}'";
        if (curve.Replay.Refusal is { } refusal)
        {
            yield return EvaluationCodes.CurveWithheld.Of(name, $"There is no curve of {name}: {refusal}.");
        }
        else if (curve.Measures[0].Value + (Inference.Z * curve.Measures[0].Error) < 0.5)
        {
            yield return StudyCodes.ScoreReversed.Of(name, $"The AUC of {name} is below 0.5. Check that the scores are of that class.");
        }
    }
}
