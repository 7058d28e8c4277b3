using System.Collections.Immutable;
using System.Text.Json;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Public state of a tree run: everything sent to parties. Stored as an append-only log, so readers parse only new records. Immutable.
/// </summary>
internal sealed record TreeProgress
{
    private TreeProgress(TableTask task, TreeSettings settings)
    {
        Task = task;
        Settings = settings;
        Features = new TreeInputs(task.Schema).Features;
    }

    public TableTask Task { get; }

    public TreeSettings Settings { get; }

    public ImmutableArray<TreeFeature> Features { get; }

    public TreeStage Stage { get; private init; }

    /// <summary>Participants of the first round. Only they may answer later rounds.</summary>
    public ImmutableArray<NodeId> Parties { get; private init; } = [];

    /// <summary>The result of the <see cref="TargetCensus"/>; empty if the run has had none.</summary>
    public ValueList<int> ClassPersons { get; private init; }

    /// <summary>Fine histogram grid per feature; null for a categorical one, and once its bin edges are final.</summary>
    public ImmutableArray<ICellGrid?> Grids { get; private init; } = [];

    /// <summary>Fixed-point scales of gradients and Hessians.</summary>
    public GradientUnits? Units { get; private init; }

    /// <summary>A power of two that bounds the target's magnitude.</summary>
    public double TargetUnit { get; private init; } = 1;

    /// <summary>Ascending bin edges per feature; empty for a categorical one.</summary>
    public ImmutableArray<float[]> Cuts { get; private init; } = [];

    /// <summary>Per feature, the value that is subtracted before rounding to float32; empty or zeros for none.</summary>
    public ImmutableArray<double> Origins { get; init; } = [];

    /// <summary>Base score.</summary>
    public float Base { get; private init; }

    /// <summary>Finished trees, by boosting round, then output.</summary>
    public ImmutableList<ImmutableArray<TreeNode>> Grown { get; private init; } = [];

    /// <summary>Trees of the current boosting round.</summary>
    public ImmutableArray<GrowingTree> Growing { get; private init; } = [];

    /// <summary>Validation metrics per boosting round.</summary>
    public ImmutableList<TreeQuality> Qualities { get; init; } = [];

    /// <summary>The latest state of the AUC's rounds; null before them.</summary>
    public ScoreRanking? Ranking { get; private init; }

    /// <summary>Current boosting round, zero-based.</summary>
    public int Round => Grown.Count / Outputs;

    public int Outputs => TreeLoss.OutputsOf(Task.Objective);

    /// <summary>The round with the lowest validation loss; the latest without held-out rows.</summary>
    public int BestRound => HasLosses ? Qualities.MinBy(quality => quality.Loss)!.Rounds : Round;

    /// <summary>The boosting rounds of the model if the run ends now.</summary>
    public int ModelRounds => Settings.Patience > 0 ? BestRound : Round;

    /// <summary>Whether a new tree is due and the current model has not been evaluated.</summary>
    public bool LacksQuality => Settings.HeldOut > 0 && Round > 0 && Growing[0].Depth == 0 && !IsEvaluated;

    /// <summary>Early stopping: whether validation loss has not improved for Patience rounds.</summary>
    public bool IsStuck => Settings.Patience > 0 && Qualities.LastOrDefault() is { } last && last.Rounds - BestRound >= Settings.Patience;

    private bool HasLosses => Qualities.Count > 0 && !double.IsNaN(Qualities[0].Loss);

    private bool IsEvaluated => Qualities.LastOrDefault()?.Rounds == Round;

    /// <summary>Number of bins of a feature, including the final bin for missing values.</summary>
    public int BinsOf(int feature) => (Features[feature].HasLevels ? Features[feature].Levels : Cuts[feature].Length + 1) + 1;

    /// <summary>Creates a state from given bin edges, skipping the binning rounds.</summary>
    public static TreeProgress Cut(TableTask task, TreeSettings settings, GradientUnits units, float[][] edges, float start) =>
        new(task, settings)
        {
            Units = units,
            Cuts = [.. edges],
            Base = start,
            Stage = TreeStage.Level,
            Growing = GrowingTree.Seeds(TreeLoss.OutputsOf(task.Objective)),
        };

