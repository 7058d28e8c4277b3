using System.Buffers.Binary;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>Attributes metrics to the model that they measure, for the best model and early stopping.</summary>
/// <param name="rules">The job's rules.</param>
/// <param name="model">The model architecture; null if only the trainers know it.</param>
/// <param name="heldOut">The server's evaluation dataset, or null.</param>
internal sealed class ModelSelection(CoordinatorRules rules, Model? model, Dataset? heldOut)
{
    /// <summary>The findings of the calls so far.</summary>
    public List<Diagnostic> Diagnostics { get; } = [];

    private bool ServerRanks => heldOut is not null && rules.Options is not { RanksByNamedMetric: true };

    private bool EvaluatesBetweenRounds => TrainingSchedule.EvaluatesBetweenRounds(rules);

    /// <summary>The metrics to compare with the job's targets, and the history, after a training round.</summary>
    public (Judgement? Metrics, TrainingHistory History) AfterTraining(
        TrainingState before,
        RoundSpec spec,
        Blob trained,
        RoundTotals totals,
        MetricContributors contributors
    )
    {
        var earlier = before.HistoryUnder(rules);
        var history = WithValidation(earlier, spec, totals, contributors) with
        {
            ModelRound = spec.Round,
            IsEvaluation = false,
            IsFinal = false,
            IsLbfgs = spec.Details is { IsGradient: true },
            Measured = null,
            TrainingMetrics = RevealedSoFar(earlier, totals),
        };
        int index = before.ProgressUnder(rules).Done + 1;
        if (TrainingLanes.Of(spec, contributors.Sum).MixesFigures)
        {
            Diagnostics.Add(RankingFindings.OfMixedFigures(isOnlyFigure: !history.CanValidate && !ServerRanks && rules.Fraction == 1));
        }

        Judgement? metrics = null;
        if (heldOut is null)
        {
            metrics = TrainingSchedule.AwaitsEvaluation(rules, history) ? null : Judgement.OfParties(totals);
        }
        else if (rules.StopsEarly)
        {
            metrics = Evaluate(trained);
        }

        if (ServerRanks)
        {
            return (metrics, metrics is { } quality ? history.Observe(Scored(quality), index) : history);
        }

        // No party has seen the new model yet. Only metrics that were gathered while training towards it stand in for it.
        bool isOfReceived =
            totals.IsAsReceived || totals.Source == MetricSource.Validation || (totals.Source == MetricSource.Unspecified && model is null);
        var received = before.History?.ModelRound ?? new Round(before.CommittedRounds == 0 ? 0 : spec.Round.Value - 1);
        var measured = Scored(Judgement.OfParties(totals), totals.Metrics);
        history = history with { Measured = measured, MeasuredRound = isOfReceived ? received : spec.Round };
        if (IsSample(spec, history))
        {
            // A sample's figures do not count towards patience, and choose the best model only until all parties have evaluated one.
            if (!TrainingSchedule.AwaitsEvaluation(rules, history))
            {
                Diagnostics.AddRange(RankingFindings.OfSample(rules, spec, history, heldOut is null ? metrics : null));
            }

            return (metrics, history with { Measured = measured with { IsValidation = false } });
        }

        // Only training may report a named metric. Its figures count once they cannot use up the patience before the first evaluation.
        bool mayStandIn = rules.Options is { RanksByNamedMetric: true } options && index >= options.EvaluateEvery;
        bool awaitsValidation = history is { CanValidate: true, ValidatesInTraining: false } && !mayStandIn;
        int ranked = isOfReceived ? index - 1 : index;
        return (metrics, awaitsValidation ? history : Ranked(history, measured, ranked, spec, contributors.Sum, totals));
    }

    /// <summary>The state after an evaluation round: the same model, with the parties' validation metrics.</summary>
    public TrainingState AfterEvaluation(TrainingState state, RoundSpec spec, RoundSum sum, RoundTotals totals)
    {
        var history = state.HistoryUnder(rules) with { IsEvaluation = true, Measured = null };
        var measured = Scored(Judgement.OfParties(totals), totals.Metrics);
        if (!ServerRanks)
        {
            history = Ranked(history, measured, spec.Details!.Index, spec, sum, totals);
            history = history with { Measured = measured, MeasuredRound = history.ModelRound };
        }

        // A run that has reached its target stays finished.
        bool keepsMetrics = heldOut is not null || (state.Judged is { } metrics && rules.Target?.ReachedBy(metrics) is not null);
        return new TrainingState(state.Blob, state.CommittedRounds, state.Clip, state.Moments, keepsMetrics ? state.Judged : measured)
        {
            Beside = state.Beside,
            Search = state.Search,
            ShownFigures = state.ShownFigures,
            History = history,
        };
    }

