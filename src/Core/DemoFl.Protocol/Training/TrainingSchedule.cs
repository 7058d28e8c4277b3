namespace DemoFl.Protocol;

/// <summary>Decides the next step of a training run: calibrate, train, evaluate or end.</summary>
internal static class TrainingSchedule
{
    /// <summary>The first limit of a built-in model on standardised features, in the 64-bit ring: steps of n * 2^-43.</summary>
    private const int WideLimit = 20;

    /// <summary>The first limit of column statistics has room for 2^10 examples at the largest supported value.</summary>
    private const int StatisticsCountBits = 10;

    /// <summary>The step after a commit.</summary>
    /// <param name="rules">The job's rules.</param>
    /// <param name="committedRounds">Committed rounds, including preprocessing but not evaluation rounds.</param>
    /// <param name="model">The hash of the current model.</param>
    /// <param name="clip">The clip range, should the next round need one.</param>
    /// <param name="judged">The metrics that are compared with the job's targets, if known.</param>
    /// <param name="history">The history stored with the commit, if any.</param>
    public static NextStep After(
        CoordinatorRules rules,
        int committedRounds,
        Hash256 model,
        double clip,
        Judgement? judged,
        TrainingHistory? history
    )
    {
        history ??= TrainingHistory.Initial(rules, committedRounds);
        rules = rules with { Rounds = history.RoundsUnder(rules) };
        committedRounds -= history.FinalEvaluations;
        var next = TrainingQuestion.After(rules, committedRounds, model, clip, judged);
        if (rules.Options is not { } options)
        {
            return next;
        }

        int trained = Math.Max(0, committedRounds - rules.StatisticsRounds);
        var details = new RoundDetails(RoundPurpose.Update, trained + 1, rules.Rounds, rules.Delivery.HasLeaders ? options.Tensors : 0)
        {
            IsExact = history.IsExact,
            IsGradient = history.IsLbfgs,
            Wide = options.Wide,
            Config = options.Config,
            Metrics = options.Metrics,
        };
        if (history.IsLbfgs && (history.HasConverged || trained >= rules.Rounds))
        {
            string fit;
            if (!history.HasConverged)
            {
                fit = "has not converged: resume with more rounds";
            }
            else if (history.Rows < history.MaxRows)
            {
                fit = $"converged on only {history.Rows} of {history.MaxRows} training rows";
            }
            else
            {
                fit = "converged";
            }

            next = new NextStep.End(true, $"{CoordinatorRules.Committed(trained)}, the fit {fit}");
        }
        else if (next is NextStep.Ask { Question: TrainingQuestion question })
        {
            next =
                options.Patience > 0 && history.RoundsSinceBest >= options.Patience
                    ? new NextStep.End(
                        true,
                        $"{CoordinatorRules.Committed(trained)}, stopped early: no improvement in {history.RoundsSinceBest} rounds"
                    )
                    : new NextStep.Ask(WithLimits(question, details, history.Limits, rules));
        }

        if (!IsEvaluationDue(rules, options, history, trained, isFinal: next is NextStep.End))
        {
            return next;
        }

        return new NextStep.Ask(
            new TrainingQuestion(model, clip, TrainingStage.Training)
            {
                Details = details with { Purpose = RoundPurpose.Evaluation, Index = trained, Tensors = 0 },
                LacksValidators = !history.CanValidate,
                IfSkipped = next is NextStep.End end
                    ? end with
                    {
                        Reason = $"{end.Reason}; the parties did not evaluate the final model",
                    }
                    : next,
            }
        );
    }

    /// <summary>Whether models before the final one get evaluation rounds, unless the training rounds validate them.</summary>
    public static bool EvaluatesBetweenRounds(CoordinatorRules rules)
    {
        if (rules.Options is not { } options)
        {
            return false;
        }

        bool decidesByFigures = options.ComparesModels || rules.Target is not null;
        return options.EvaluateEvery > 0 || (options.PartiesEvaluate && decidesByFigures);
    }

    /// <summary>Whether the parties' figures in this commit are of training, while only evaluation rounds count for the target.</summary>
    public static bool AwaitsEvaluation(CoordinatorRules rules, TrainingHistory? history) =>
        history is { CanValidate: true, IsEvaluation: false, IsFinal: false } && EvaluatesBetweenRounds(rules);

    private static TrainingQuestion WithLimits(
        TrainingQuestion question,
        RoundDetails details,
        ValueList<int> known,
        CoordinatorRules rules
    )
    {
        if (!details.IsExact || details.Tensors == 0)
        {
            return question with { Details = details };
        }

        if (question.Stage != TrainingStage.Training)
        {
            return Wide(Math.ILogB(StatisticsEncoding.Of(rules.Encoding, question.Stage).Clip) + StatisticsCountBits);
        }

        // After preprocessing, a calibration could not be round 0 and would shift the numbers of all checkpoints.
        if (known.Count == details.Tensors)
        {
            return question with { Details = details with { Limits = known } };
        }

        if (rules.StatisticsRounds > 0)
        {
            return Wide(WideLimit);
        }

        return question with
        {
            Details = details with { Purpose = RoundPurpose.Calibration },
        };

        TrainingQuestion Wide(int limit) =>
            question with
            {
                Details = details with { Limits = new(Enumerable.Repeat(limit, details.Tensors)) },
                IsWide = true,
            };
    }

    private static bool IsEvaluationDue(CoordinatorRules rules, TrainingOptions options, TrainingHistory history, int trained, bool isFinal)
    {
        if (trained == 0 || history.IsEvaluation || history.IsFinal)
        {
            return false;
        }

        // The next training round validates this model. Two measurements would differ by a party that misses one of them.
        if (!isFinal && history is { ValidatesInTraining: true, ValidatesInPart: false })
        {
            return false;
        }

        if (options.EvaluateEvery > 0)
        {
            return isFinal || trained % options.EvaluateEvery == 0;
        }

        return options.PartiesEvaluate && history.CanValidate && (isFinal || EvaluatesBetweenRounds(rules));
    }
}
