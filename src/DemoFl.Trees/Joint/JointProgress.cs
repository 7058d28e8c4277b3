using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>
/// Public state of a coopetitive tree run: task, bin edges and splits. Stored as JSON Lines, one line per round. Immutable.
/// </summary>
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
        Binning = JointBinning.Begin(task) with { Origins = [] };
    }

    public TableTask Task { get; }

    public TreeSettings Settings { get; }

    /// <summary>Participants of the first round; empty before it.</summary>
    public ImmutableArray<NodeId> Parties { get; private init; } = [];

    /// <summary>The run's method, which the roll call fixes.</summary>
    public TableMethod Method { get; private init; }

    /// <summary>The grids of the next binning round, and the results so far.</summary>
    public JointBinning Binning { get; private init; }

    /// <summary>The row count is below 2^RowBits.</summary>
    public int RowBits { get; private init; }

    /// <summary>The trees as parties see them; null until bin edges are known.</summary>
    public TreeProgress? Trees { get; private init; }

    /// <summary>Whether the leaders encrypt their results, so that only parties get the model.</summary>
    public bool IsSealed { get; private init; }

    public ImmutableArray<TreeFeature> Features => new TreeInputs(Task.Schema).Features;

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

    /// <exception cref="InvalidDataException">The log is malformed.</exception>
    public static JointProgress Read(ReadOnlyMemory<byte> content) =>
        JsonLog.Guard(() =>
        {
            var header = JsonLog.HeaderOf(content);
            var first = JsonNode.Parse(header.Span)!;
            var settings = JsonSerializer.Deserialize((string)first["settings"]!, TreeSettingsJson.Default.TreeSettings)!.Validated();
            var begin = new JointProgress(TableTask.Parse((string)first["task"]!), settings) { IsSealed = (bool?)first["sealed"] ?? false };
            return begin.And(content[header.Length..]);
        });

    /// <summary>Applies newly appended lines.</summary>
    /// <exception cref="InvalidDataException">The lines do not continue this log.</exception>
    public JointProgress And(ReadOnlyMemory<byte> more) => JsonLog.Apply(this, more, (progress, line) => progress.And(line));

    /// <summary>The state after a roll call that begins an adaptive run.</summary>
    public JointProgress AsAdaptive() => this with { Method = TableMethod.Adaptive, Binning = JointBinning.Begin(Task) };

    /// <summary>Applies the leaders' result of the current round.</summary>
    /// <exception cref="InvalidDataException">The result does not continue this log.</exception>
    public JointProgress With(ImmutableArray<NodeId> parties, long[] concluded)
    {
        if (Trees is not null || !Method.Rules().RefinesGrids)
        {
            return And(LineOf(parties, concluded));
        }

        var next = this with { Binning = Binning.With(concluded[1..], Settings.Bins - 1) };
        return next.Binning.Grids.IsEmpty ? next.And(Cut(parties, (int)concluded[0], next.Binning.Edges)) : next;
    }

    /// <summary>Encodes the leaders' result of a level, or of the binning round of earlier releases.</summary>
    public byte[] LineOf(IEnumerable<NodeId> parties, long[] concluded) =>
        Trees is null
            ? Cut(parties, (int)concluded[0], JointBinEdges.CutsOf(concluded, Features, Settings.Bins - 1))
            : Grow(concluded[..JointLevel.DecisionsOf(Trees)]);

    /// <summary>Encodes the line with the bin edges.</summary>
    public static byte[] Cut(IEnumerable<NodeId> parties, int rowBits, IEnumerable<float[]> edges) =>
        JsonLog.Line(
            new JsonObject
            {
                ["parties"] = JsonLog.ToArray(parties),
                ["rowBits"] = rowBits,
                ["cuts"] = new JsonArray([.. edges.Select(EdgesToJson)]),
            }
        );

    /// <summary>Encodes the line with one level's decisions, in the format of <see cref="JointLevel"/>.</summary>
    public static byte[] Grow(IEnumerable<long> decisions) => JsonLog.Line(new JsonObject { ["level"] = JsonLog.ToArray(decisions) });

    /// <summary>Histogram layout, split candidates and fixed-point units of the current level.</summary>
    public (LevelLayout Layout, JointCandidates Candidates, JointUnits Units) Level()
    {
        var layout = new LevelLayout(Trees!, LevelKind.WithoutParents);
        List<(int Offset, int Parts, bool HasLevels)> columns = [];
        foreach (var (feature, offset) in layout.Columns.Zip(layout.Offsets))
        {
            columns.Add((offset, Trees!.BinsOf(feature), Trees.Features[feature].HasLevels));
        }

        var candidates = new JointCandidates(columns, splitsByPresence: Method.Rules().SplitsByPresence);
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

    private static JsonArray EdgesToJson(float[] edges) => new([.. edges.Select(edge => (JsonNode)edge)]);

    private static float[] EdgesFromJson(JsonNode? edges) => [.. edges!.AsArray().Select(edge => (float)edge!)];

    private JointProgress And(JsonNode line)
    {
        if (line["cuts"] is JsonArray edges)
        {
            int bits = (int)line["rowBits"]!;
            var parties = JsonLog.Parties(line["parties"]!);
            var units = new GradientUnits(Task.Objective, bits, JointScale.TargetUnitOf(Task), Method);
            float[][] cuts = [.. edges.Select(EdgesFromJson)];
            var trees = TreeProgress.Cut(Task, Settings, parties, units, cuts, BaseOf(Task));
            return this with { Parties = parties, RowBits = bits, Trees = trees with { Method = Method, Origins = Binning.Origins } };
        }

        var (layout, candidates, _) = Level();
        long[] decisions = JsonLog.Integers(line["level"]!);
        var grown = JointLevel.Grown(Trees!, layout, candidates, decisions);
        return this with { Trees = Trees!.With(grown) };
    }
}
