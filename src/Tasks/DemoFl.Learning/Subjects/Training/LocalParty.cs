using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Party side of training with the built-in models: computes column statistics and trains on the local examples. Not thread-safe.
/// </summary>
internal sealed class LocalParty
{
    private readonly string _name;
    private readonly Model _model;
    private readonly Dataset _examples;
    private readonly LocalTrainer _trainer;

    private LocalParty(string name, Model model, Dataset examples, LocalTrainer trainer)
    {
        _name = name;
        _model = model;
        _examples = examples;
        _trainer = trainer;
    }

    /// <summary>Creates the party for a job, or returns the reason why the dataset does not fit it.</summary>
    /// <param name="model">The job's model specification.</param>
    /// <param name="input">The job's input shape.</param>
    /// <param name="classes">The job's number of classes.</param>
    /// <param name="dimension">The job's parameter count d.</param>
    /// <param name="data">The party's dataset.</param>
    /// <param name="table">The job's tabular task, if any.</param>
    public static (LocalParty? Party, string? Objection) For(
        string model,
        InputShape input,
        int classes,
        int dimension,
        Dataset data,
        TableTask? table = null
    )
    {
        if (model == TrainingPlan.ExternalModel)
        {
            return (null, "the federation trains an external model, which needs the owner's trainer; start this node with --trainer");
        }

        if (Models.IsStandardized(model) && data.Unscaled is null)
        {
            return (
                null,
                "the federation standardises columns by itself, and this node's are scaled already; leave scale=standard out of --data"
            );
        }

        if (input != data.Input || classes < data.Classes)
        {
            return (
                null,
                $"the federation trains on {input} inputs in {classes} classes; this node's data are {data.Input} in {data.Classes}; prepare them alike, or name others by --data"
            );
        }

        try
        {
            var built = table?.Build(model) ?? Models.Parse(model, input, classes);
            var examples = Models.IsStandardized(model) ? data.Unscaled! : data;

            // In a tabular task all owners share the class indices, and an owner may hold only one class.
            var party = new LocalParty(
                model,
                built,
                examples,
                new LocalTrainer(built, examples, table is null ? built.Loss : RestrictedSoftmaxLoss.For(built, examples))
            );
            int own = party._model.Layout.Length;
            return own == dimension
                ? (party, null)
                : (null, $"the model '{model}' has {own} parameters here and {dimension} at the server; run one version on both");
        }
        catch (Exception e) when (e is FormatException or ArgumentException)
        {
            return (null, e.Message);
        }
    }

    /// <summary>Creates the party side of differentially private training.</summary>
    public PrivateParty Private() => new(_model, _examples);

    /// <summary>Runs the round's stage, updating the parameters in place.</summary>
    /// <param name="parameters">W_t on entry, W_i on return.</param>
    /// <param name="round">The round request.</param>
    /// <param name="name">The party's name, which seeds its shuffles.</param>
    /// <param name="processors">Additional processor slots that training may borrow.</param>
    /// <param name="cancellation">Aborts training.</param>
    /// <exception cref="InvalidOperationException">The round trains another model.</exception>
    public TrainingResult Answer(
        Span<float> parameters,
        RoundSpec round,
        string name,
        SemaphoreSlim processors,
        CancellationToken cancellation
    )
    {
        var plan = round.Training;
        if (_name != plan.Model)
        {
            throw new InvalidOperationException($"The round trains '{plan.Model}', the job '{_name}'.");
        }

        switch (plan.Stage)
        {
            case TrainingStage.Means:
                ColumnStatistics.MeasureMeans(_model, _examples, parameters);
                return new TrainingResult(_examples.Count, 0, 0, 0);
            case TrainingStage.Variances:
                ColumnStatistics.MeasureVariances(_model, _examples, parameters);
                return new TrainingResult(_examples.Count, 0, 0, 0);
            default:
                var settings = new TrainingSettings(
                    plan.Epochs,
                    plan.BatchSize,
                    (float)plan.LearningRate,
                    (float)plan.Momentum,
                    (float)plan.WeightDecay,
                    (float)plan.Proximal
                );

                // The pooled gradient needs the model's full loss, also from a party that lacks some classes.
                var result = round.Details is { IsGradient: true }
                    ? new LocalTrainer(_model, _examples).SubtractGradient(parameters, cancellation)
                    : _trainer.Train(parameters, settings, PartySeed.Of(round, name), cancellation, processors: processors);
                return result with { HasAccuracy = !_model.Objective.IsRegression, Source = MetricSource.Training };
        }
    }

    /// <summary>Evaluates a model on validation examples, which are prepared like the training examples.</summary>
    /// <exception cref="ArgumentException">There are no examples, or they do not fit the model.</exception>
    public TrainingResult Evaluate(ReadOnlySpan<float> parameters, Dataset validation, CancellationToken cancellation)
    {
        var examples = Models.IsStandardized(_name) ? validation.Unscaled ?? validation : validation;
        var (loss, accuracy, count) = Evaluator.Evaluate(_model, parameters, examples, cancellation);
        return new TrainingResult(0, loss * count, (long)Math.Round(accuracy * count), count)
        {
            HasAccuracy = !_model.Objective.IsRegression,
            Source = MetricSource.Validation,
        };
    }
}