    /// <summary>The scheduled evaluation of the received model that a training round has replaced, or null.</summary>
    public CoordinatorEvent.Evaluated? EvaluationIn(TrainingState before, RoundSpec spec, int parties, RoundTotals totals)
    {
        int trained = before.ProgressUnder(rules).Done;
        bool isScheduled = rules.Options is { EvaluateEvery: > 0 and var every } && trained > 0 && trained % every == 0;
        bool wasSkipped = before.History is { IsEvaluation: false, ValidatesInTraining: true, ValidatesInPart: false };
        return isScheduled && wasSkipped && totals.Source == MetricSource.Validation
            ? new CoordinatorEvent.Evaluated(spec.Round, trained, parties, totals) { IsInTraining = true }
            : null;
    }

    /// <summary>The metrics of a committed model.</summary>
    public SubjectReport Show(TrainingState state)
    {
        var report = heldOut is null ? new SubjectReport() : new SubjectReport { HeldOut = state.Judged ?? Evaluate(state.Blob) };
        var ofParties =
            state.History is { IsEvaluation: false } history && history.MeasuredRound == history.ModelRound ? history.Measured : null;
        return report with { Quality = ServerRanks && state.History is not { IsLbfgs: true } ? Scored(report.HeldOut) : ofParties };
    }

    /// <summary>Independent of the parties' order.</summary>
    private static ulong DigestOf(IEnumerable<NodeId>? parties) =>
        parties?.Aggregate(0UL, (digest, party) => digest ^ BinaryPrimitives.ReadUInt64LittleEndian(party.Value.ToArray())) ?? 0;

    private static ValueList<string> RevealedSoFar(TrainingHistory earlier, RoundTotals totals)
    {
        var revealed = totals.Metrics.Where(metric => metric.Count > 0 || earlier.TrainingMetrics.Contains(metric.Name));
        return new(revealed.Select(metric => metric.Name));
    }

    /// <summary>A fraction can round up to all parties. That matters only if there are no evaluation rounds to rely on.</summary>
    private bool IsSample(RoundSpec spec, TrainingHistory history) =>
        rules.Fraction < 1 && (spec.Participants.Length < rules.MinimumNodes || history.CanValidate);

    /// <summary>Ranks a model for early stopping, which starts afresh if other parties have measured it than the one before.</summary>
    private TrainingHistory Ranked(TrainingHistory history, Judgement measured, int index, RoundSpec spec, RoundSum sum, RoundTotals totals)
    {
        bool isKnown = measured.IsBetterThan(null);
        if (!isKnown || (history.Best is { IsValidation: true } && !measured.IsValidation))
        {
            return history;
        }

        // A party without examples may be in one sum and not in the next, and a stream may give another number of them each time.
        ulong parties = DigestOf(sum.PartyIds);
        bool areOthers = history.RankedParties != 0 && history.RankedParties != parties && history.RankedExamples != totals.Evaluated;
        if (areOthers && history.Best?.IsValidation == measured.IsValidation)
        {
            Diagnostics.Add(RankingFindings.OfOtherParties(rules, spec));
            history = history with { Best = null };
        }

        return history.Observe(measured, index) with
        {
            RankedParties = parties,
            RankedExamples = totals.Evaluated,
        };
    }

    /// <summary>Notes how many parties of a training round can validate, and whether they have done so.</summary>
    private TrainingHistory WithValidation(TrainingHistory history, RoundSpec spec, RoundTotals totals, MetricContributors contributors)
    {
        var lanes = TrainingLanes.Of(spec, contributors.Sum);
        int parties = contributors.Sum.Parties;
        long claimed = contributors.Sum.Answers is [AggregatedStep step] ? step.UnheardValidators : lanes.PartiesWithValidationData;
        int validators = (int)Math.Min(claimed, parties);
        if (validators > 0)
        {
            history = history with { CanValidate = history.CanValidate || validators >= rules.KMin, Validators = validators };
        }

        if (contributors.HidesLoss)
        {
            return history;
        }

        bool allValidate = totals.Source == MetricSource.Validation;
        bool needsMore = rules.Fraction < 1 || rules.Target is not null || totals.Metrics.Any(IsAwaited);
        return history with
        {
            ValidatesInTraining = allValidate,
            ValidatesInPart = allValidate ? needsMore && EvaluatesBetweenRounds : lanes.HasValidation,
        };
    }

    /// <summary>Whether a training round lacks a metric that an evaluation round may have, and that the job needs of each model.</summary>
    private bool IsAwaited(MetricSum metric) =>
        metric.Count == 0 && rules.Options is { } options && (options.EvaluateEvery > 0 || options.BestBy == metric.Name);

    private Judgement Scored(Judgement quality, ValueList<MetricSum> metrics = default) =>
        rules.Options?.Scored(quality, metrics) ?? quality;

    private Judgement Evaluate(Blob parameters)
    {
        if (model is null || heldOut is null)
        {
            return new Judgement(double.NaN, double.NaN);
        }

        var result = Evaluator.Evaluate(model, parameters.Values.Span, heldOut, CancellationToken.None, Environment.ProcessorCount);
        return new Judgement(result.Loss, model.Objective.IsRegression ? double.NaN : result.Accuracy);
    }
}
