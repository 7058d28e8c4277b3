using System.Text.Json;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Simulations;

/// <summary>One party's loss and accuracy in one round, which secure aggregation would hide.</summary>
/// <param name="Party">Its name.</param>
/// <param name="Step">The training round that the figures belong to, as in a result's history.</param>
/// <param name="Prefix">Says whether they are of training or of validation data.</param>
/// <param name="Result">The trainer's report.</param>
internal sealed record PartyFigures(string Party, int Step, string Prefix, TrainingResult Result)
{
    /// <summary>In the run's folder: a JSON object on each line.</summary>
    public const string FileName = "parties.jsonl";

    /// <summary>Null for a round that measures columns, and if the trainer has measured nothing.</summary>
    public static PartyFigures? Of(string party, RoundSpec spec, TrainingResult result)
    {
        if (
            spec is not { Training.Stage: TrainingStage.Training, Details.Index: var index }
            || result is { Evaluated: 0, Metrics.Count: 0 }
        )
        {
            return null;
        }

        if (spec.EvaluatesModel)
        {
            return new PartyFigures(party, index, "val_", result);
        }

        // A model that a party measures as it arrives is that of the round before.
        bool isValidation = result.Source == MetricSource.Validation;
        return new PartyFigures(party, isValidation || result.IsAsReceived ? index - 1 : index, isValidation ? "val_" : "train_", result);
    }

    /// <summary>Adds a committed round's figures to the folder's file.</summary>
    public static void Append(string folder, IReadOnlyCollection<PartyFigures> round)
    {
        if (round.Count == 0)
        {
            return;
        }

        var lines = new System.Buffers.ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(lines);
        foreach (var figures in round)
        {
            figures.Write(json);
            json.Flush();
            json.Reset();
            System.Buffers.BuffersExtensions.Write(lines, "\n"u8);
        }

        File.AppendAllBytes(Path.Combine(folder, FileName), lines.WrittenSpan);
    }

    private void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteNumber("round", Step);
        json.WriteString("party", Party);
        WriteMean(json, "loss", Result.LossSum, Result.Evaluated);
        double correct = Result.Correct + Result.AccuracyRemainder;
        if (Result.HasAccuracy || correct > 0)
        {
            WriteMean(json, "accuracy", correct, Result.Evaluated);
        }

        foreach (var metric in Result.Metrics)
        {
            WriteMean(json, metric.Name, metric.Sum, metric.Count);
        }

        json.WriteEndObject();
    }

    private void WriteMean(Utf8JsonWriter json, string name, double sum, double count)
    {
        if (double.IsFinite(sum / count))
        {
            json.WriteNumber(Prefix + name, sum / count);
        }
    }
}
