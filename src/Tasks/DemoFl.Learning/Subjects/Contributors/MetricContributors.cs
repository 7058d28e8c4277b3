using DemoFl.Protocol;
using DemoFl.Sharing;

namespace DemoFl.Learning;

/// <summary>Coordinator side of the <see cref="ContributorCount"/> for the trainers' loss, accuracy and named metrics.</summary>
internal sealed class MetricContributors
{
    private readonly List<Diagnostic> _diagnostics = [];
    private readonly List<int> _shown = [];
    private readonly string? _refusal;

    /// <summary>Reads the marks of a round in which no party has overflowed.</summary>
    public MetricContributors(CoordinatorRules rules, RoundSpec spec, RoundSum sum, TrainingHistory? history = null)
    {
        Sum = sum;
        if (spec.Details?.Contributors is not { } asked || sum.Lanes is null)
        {
            return;
        }

        Sum = sum with { Lanes = new RingVector(RingWidth.Bits64, sum.Lanes.Length) };
        Sum.Lanes.Add(sum.Lanes);
        var lanes = TrainingLanes.Of(spec, Sum);
        var ofTraining = history?.TrainingMetrics ?? default;
        bool isEvaluation = spec.Purpose == RoundPurpose.Evaluation;

        // A trainer with validation data may measure its metrics only in evaluation rounds.
        bool areMetricsDue = isEvaluation || lanes.PartiesWithValidationData < rules.KMin;
        for (int figure = 0; figure < lanes.Figures; figure++)
        {
            long lacking = lanes.PartiesLacking(figure);
            long contributors = lanes.CountedParties - lacking;

            bool needsAll = spec.HasGroups && lacking > 0;
            bool hasEnough = contributors >= rules.KMin && !needsAll;
            bool isHidden = lacking > 0 && !(hasEnough && asked.Shows(figure, spec));

            // One sample says nothing about the next, and exactly k parties can spare none.
            if (hasEnough && sum.Parties > rules.KMin && (rules.Fraction == 1 || isEvaluation))
            {
                _shown.Add(figure);
                Repeat = isHidden && isEvaluation ? asked with { Shown = new(asked.Shown.Union(_shown)) } : Repeat;
            }

            bool isReported = isHidden && contributors > 0;
            bool isNamed = figure >= TrainingLanes.FirstMetricFigure && !asked.Withheld.Contains(figure);

            // An untrained model can leave a party without a correct answer, or a metric without a case.
            bool isCertain = figure == TrainingLanes.LossFigure || isEvaluation || spec.Details.Index >= spec.Details.Rounds;
            bool isKnownFromTraining = isEvaluation && ofTraining.Contains(NameOf(figure, spec));
            if (isReported && needsAll)
            {
                _diagnostics.Add(ExplainInGroups(NameOf(figure, spec), isCertain));
            }
            else if (isReported)
            {
                _diagnostics.Add(Explain(NameOf(figure, spec), isTooFew: !hasEnough && isCertain));
            }
            else if (isNamed && lacking == sum.Parties && areMetricsDue && !isKnownFromTraining)
            {
                _diagnostics.Add(ExplainAbsent(NameOf(figure, spec), isCertain));
            }
            else if (isNamed && !isHidden && lacking > lanes.PartiesLacking(TrainingLanes.LossFigure))
            {
                _diagnostics.Add(ExplainPartial(NameOf(figure, spec)));
            }

            if (figure == TrainingLanes.LossFigure)
            {
                HidesLoss = isReported || asked.Withheld.Contains(figure);
            }

            if (isHidden || asked.Withheld.Contains(figure) || (HidesLoss && figure == TrainingLanes.AccuracyFigure))
            {
                lanes.Erase(figure);
            }
        }

        var remarks = lanes.Remarks;
        _diagnostics.AddRange(remarks.Diagnostics(rules, spec, sum.Parties));
        lanes.EraseMarks();
        if (remarks.MixesUnits)
        {
            _refusal = remarks.RefusalOfUnits(rules, Judgement.OfParties(lanes.Totals()).Accuracy);
            lanes.Erase(TrainingLanes.AccuracyFigure);
        }

        if (asked.Withheld.Count > 0)
        {
            _diagnostics.Add(
                TrainingCodes.MeasuredOnce.Of("a training round after an evaluation round reports no metrics, so that no model has two")
            );
        }
    }