    /// <summary>The state after one more level.</summary>
    public TreeProgress With(ImmutableArray<GrowingTree> grown) => After(grown);

    /// <summary>Encodes the log's header.</summary>
    public static byte[] Begin(TableTask task, TreeSettings settings)
    {
        using var log = new TreeLogWriter();
        log.Begin(JsonSerializer.Serialize(settings, TreeSettingsJson.Default.TreeSettings), task.Text);
        return log.ToArray();
    }

    /// <summary>Reads a log from its beginning.</summary>
    /// <exception cref="InvalidDataException">The log is malformed.</exception>
    public static TreeProgress Read(ReadOnlyMemory<byte> content) =>
        TreeLogReader.Guard(() =>
        {
            using var log = new TreeLogReader(content);
            var (settings, task) = log.Begin();
            return new TreeProgress(
                TableTask.Parse(task),
                JsonSerializer.Deserialize(settings, TreeSettingsJson.Default.TreeSettings)!.Validated()
            ).And(log);
        });

    /// <summary>Applies newly appended records.</summary>
    /// <exception cref="InvalidDataException">The records do not continue this log.</exception>
    public TreeProgress And(ReadOnlyMemory<byte> more) =>
        TreeLogReader.Guard(() =>
        {
            using var log = new TreeLogReader(more);
            return And(log);
        });

    /// <summary>The model so far, with open nodes as leaves.</summary>
    public BoostedTrees ToModel(int? rounds = null)
    {
        var trees = Growing.All(g => g.Nodes.Length == 1) ? Grown : Grown.AddRange(Growing.Select(g => g.Nodes));
        return new BoostedTrees(Task, Base, [.. trees.Take((rounds ?? int.MaxValue / Outputs) * Outputs)]).WithOrigins(Origins);
    }

    private TreeProgress And(TreeLogReader log)
    {
        var progress = this;
        while (log.Next() is { } record)
        {
            progress = record switch
            {
                TreeLogRecord.Spread => progress.After(log.Spread(Features)),
                TreeLogRecord.Census => progress with { ClassPersons = log.Census(TargetCensus.LengthOf(Task.Objective)) },
                TreeLogRecord.Bins when progress.Stage == TreeStage.Cuts => progress.After(log.Bins(progress.Grids)),
                TreeLogRecord.Level => progress.After(log.Level(progress)),
                TreeLogRecord.Quality => progress with { Qualities = progress.Qualities.Add(log.Quality()) },
                TreeLogRecord.Ranking => progress with { Ranking = log.Ranking(progress) },
                _ => throw new InvalidDataException($"Unknown log record type {record}."),
            };
        }

        return progress;
    }

    private TreeProgress After(SpreadRecord record) =>
        this with
        {
            Stage = TreeStage.Cuts,
            Parties = record.Parties,
            Grids = [.. record.Bits.Select(bits => bits is null ? null : new QuantileGrid(bits))],
            TargetUnit = record.TargetUnit,
            Units = new GradientUnits(Task.Objective, record.CountBits, record.TargetUnit, RowWeights.Of(Settings)?.Bound ?? 1),
            Cuts = [.. Features.Select(_ => Array.Empty<float>())],
            Origins = [.. Features.Select(_ => 0.0)],
        };

    private TreeProgress After((float Base, FeatureBins?[] Features) record)
    {
        bool isFinal = Array.TrueForAll(record.Features, feature => feature?.Grid is null);
        return this with
        {
            Base = record.Base,
            Grids = [.. record.Features.Select(feature => feature?.Grid)],
            Cuts = [.. record.Features.Select((feature, i) => feature?.Edges ?? Cuts[i])],
            Origins = [.. record.Features.Select((feature, i) => feature?.Origin ?? Origins[i])],
            Stage = isFinal ? TreeStage.Level : TreeStage.Cuts,
            Growing = isFinal ? GrowingTree.Seeds(Outputs) : [],
        };
    }

    private TreeProgress After(ImmutableArray<GrowingTree> grown)
    {
        if (grown.Any(tree => !tree.Open.IsEmpty))
        {
            return this with { Growing = grown };
        }

        return this with
        {
            Grown = Grown.AddRange(grown.Select(tree => tree.Nodes)),
            Growing = GrowingTree.Seeds(Outputs),
        };
    }
}
