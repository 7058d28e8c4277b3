using System.Text.Json;
using DemoFl.Coordinator.Rounds;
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

    /// <summary>Removes the figures of a round that a crash has kept from being committed.</summary>
    /// <param name="commit">The run's last commit, or null.</param>
    /// <param name="folder">The run's folder.</param>
    public static void ForgetAfter(V1.RoundCommittedRecord? commit, string folder)
    {
        long? committed = commit is null ? 0 : RoundFacts.In(commit)?.FiguresBytes;
        if (committed is { } length && LengthIn(folder) > length)
        {
            using var file = File.OpenWrite(Path.Combine(folder, FileName));
            file.SetLength(length);
        }
    }

    /// <summary>Adds a round's figures to the folder's file ahead of its commit, and returns the file's length.</summary>
    public static long Append(string folder, IReadOnlyCollection<PartyFigures> round)
    {
        if (round.Count == 0)
        {
            return LengthIn(folder);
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
        return LengthIn(folder);
    }

    private static long LengthIn(string folder) => new FileInfo(Path.Combine(folder, FileName)) is { Exists: true } file ? file.Length : 0;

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
