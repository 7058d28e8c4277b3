using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>
/// Federated averaging with an optional server optimiser (DESIGN section 6). By default the aggregate is applied directly. An optimiser or
/// custom strategy receives the aggregate delta rounded to float32.
/// </summary>
/// <param name="rules">The job's rules.</param>
/// <param name="model">The model architecture, or null.</param>
/// <param name="heldOut">The evaluation dataset, or null.</param>
/// <param name="layout">The model's tensors; required for rounds with details.</param>
internal sealed class FederatedAveraging(CoordinatorRules rules, Model? model, Dataset? heldOut, ParameterLayout? layout)
{
    /// <summary>A custom strategy that replaces the server optimiser, or null.</summary>
    public IStrategy? Strategy { get; init; }

    /// <summary>The number of leading preprocessing constants, which are not trained.</summary>
    private int FixedLength => model?.FixedLength ?? 0;

    /// <exception cref="RescaleException">The sum holds no update.</exception>
    public SubjectStep Take(TrainingState state, RoundSpec spec, RoundSum sum)
    {
        if (Strategy is null && StrategyMemory.IsIn(state))
        {
            throw UnusableSumException.Refusal(
                "the run's earlier rounds had a strategy, and now it has none. Resume it with that strategy, or start a new run from its "
                    + "last model"
            );
        }

        WeightedMean.RejectOverflow(spec, sum, state.Parameters, layout);
        var contributors = new MetricContributors(rules, spec, sum, state.History);
        if (contributors.Repeat is { } count)
        {
            throw new RescaleException(default) { Contributors = count };
        }

        sum = contributors.Sum;
        var selection = new ModelSelection(rules, model, heldOut);
        if (spec.Purpose == RoundPurpose.Evaluation)
        {
            contributors.RequireOneUnit();
            var metrics = TrainingLanes.Of(spec, sum).Totals();
            var evaluated = selection.AfterEvaluation(state, spec, sum, metrics);
            return new SubjectStep(evaluated, metrics) { Diagnostics = [.. contributors.Diagnostics, .. selection.Diagnostics] };
        }

        if (spec.Details is { IsGradient: true })
        {
            return new LinearFit(model!, selection).Take(state, spec, contributors);
        }

        var limits = WeightedMean.NextLimits(spec, sum, state.Parameters, layout, contributors.Shown);
        ReadOnlyMemory<byte> beside = default;
        var (next, moments, totals) = Strategy is null ? Step(state, spec, sum) : StepOf(Strategy, state, spec, sum, out beside);
        var clip = spec.Details is { IsExact: true }
            ? state.Clip
            : state.Clip.Next(totals.Clipped, sum.Parties, spec.Length, new ClipBounds(spec.Encoding.MinClip, spec.Encoding.MaxClip));
        contributors.RequireOneUnit();
        var (quality, history) = selection.AfterTraining(state, spec, next, totals, contributors);
        var after = new TrainingState(next, state.CommittedRounds + 1, clip, moments, quality)
        {
            Beside = beside,
            ShownFigures = contributors.Shown,
            History = history with { Limits = limits },
        };
        var clipping = ClippingReport.Of(spec, sum, totals, layout);
        if (clipping is not null && ClippingReport.IsHarmless(clipping, spec, sum.Parties, clip.Clip, layout))
        {
            clipping = clipping with { IsHarmless = true };
        }

        Diagnostic[] found = [.. contributors.Diagnostics, .. selection.Diagnostics];
        return new SubjectStep(after, totals)
        {
            Clipping = clipping,
            Notice = selection.EvaluationIn(state, spec, sum.Parties, totals),
            Diagnostics = found,
        };
    }

    public SubjectReport Show(TrainingState state) => new ModelSelection(rules, model, heldOut).Show(state);

    private (Blob Model, Moments? Moments, RoundTotals Totals) Step(TrainingState state, RoundSpec spec, RoundSum sum)
    {
        RoundTotals totals = null!;
        if (spec.Training.Server.Method == ServerMethod.None)
        {
            return (
                ModelStep.Apply(state, layout, parameters => totals = WeightedMean.Add(spec, sum, parameters, FixedLength, layout)),
                null,
                totals
            );
        }

        var delta = Blob.Allocate(spec.Length);
        totals = WeightedMean.Add(spec, sum, delta.Span, FixedLength, layout);
        var (next, moments) = ModelStep.Add(state, layout, spec.Training.Server, delta);
        return (next, moments, totals);
    }

    private (Blob Model, Moments? Moments, RoundTotals Totals) StepOf(
        IStrategy strategy,
        TrainingState state,
        RoundSpec spec,
        RoundSum sum,
        out ReadOnlyMemory<byte> beside
    )
    {
        var mean = Blob.Allocate(spec.Length);
        var totals = WeightedMean.Add(spec, sum, mean.Span, FixedLength, layout);
        RoundSums.Multiply(layout, mean.Span, totals.SampleCount);
        var earlier = StrategyMemory.Read(state);
        var round = new StrategyRound
        {
            Number = state.ProgressUnder(rules).Done + 1,
            Names = sum.Names,
            Asked = spec.Participants,
            Parties = sum.Parties,
            Mean = mean,
            Totals = totals,
            Weights = new Dictionary<NodeId, double>(earlier.Weights),
            WeighsByName = earlier.IsByName,
            Memory = earlier.Own.ToArray(),
        };
        var next = ModelStep.Apply(state, layout, parameters =>
        {
            float[] kept = parameters[..FixedLength].ToArray();
            try
            {
                strategy.Step(round, parameters);
            }
            catch (Exception e) when (e is not (UnusableSumException or OutOfMemoryException))
            {
                throw new UnusableSumException($"the strategy failed: {e.Message}") { Told = StrategyRound.Failed };
            }

            kept.CopyTo(parameters);
            RoundSums.Clear(layout, parameters);
        });
        if (rules.Noise is null)
        {
            StrategyBuffers.Check(layout, state.Parameters, mean.Span, next.Values.Span);
        }

        var memory = earlier.After(round);
        beside = memory.ToBytes();
        return (next, memory.ToMoments(), totals);
    }
}
