using System.Globalization;
using DemoFl.Coordinator.Migration;

namespace DemoFl.Coordinator.Storage;

/// <summary>
/// The best committed model of a run, in <c>best.safetensors</c>, whose metadata say of which round and how good it is: by
/// <see cref="Judgement.IsBetterThan"/>. One call at a time.
/// </summary>
internal sealed class BestModel
{
    private readonly string _path;
    private readonly RunId _run;
    private Judgement _judged = new(double.NaN, double.NaN);
    private bool _isMinimised;

    /// <summary>None yet.</summary>
    public BestModel(string folder, RunId run)
    {
        _path = System.IO.Path.Combine(folder, RunFiles.Best);
        _run = run;
    }

    /// <summary>The file, or null before the first judged commit.</summary>
    public string? Path => Round is null ? null : _path;

    /// <summary>The round that made it.</summary>
    public Round? Round { get; private set; }

    /// <summary>What an earlier process of this run left.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static BestModel Open(string folder, RunId run)
    {
        var best = new BestModel(folder, run);
        if (File.Exists(best._path))
        {
            best.Read();
        }

        return best;
    }

    /// <summary>What the file of a run that goes on under another id says.</summary>
    public static IReadOnlyDictionary<string, string> OfRun(IReadOnlyDictionary<string, string> metadata, RunId run) =>
        metadata.ToDictionary(m => m.Key, m => m.Key == "run" ? $"{run}" : m.Value);

    /// <summary>Hands what one run left on to the run that goes on from it under another id.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static void Rename(string folder, RunId from, RunId to)
    {
        var best = Open(folder, from);
        if (best.Path is { } path)
        {
            var (layout, values, metadata) = CheckpointFile.Load(path);
            CheckpointFile.Write(path, layout, () => values.Values.Span, OfRun(metadata, to));
        }
    }

    /// <summary>Keeps the model when it is better than all before it. What nobody judged is not kept.</summary>
    public void Consider(Round round, Job job, ModelSnapshot model, Judgement judged)
    {
        if (!_isMinimised && StoredTraining.MinimisesByName(job))
        {
            _judged = _judged with { Score = -_judged.Score };
            _isMinimised = true;
        }

        if (!judged.IsBetterThan(_judged))
        {
            return;
        }

        var metadata = new Dictionary<string, string>(job.Facts)
        {
            ["run"] = $"{_run}", ["round"] = $"{round}", ["accuracy"] = Text(judged.Accuracy), ["loss"] = Text(judged.Loss),
        };
        if (judged.Score is { } score)
        {
            metadata["score"] = Text(score);
        }

        if (_isMinimised)
        {
            metadata["minimised"] = "true";
        }

        if (judged.IsValidation)
        {
            metadata["validation"] = "true";
        }

        CheckpointFile.Write(_path, job.Parameters, () => model.Parameters, metadata);
        Round = round;
        _judged = judged;
    }

    private void Read()
    {
        var metadata = ReadMetadata();

        // Left by another run in this folder: the next judged model takes its place.
        if (metadata.GetValueOrDefault("run") != $"{_run}")
        {
            return;
        }

        if (!ulong.TryParse(metadata.GetValueOrDefault("round"), NumberStyles.None, CultureInfo.InvariantCulture, out ulong round)
            || !TryRead(metadata, "accuracy", out double accuracy) || !TryRead(metadata, "loss", out double loss))
        {
            throw new InvalidDataException($"{_path} lacks its round and evaluation metrics. Move it away to continue without it.");
        }

        _isMinimised = metadata.ContainsKey("minimised");
        Round = new Round(round);
        _judged = new Judgement(loss, StoredTraining.AccuracyOf(accuracy))
        {
            Score = TryRead(metadata, "score", out double score) ? score : null, IsValidation = metadata.ContainsKey("validation"),
        };
    }

    private IReadOnlyDictionary<string, string> ReadMetadata()
    {
        try
        {
            return CheckpointFile.Load(_path).Metadata;
        }
        catch (InvalidDataException e)
        {
            throw new InvalidDataException($"{e.Message} Move it away to continue without it.", e);
        }
    }

    private static bool TryRead(IReadOnlyDictionary<string, string> metadata, string key, out double value) =>
        double.TryParse(metadata.GetValueOrDefault(key), NumberStyles.Float, CultureInfo.InvariantCulture, out value);

    private static string Text(double value) => value.ToString("R", CultureInfo.InvariantCulture);
}
