using DemoFl.Analytics.Disclosure;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Training on tabular datasets with a shared schema, in three phases: preprocessing, training, and evaluation on the owners' held-out
/// rows. Every phase uses secure aggregation over the available parties.
/// </summary>
/// <param name="rules">The job's rules, with the run's id.</param>
/// <param name="task">The learning task.</param>
/// <param name="model">The model architecture.</param>
/// <param name="heldOut">The server's own evaluation rows, or null.</param>
/// <param name="isJudgedByOwners">Whether to run the federated evaluation phase.</param>
internal sealed class TableRun(CoordinatorRules rules, TableTask task, Model model, Dataset? heldOut = null, bool isJudgedByOwners = true)
    : IRoundSubject
{
    /// <summary>Task name of the preprocessing round.</summary>
    public const string Preparation = "preparation";

    /// <summary>Task name of the imputation round, which follows preprocessing if medians or modes are needed.</summary>
    public const string Filling = "filling";

    /// <summary>Task name of the evaluation round after training.</summary>
    public const string Evaluation = "evaluation";

    private readonly TableImputation _imputation = new(task);

    /// <summary>A custom strategy; null for federated averaging or the job's server optimiser.</summary>
    public IStrategy? Strategy { get; init; }

    /// <summary>The job's level for the preparation; null for strict.</summary>
    internal ProtectionLevel? Level { get; init; }

    /// <inheritdoc/>
    public string Name => "training";

    private static Diagnostic FewHoldOut => HeldOutContributors.Warning("Hold out rows at more sites, or set test=0 at all of them");

    private static Diagnostic SitesChanged =>
        TrainingCodes.EvaluationWithheld.Of(
            "the evaluation is withheld: sites with held-out rows have left, or the owners have not approved a set of sites that "
                + "differs from an earlier job's. Run the job again with all its sites"
        );

    private static Diagnostic GroupLacksRows =>
        TrainingCodes.EvaluationWithheld.Of(
            "the evaluation is withheld: a site has evaluated no rows, so sums with and without its group could reveal the figures of the "
                + "others in it. Hold out rows at every site, or set on-party-lost to wait"
        );

    private bool ScreensCategories => Level is null or ProtectionLevel.Strict;

    private FederatedAveraging Averaging => new(rules, model, heldOut, model.Layout) { Strategy = Strategy };

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = (TrainingState)state;
        if (current.CommittedRounds < rules.PreparationRounds)
        {
            return current.CommittedRounds == 0 ? AskPreparation(state) : AskImputation(state);
        }

        var history = current.HistoryUnder(rules);
        var clip = current.Clip.Clip;
        var next = TrainingSchedule.After(rules, current.CommittedRounds, current.Hash, clip, current.Judged, history);
        if (next is NextStep.Ask { Question: TrainingQuestion { IfSkipped: { } skipped } question })
        {
            next = new NextStep.Ask(question with { IfSkipped = BeforeEnd(skipped) });
        }
        else
        {
            next = BeforeEnd(next);
        }

        next = WithCensus(MetricContributors.AddTo(next, current, rules), history);
        return Strategy is null ? next : StrategyMemory.Weigh(next, state);

        // The owners' evaluation takes the place of a successful end, once.
        NextStep BeforeEnd(NextStep step)
        {
            bool isEvaluationDue = isJudgedByOwners && !history.IsFinal && !HasFewValidators(history);
            return step is NextStep.End { Succeeded: true } && isEvaluationDue ? AskEvaluation(state, history) : step;
        }
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = (TrainingState)state;
        if (Strategy is not null && current.HistoryUnder(rules) is { IsLbfgs: true } lbfgs)
        {
            // A strategy that was attached to the job in code takes the server's step.
            current = new TrainingState(current.Blob, current.CommittedRounds, current.Clip, current.Moments, current.Judged)
            {
                History = lbfgs with { IsLbfgs = false },
            };
        }

        return order is SubjectOrder request
            ? TakePreparationOrEvaluation(current, request, sum)
            : TakeTraining(current, (RoundSpec)order, sum);
    }

    /// <inheritdoc/>
    public TaskProgress? ProgressOf(SubjectState state) => ((TrainingState)state).ProgressUnder(rules);

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        var current = (TrainingState)state;
        if (current is EvaluatedState { Measures: var sum })
        {
            var metrics = new FederatedMetrics(task.Objective);
            var scale = model.TargetScaleIn(current.Parameters);
            return new SubjectReport { Plot = metrics.Show(sum, scale, task.Target.Levels) };
        }

        return current.CommittedRounds > rules.PreparationRounds ? Averaging.Show(current) : new SubjectReport();
    }

    /// <summary>Every request has the totals, because a party may join late or restart.</summary>
    private static NextStep WithCensus(NextStep next, TrainingHistory history)
    {
        if (next is not NextStep.Ask { Question: TrainingQuestion { Details: { } details } question })
        {
            return next;
        }

        var otherwise = question.IfSkipped is { } skipped ? WithCensus(skipped, history) : null;
        return new NextStep.Ask(question with { Details = details with { ClassPersons = history.ClassPersons }, IfSkipped = otherwise });
    }

    private SubjectStep TakeTraining(TrainingState current, RoundSpec order, RoundSum sum)
    {
        var step = Averaging.Take(current, order, sum);
        if (!isJudgedByOwners || !HasFewValidators(((TrainingState)step.State).HistoryUnder(rules)))
        {
            return step;
        }

        var next = Next(step.State);
        bool endsUnevaluated = next is NextStep.End or NextStep.Ask { Question: TrainingQuestion { IfSkipped: NextStep.End } };
        return endsUnevaluated ? step with { Diagnostics = [.. step.Diagnostics, FewHoldOut] } : step;
    }

    private SubjectStep TakePreparationOrEvaluation(TrainingState current, SubjectOrder order, RoundSum sum)
    {
        long[] words = sum.Integers();
        var preparation = TablePreparation.For(task, order);
        List<Diagnostic> limits = [];
        List<Diagnostic> unresolved = [];
        Diagnostic? withheld;
        TrainingState next;

        // Either count of contributors comes first, because it removes from the words the figures of too few sites.
        if (order.Terms.Subject == Evaluation)
        {
            var history = current.HistoryUnder(rules) with { IsEvaluation = false, Measured = null };
            withheld = CountEvaluators(order, words, sum.Parties, history);
            next = new EvaluatedState(current, words)
            {
                Beside = current.Beside,
                History = history with { IsFinal = true, FinalEvaluations = history.FinalEvaluations + 1 },
            };
        }
        else
        {
            var contributors = new ColumnContributors(preparation, order);
            withheld = contributors.Take(words, sum.Parties, rules.KMin);
            next = Prepared(current, order.Round, WriteInputLayer);
            if (order.Terms.Subject != Filling)
            {
                var counted = next.History! with { ClassPersons = preparation.ClassPersonsIn(words) };
                next = new TrainingState(next.Blob, next.CommittedRounds, next.Clip, next.Moments, judged: null) { History = counted };
            }
        }

        if (withheld is not null)
        {
            limits.Add(withheld);
        }

        bool isFirst = current.CommittedRounds == 0;
        if (isFirst && PoissonLoss.Warning(task, rules.Training.LearningRate) is { } warning)
        {
            unresolved.Add(warning);
        }

        var noTotals = new RoundTotals(0, 0, 0, 0, 0);
        return new SubjectStep(next, noTotals) { Diagnostics = [.. limits, .. unresolved] };

        void WriteInputLayer(Span<float> layer)
        {
            if (order.Terms.Subject == Filling)
            {
                unresolved = _imputation.Apply(words, layer);
            }
            else
            {
                limits = preparation.Apply(words, sum.Parties, layer, out unresolved);
            }
        }
    }

    /// <summary>Whether training has counted some parties with held-out rows, but too few.</summary>
    private bool HasFewValidators(TrainingHistory history)
    {
        bool hasEnough = rules.Fraction < 1 ? history.CanValidate : history.Validators >= rules.KMin;
        return rules.Delivery.HasLeaders && history.Validators > 0 && !hasEnough;
    }

    /// <summary>Removes the metrics that have too few contributors from an evaluation, and says so.</summary>
    private Diagnostic? CountEvaluators(RoundOrder order, long[] sum, int parties, TrainingHistory history)
    {
        long contributors = HeldOutContributors.Take(order, sum, parties, rules.KMin);
        bool hasHeldOutRows = contributors > 0 || history.Validators > 0;
        if (hasHeldOutRows && contributors < Math.Min(rules.KMin, parties))
        {
            return history.Validators >= rules.KMin ? SitesChanged : FewHoldOut;
        }

        if (order.HasGroups && contributors > 0 && contributors < parties)
        {
            return GroupLacksRows;
        }

        return new FederatedMetrics(task.Objective).RemoveRareAuc(sum, contributors, rules.KMin)
            ? TrainingCodes.AucWithheld.Of("the evaluation has no AUC, because fewer than k-min sites hold out rows of several classes")
            : null;
    }

    /// <summary>The state after a change to the model's fixed input layer, which scales and imputes the features.</summary>
    private TrainingState Prepared(TrainingState state, Round round, Action<Span<float>> change)
    {
        var prepared = ModelStep.Apply(state, model.Layout, parameters =>
        {
            change(parameters[..model.FixedLength]);

            // Random weights would linger in directions that only the penalty constrains, such as a constant added to all logits.
            if (state.HistoryUnder(rules).IsLbfgs)
            {
                parameters[model.FixedLength..].Clear();
            }
        });
        return state.Preprocessed(prepared, rules, round);
    }

    /// <summary>Exact sums need every party. After two attempts parties may drop out, and the others answer with noise.</summary>
    private NextStep.Ask AskPreparation(SubjectState state)
    {
        string subject = QueryLevels.SubjectOf(Preparation, Level ?? ProtectionLevel.Strict);
        int length = new TablePreparation(task, ScreensCategories).Length;
        return new(CountingQuestion(subject, state, length) with { TakesAllUntil = new Round(2) });
    }

    private NextStep.Ask AskImputation(SubjectState state)
    {
        var terms = new SubjectTerms(Filling, state.Hash, _imputation.Length);
        return new(new SubjectQuestion(terms));
    }

    /// <summary>The first attempts need every party, so that the set which nodes compare with earlier jobs is that of the sum.</summary>
    private NextStep.Ask AskEvaluation(SubjectState state, TrainingHistory history)
    {
        var metrics = new FederatedMetrics(task.Objective);
        var question = CountingQuestion(Evaluation, state, metrics.Length);
        bool hidesSites = rules.OnPartyLost is not null && history.Validators > 0;
        return new(question with { TakesAllUntil = hidesSites ? history.ModelRound.Next.Next : null, TakesAnyGroups = true });
    }

    /// <summary>A question whose round also counts its contributors, if it has leaders.</summary>
    private SubjectQuestion CountingQuestion(string subject, SubjectState state, int length)
    {
        var terms = new SubjectTerms(subject, state.Hash, length);
        return new(terms with { Contributors = rules.Delivery.HasLeaders ? new() : null });
    }

    /// <summary>The final model with its aggregated evaluation metrics.</summary>
    private sealed class EvaluatedState(TrainingState trained, long[] measures)
        : TrainingState(trained.Blob, trained.CommittedRounds + 1, trained.Clip, trained.Moments, trained.Judged)
    {
        public long[] Measures => measures;
    }
}
