using DemoFl.Protocol;
using Google.Protobuf.Collections;

namespace DemoFl.Wire;

/// <summary>Maps round details, named metrics and the training history to and from their messages. Null maps to null.</summary>
internal static class TrainingRecords
{
    /// <summary>The history as a message.</summary>
    public static V1.CommitHistory? ToWire(TrainingHistory? value)
    {
        if (value is null)
        {
            return null;
        }

        var history = new V1.CommitHistory
        {
            Exact = value.IsExact,
            Limits = { value.Limits },
            ModelRound = value.ModelRound.Value,
            Evaluation = value.IsEvaluation,
            Lbfgs = value.IsLbfgs,
            Converged = value.HasConverged,
            Rows = value.Rows,
            MaxRows = value.MaxRows,
            Final = value.IsFinal,
            FinalEvaluations = (uint)value.FinalEvaluations,
            CanValidate = value.CanValidate,
            ValidatesInTraining = value.ValidatesInTraining,
            ValidatesInPart = value.ValidatesInPart,
            Validators = (uint)value.Validators,
        };

        // The measurements, and the best model among them.
        history.Measured = value.Measured is { } measured ? Records.ToWire(measured) : null;
        history.MeasuredRound = value.MeasuredRound.Value;
        history.Best = value.Best is { } best ? Records.ToWire(best) : null;
        history.MinimisesByName = value.MinimisesByName;
        history.BestIndex = (uint)value.BestIndex;
        history.RoundsSinceBest = (uint)value.RoundsSinceBest;
        history.RankedParties = value.RankedParties;
        history.RankedExamples = value.RankedExamples;
        history.TrainingMetrics.AddRange(value.TrainingMetrics);
        history.ClassPersons.AddRange(value.ClassPersons.Select(persons => (uint)persons));
        return history;
    }

    /// <summary>The history in a message.</summary>
    /// <exception cref="WireFormatException">A field is out of bounds.</exception>
    public static TrainingHistory? FromWire(V1.CommitHistory? value)
    {
        if (value is null)
        {
            return null;
        }

        return new TrainingHistory(value.Exact)
        {
            Limits = Limits(value.Limits, "history.limits"),
            ModelRound = Field.Round(value.ModelRound, "history.model_round"),
            IsEvaluation = value.Evaluation,
            IsLbfgs = value.Lbfgs,
            HasConverged = value.Converged,
            Rows = value.Rows,
            MaxRows = value.MaxRows,
            IsFinal = value.Final,
            FinalEvaluations = Field.Int(value.FinalEvaluations, "history.final_evaluations", int.MaxValue),
            CanValidate = value.CanValidate,
            ValidatesInTraining = value.ValidatesInTraining,
            ValidatesInPart = value.ValidatesInPart,
            Validators = Field.Int(value.Validators, "history.validators", WireLimits.MaxParties),
            Measured = value.Measured is { } measured ? Records.FromWire(measured) : null,
            MeasuredRound = Field.Round(value.MeasuredRound, "history.measured_round"),
            Best = value.Best is { } best ? Records.FromWire(best) : null,
            MinimisesByName = value.MinimisesByName,
            BestIndex = Field.Int(value.BestIndex, "history.best_index", int.MaxValue),
            RoundsSinceBest = Field.Int(value.RoundsSinceBest, "history.rounds_since_best", int.MaxValue),
            RankedParties = value.RankedParties,
            RankedExamples = value.RankedExamples,
            ClassPersons = ClassPersons(value.ClassPersons, "history.class_persons"),
            TrainingMetrics = new(Field.List(value.TrainingMetrics, "history.training_metrics", RoundDetails.MaxMetrics, MetricName)),
        };
    }

    internal static V1.SpecDetails? ToWire(RoundDetails? value) =>
        value is null
            ? null
            : new()
            {
                Purpose = (uint)value.Purpose,
                Index = (uint)value.Index,
                Rounds = (uint)value.Rounds,
                Tensors = (uint)value.Tensors,
                Exact = value.IsExact,
                Limits = { value.Limits },
                Gradient = value.IsGradient,
                WideTensors = { value.Wide.Indices.Select(tensor => (uint)tensor) },
                WideValues = (uint)value.Wide.Values,
                Config = value.Config,
                Metrics = { value.Metrics },
                Contributors = ContributorCounts.ToWire(value.Contributors),
                ClassPersons = { value.ClassPersons.Select(persons => (uint)persons) },
            };

    internal static RoundDetails? FromWire(V1.SpecDetails? value)
    {
        if (value is null)
        {
            return null;
        }

        var purpose = (RoundPurpose)Field.Int(value.Purpose, "details.purpose", (int)RoundPurpose.Evaluation);
        int index = Field.Int(value.Index, "details.index", int.MaxValue);
        int rounds = Field.Int(value.Rounds, "details.rounds", int.MaxValue);
        int tensors = Field.Int(value.Tensors, "details.tensors", WireLimits.MaxTensors);
        var details = new RoundDetails(purpose, index, rounds, tensors)
        {
            IsExact = value.Exact,
            Limits = Limits(value.Limits, "details.limits"),
            IsGradient = value.Gradient,
            Wide = WideTensorsIn(value),
            Config = Field.Text(value.Config, "details.config"),
            Metrics = new(Field.List(value.Metrics, "details.metrics", RoundDetails.MaxMetrics, MetricName)),
            Contributors = ContributorCounts.FromWire(value.Contributors),
            ClassPersons = ClassPersons(value.ClassPersons, "details.class_persons"),
        };
        int limits = details is { IsExact: true, Purpose: RoundPurpose.Update } ? details.Tensors : 0;
        return details.Limits.Count == limits
            ? details
            : throw new WireFormatException($"details.limits has {details.Limits.Count} entries, not {limits}.");
    }

    internal static V1.MetricTotal ToWire(MetricSum value) =>
        new()
        {
            Name = value.Name,
            Sum = value.Sum,
            Count = value.Count,
        };

    internal static MetricSum FromWire(V1.MetricTotal value) =>
        new(MetricName(value.Name), Field.Finite(value.Sum, "metric.sum"), Field.Finite(value.Count, "metric.count"));

    private static WideTensors WideTensorsIn(V1.SpecDetails details)
    {
        const string Name = "details.wide_tensors";
        var indices = Field.List(details.WideTensors, Name, WireLimits.MaxTensors, index => Field.Int(index, Name, WireLimits.MaxTensors));
        int values = Field.Int(details.WideValues, "details.wide_values", WideTensors.MaxValues);
        return new WideTensors(new ValueList<int>(indices), values);
    }

    private static string MetricName(string name) =>
        MetricSum.IsValidName(name) ? name : throw new WireFormatException("A metric has an invalid name.");

    private static ValueList<int> Limits(RepeatedField<int> limits, string field) =>
        new(
            Field.List(limits, field, WireLimits.MaxTensors, l =>
                (int)Field.Between(l, field, -RoundDetails.MaxLimit, RoundDetails.MaxLimit)
            )
        );

    private static ValueList<int> ClassPersons(Google.Protobuf.Collections.RepeatedField<uint> counts, string field)
    {
        const int MaxClasses = 1 << 16;
        return new(Field.List(counts, field, MaxClasses, persons => Field.Int(persons, field, int.MaxValue)));
    }
}
