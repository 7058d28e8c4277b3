using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// The arithmetic of differentially private gradient descent, for parties and coordinator. Answers are unweighted integers, so a row or
/// party changes the sum only by its own contribution. With preprocessing, the first rounds estimate column means, because centred features
/// converge much faster. Each later round is a gradient step.
/// </summary>
internal sealed class PrivateRounds
{
    /// <summary>The first step's size when the noise norm equals the maximum gradient norm. Larger values give worse models.</summary>
    private const double Reach = 2.5;

    private readonly Model _model;
    private readonly NoiseTerms _terms;
    private readonly int _trained;

    /// <param name="model">The model architecture.</param>
    /// <param name="terms">The run's noise parameters.</param>
    public PrivateRounds(Model model, NoiseTerms terms)
    {
        _model = model;
        _terms = terms;
        _trained = model.Layout.Length - model.FixedLength;
    }

    /// <summary>The answer length: one value per trained parameter, then the row count.</summary>
    public int Length => _trained + 1;

    /// <summary>The scale of the row count, large enough that noise changes it by far less than half a row.</summary>
    internal static long RowStepsOf(NoiseTerms terms) => 64L * terms.Deviation;

    /// <summary>Adds a party's answer to a sum.</summary>
    /// <param name="round">The round.</param>
    /// <param name="parameters">The current model.</param>
    /// <param name="rows">The party's rows.</param>
    /// <param name="sum"><see cref="Length"/> values.</param>
    /// <param name="cancellation">Checked before each row.</param>
    public void AddTo(Round round, ReadOnlySpan<float> parameters, Dataset rows, Span<long> sum, CancellationToken cancellation)
    {
        bool isCentring = IsCentringRound(round);
        var clipped = new ClippedSum(
            isCentring ? Math.Sqrt(_model.Input.Length) / 2 : _terms.Clip,
            isWhole: _terms.Unit == PrivacyUnit.Owner
        );
        var memory = TrainingMemory.Take(_model, 1);
        var workspace = memory.Workspace;
        var own = memory.Parameters.Span;
        var gradient = memory.Gradient.Span;
        parameters.CopyTo(own);
        var scale = _model.TargetScaleIn(parameters);
        for (int row = 0; row < rows.Count; row++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (rows.FeaturesOf(row)[0] == Dataset.Blank)
            {
                continue;
            }

            rows.FeaturesOf(row).CopyTo(workspace.InputOf(0));
            workspace.Forward(own, 1);
            if (isCentring)
            {
                clipped.Add(workspace.PreparedInput, rows.Count, sum);
                continue;
            }

            _model.Loss.Measure(workspace.OutputsOf(0), scale.Of(rows.TargetOf(row)), 1, workspace.OutputsGradientOf(0));
            workspace.Backward(own, gradient, 1, accumulate: false);
            clipped.Add(gradient[_model.FixedLength..], rows.Count, sum);
        }

        memory.PutBack();
        clipped.Finish(sum);
        sum[_trained] += RowStepsOf(_terms) * (_terms.Unit == PrivacyUnit.Owner ? 1 : rows.Count);
    }

    /// <summary>Applies the round's aggregate to the model.</summary>
    /// <param name="round">The round.</param>
    /// <param name="sum">The noisy aggregate.</param>
    /// <param name="rate">The maximum length of the first step, reached if all gradients are aligned. More noise shortens it.</param>
    /// <param name="leaders">The number of leaders that added noise.</param>
    /// <param name="parameters">The model.</param>
    /// <exception cref="UnusableSumException">There were no rows.</exception>
    public void Take(Round round, ReadOnlySpan<long> sum, double rate, int leaders, Span<float> parameters)
    {
        double count = Math.Round((double)sum[_trained] / RowStepsOf(_terms));
        if (count < 1)
        {
            throw new UnusableSumException("the parties have no rows");
        }

        if (IsCentringRound(round))
        {
            // A running mean: each round measures the offset that remains after the previous ones.
            Move(sum, Math.Sqrt(_model.Input.Length) / (2 * count * ClippedSum.Steps * round.Value), parameters[.._model.FixedLength]);
            return;
        }

        // Linear step decay averages out the noise of the last rounds.
        double noise = _terms.Deviation * Math.Sqrt((double)leaders * _trained) / (count * ClippedSum.Steps);
        double step =
            Math.Min(rate, Reach / noise)
            * (_terms.Rounds + 1 - (long)round.Value)
            / (_terms.Rounds - _terms.Middles)
            / (count * ClippedSum.Steps);
        var trained = parameters[_model.FixedLength..];
        for (int i = 0; i < trained.Length; i++)
        {
            trained[i] -= (float)(step * sum[i]);
        }
    }

    private static void Move(ReadOnlySpan<long> sum, double step, Span<float> layer)
    {
        PreparationLayer.Split(layer, out var centers, out var scales, out var fills, out _);
        for (int i = 0; i < centers.Length; i++)
        {
            centers[i] += (float)(step * sum[i]) / scales[i];
            fills[i] = centers[i];
        }
    }

    private bool IsCentringRound(Round round) => round.Value <= (ulong)_terms.Middles;
}