    /// <summary>The round's sum without the marks and the hidden figures.</summary>
    public RoundSum Sum { get; }

    /// <summary>Whether a loss was measured and is hidden, and with it the kind of data on which it was measured.</summary>
    public bool HidesLoss { get; }

    /// <summary>The next round's <see cref="ContributorCount.Shown"/>.</summary>
    public ValueList<int> Shown => new(_shown);

    /// <summary>The count with which to repeat an evaluation that has hidden a figure of enough contributors; or null.</summary>
    public ContributorCount? Repeat { get; }

    public IReadOnlyList<Diagnostic> Diagnostics => _diagnostics;

    /// <summary>Adds the count to a question of training or evaluation.</summary>
    public static NextStep AddTo(NextStep next, TrainingState state, CoordinatorRules rules)
    {
        if (
            rules.Options is not { CountsContributors: true }
            || next is not NextStep.Ask { Question: TrainingQuestion { Stage: TrainingStage.Training, Details: { } details } question }
        )
        {
            return next;
        }

        // An evaluation round has just measured the model that this round would validate.
        bool isMeasured = state.History is { IsEvaluation: true, ValidatesInPart: true };
        var all = Enumerable.Range(0, TrainingLanes.FirstMetricFigure + details.Metrics.Count);

        // Parties that report a named metric in training may lack it in an evaluation, which therefore counts them anew.
        bool isEvaluation = details.Purpose == RoundPurpose.Evaluation;
        var shown = state.ShownFigures.Where(figure => !isEvaluation || figure < TrainingLanes.FirstMetricFigure);
        var count = new ContributorCount { Shown = new(shown), Withheld = isMeasured ? new(all) : default };
        return new NextStep.Ask(
            question with
            {
                Details = details with { Contributors = count },
                IfSkipped = question.IfSkipped is { } skipped ? AddTo(skipped, state, rules) : null,
            }
        );
    }

    /// <summary>Ends a job that cannot compare its accuracies.</summary>
    /// <exception cref="UnusableSumException">The job decides by an accuracy that its parties report in different units.</exception>
    public void RequireOneUnit()
    {
        if (_refusal is not null)
        {
            throw UnusableSumException.Refusal(_refusal);
        }
    }

    private static string NameOf(int figure, RoundSpec spec) =>
        figure switch
        {
            TrainingLanes.LossFigure => "loss",
            TrainingLanes.AccuracyFigure => "accuracy",
            _ => spec.Details!.Metrics[figure - TrainingLanes.FirstMetricFigure],
        };

    private static Diagnostic ExplainAbsent(string name, bool isCertain)
    {
        var code = isCertain ? TrainingCodes.MetricWithheld : TrainingCodes.MetricUncounted;
        return code.Of(name, $"a round has no '{name}', because no party reports it with a count above 0. Ask the owners for the cause");
    }

    private static Diagnostic ExplainInGroups(string name, bool isCertain) =>
        (isCertain ? TrainingCodes.MetricWithheld : TrainingCodes.MetricUncounted).Of(
            name,
            $"a round has no '{name}', because a party lacks it: sums with and without its group could reveal the figures of the "
                + "others in it. Let every trainer report it with a count above 0, or set on-party-lost to wait"
        );

    /// <summary>Only a note, because a party without any case of a metric leaves the pooled figure right.</summary>
    private static Diagnostic ExplainPartial(string name)
    {
        string text = $"in a round, '{name}' describes only some parties. The others have no case of it, or their trainers withhold it";
        return EvaluationCodes.EvaluationPartial.Of(name, text) with { Severity = DiagnosticSeverity.Note };
    }

    private static Diagnostic Explain(string name, bool isTooFew) =>
        isTooFew
            ? TrainingCodes.MetricWithheld.Of(
                name,
                $"fewer than k-min parties contribute to the metric '{name}', so it is withheld: its total would reveal their own figures. "
                    + "Let every trainer report it with a count above 0, or none"
            )
            : TrainingCodes.MetricUncounted.Of(
                name,
                $"a round has no '{name}', because a party lacks it and no earlier round had counted k-min others"
            );
}
