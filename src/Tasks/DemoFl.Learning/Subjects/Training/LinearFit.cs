using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Fits a linear model to the pooled rows by L-BFGS on aggregated gradients. The objective is that of scikit-learn's
/// <c>LogisticRegression(C=1)</c> or <c>Ridge(alpha=1)</c>.
/// </summary>
internal sealed class LinearFit(Model model, ModelSelection selection)
{
    /// <summary>The largest gradient entry of a converged fit, relative to the objective, which is small for a rare target.</summary>
    private const double Tolerance = 2e-4;

    /// <summary>Gradients travel as differences of float32 weights, so smaller entries are rounding noise.</summary>
    private const double Resolution = 2e-6;

    /// <summary>Takes the gradient at the current model, and moves to the next point to evaluate or to the result.</summary>
    /// <exception cref="RescaleException">The sum holds no gradient.</exception>
    public SubjectStep Take(TrainingState state, RoundSpec spec, MetricContributors contributors)
    {
        var sum = contributors.Sum;
        var limits = WeightedMean.NextLimits(spec, sum, state.Parameters, model.Layout);
        float[] descent = new float[spec.Length];
        var totals = WeightedMean.Add(spec, sum, descent, model.FixedLength, model.Layout);
        var point = Penalised(state.Parameters[model.FixedLength..], descent.AsSpan(model.FixedLength), totals);
        bool hasConverged = point.Gradient.Max(Math.Abs) <= Math.Max(Resolution, Tolerance * Math.Min(1, point.Value));
        var search = hasConverged || state.Search is null ? LbfgsSearch.Begin(point) : state.Search.Next(point);

        bool isLast = hasConverged || spec.Details!.Index >= spec.Details.Rounds;
        float[] weights = Array.ConvertAll(isLast ? search.Accepted.Weights : search.Trial, weight => (float)weight);
        if (!Array.TrueForAll(weights, float.IsFinite))
        {
            throw new UnusableSumException("the L-BFGS step is not finite");
        }

        var next = ModelStep.Apply(state, model.Layout, parameters => weights.CopyTo(parameters[model.FixedLength..]));
        var (judged, history) = selection.AfterTraining(state, spec, next, totals, contributors);
        history = history with
        {
            Limits = limits,
            HasConverged = hasConverged,
            Rows = totals.SampleCount,
            MaxRows = Math.Max(history.MaxRows, totals.SampleCount),

            // The latest accepted point is the best model. Its score is below -1 so that any later SGD model outranks it.
            Measured = search.Rejections == 0 ? Judgement.OfParties(totals) with { Score = -1 - (1.0 / spec.Details!.Index) } : null,
            MeasuredRound = isLast ? spec.Round : state.History?.ModelRound ?? default,
        };
        var after = new TrainingState(next, state.CommittedRounds + 1, state.Clip, state.Moments, judged)
        {
            History = history,
            Search = search,
        };
        return new SubjectStep(after, totals);
    }

    private LbfgsSearch.Point Penalised(ReadOnlySpan<float> parameters, ReadOnlySpan<float> descent, RoundTotals totals)
    {
        // Two logits each hold half of a logistic coefficient, and Ridge does not halve its penalty: both double lambda.
        int outputs = model.Objective.Outputs;
        double lambda = (outputs <= 2 ? 2.0 : 1.0) / totals.SampleCount,
            value = totals.LossSum / totals.SampleCount;
        double[] weights = new double[parameters.Length],
            gradient = new double[parameters.Length];
        for (int i = 0; i < weights.Length; i++)
        {
            // The intercepts come last and are not penalised.
            double pull = i < weights.Length - outputs ? lambda * parameters[i] : 0;
            weights[i] = parameters[i];
            gradient[i] = pull - descent[i];
            value += pull * parameters[i] / 2;
        }

        return new LbfgsSearch.Point(weights, value, gradient, totals.SampleCount);
    }
}
