using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Public state of a coopetitive tree run: task, bin edges and splits. Immutable.</summary>
internal sealed record JointProgress
{
    /// <summary>Magic prefix of the log.</summary>
    public const string Name = "{\"jointTrees\":1";

    /// <summary>Magic prefix of a sealed run's log.</summary>
    public const string SealedName = Name + ",\"sealed\":true";

    private JointProgress(TableTask task, TreeSettings settings)
    {
        Task = task;
        Settings = settings;
        Binning = JointBinning.Begin(task);
    }

    public TableTask Task { get; }

    public TreeSettings Settings { get; }

    /// <summary>The grids of the next binning round, and the results so far.</summary>
    public JointBinning Binning { get; init; }

    /// <summary>The row count is below 2^RowBits.</summary>
    public int RowBits { get; private init; }

    /// <summary>The trees as parties see them; null until bin edges are known.</summary>
    public TreeProgress? Trees { get; private init; }

    /// <summary>Whether the leaders encrypt their results, so that only parties get the model.</summary>
    public bool IsSealed { get; private init; }

    /// <summary>The vector length of the next round.</summary>
    public int Length => Trees is null ? Binning.Length : JointLevel.LengthOf(Level().Layout);

    /// <summary>The finished trees; null until bin edges are known.</summary>
    public BoostedTrees? Model => Trees is null ? null : new BoostedTrees(Task, Trees.Base, [.. Trees.Grown]).WithOrigins(Binning.Origins);

    /// <summary>Encodes the log's header line.</summary>
    /// <exception cref="InvalidDataException">Coopetitive trees do not support the task.</exception>
    public static byte[] Begin(TableTask task, TreeSettings settings, bool isSealed = false)
    {
        var header = new JsonObject { ["jointTrees"] = 1 };
        if (isSealed)
        {
            header["sealed"] = true;
        }

        header["task"] = task.Text;
        header["settings"] = JsonSerializer.Serialize(settings, TreeSettingsJson.Default.TreeSettings);
        return Objection(task) is { } objection ? throw new InvalidDataException(objection) : JsonLog.Line(header);
    }

    /// <summary>Reads a log's header line.</summary>
    /// <exception cref="InvalidDataException">The header is malformed.</exception>
    public static JointProgress Read(ReadOnlyMemory<byte> header) =>
        JsonLog.Guard(() =>
        {
            var first = JsonNode.Parse(header.Span)!;
            var settings = JsonSerializer.Deserialize((string)first["settings"]!, TreeSettingsJson.Default.TreeSettings)!.Validated();
            return new JointProgress(TableTask.Parse((string)first["task"]!), settings) { IsSealed = (bool?)first["sealed"] ?? false };
        });

    /// <summary>Applies the leaders' result of the current round: that of <see cref="GridBinEdges"/> or <see cref="JointLevel"/>.</summary>
    /// <exception cref="InvalidDataException">The result does not continue this state.</exception>
    public JointProgress With(long[] concluded)
    {
        if (Trees is not null)
        {
            var (layout, candidates, _) = Level();
            long[] decisions = concluded[..JointLevel.DecisionsOf(Trees)];
            return this with { Trees = Trees.With(JointLevel.Grown(Trees, layout, candidates, decisions)) };
        }

        var next = this with { Binning = Binning.With(concluded[1..], Settings.Bins - 1) };
        return next.Binning.Grids.IsEmpty ? next.WithEdges((int)concluded[0], [.. next.Binning.Edges]) : next;
    }

    /// <summary>The state before the first tree, with final bin edges.</summary>
    public JointProgress WithEdges(int rowBits, float[][] edges)
    {
        var units = new GradientUnits(Task.Objective, rowBits, JointScale.TargetUnitOf(Task));
        var trees = TreeProgress.Cut(Task, Settings, units, edges, BaseOf(Task));
        return this with { RowBits = rowBits, Trees = trees with { Origins = Binning.Origins } };
    }

    /// <summary>Histogram layout, split candidates and fixed-point units of the current level.</summary>
    public (LevelLayout Layout, JointCandidates Candidates, JointUnits Units) Level()
    {
        var layout = new LevelLayout(Trees!, LevelKind.WithoutParents);
        List<(int Offset, int Parts, bool HasLevels)> columns = [];
        foreach (var (feature, offset) in layout.Columns.Zip(layout.Offsets))
        {
            columns.Add((offset, Trees!.BinsOf(feature), Trees.Features[feature].HasLevels));
        }

        var candidates = new JointCandidates(columns);
        return (layout, candidates, new JointUnits(RowBits, candidates.All.Count));
    }

    /// <summary>Data-independent base score. The target mean would leak class counts or target values.</summary>
    private static float BaseOf(TableTask task) =>
        task.Objective.IsRegression ? (float)((task.Target.Minimum!.Value + task.Target.Maximum!.Value) / 2) : 0.5f;

    private static string? Objection(TableTask task) =>
        task.Objective switch
        {
            { IsRegression: false } => null,
            { Loss: not LossKind.Squared } =>
                "Coopetitive trees support regression only with the loss squared. Use that loss, or set layout to masked.",
            _ when task.Target is { Minimum: { } low, Maximum: { } high } && low < high => null,
            _ =>
                $"Coopetitive trees need the range of '{task.Target.Name}': give it a minimum and a maximum in the schema, or set layout to masked.",
        };
}
