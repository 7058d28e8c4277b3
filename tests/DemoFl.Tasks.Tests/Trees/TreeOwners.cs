using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Sharing.Tests.Oracles;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>Owners with files, who grow boosted trees together. They are numbered in the order in which they have joined.</summary>
internal sealed class TreeOwners(TemporaryFolder folder, TableTask task, TreeSettings settings)
{
    private readonly DirectSites _sites = new();
    private readonly List<string> _paths = [];
    private readonly List<PlayedRound> _rounds = [];

    /// <summary>The coordinator's view of each round of the last run.</summary>
    public List<(TreeStage Stage, int Length, long[] Sum)> Seen =>
        _rounds.ConvertAll(round => (TreeState.Of(round.Before).Progress.Stage, round.Order.Length, round.Sum));

    /// <summary>Each round's private inputs, by owner.</summary>
    public List<List<PartyInput>> Answers { get; } = [];

    public string Warnings => string.Concat(_rounds.SelectMany(round => round.Step.Diagnostics));

    /// <summary>Minimum number of parties in round requests; null requires all.</summary>
    public int? KMin { get; set; }

    /// <summary>Called before each round; its result replaces the state.</summary>
    public Func<SubjectState, SubjectState>? Between { get; set; }

    /// <summary>Adds an owner whose file has these lines.</summary>
    public string Join(string name, IEnumerable<string> lines, int least = 1, bool keepsBook = false)
    {
        string path = folder.Write(
            $"{name}.csv",
            string.Join('\n', lines.Prepend(string.Join(',', task.Schema.Fields.Select(f => f.Name)))) + "\n"
        );
        _sites.Join(_paths.Count, new TreeParty(() => SourceOf(path), least, keepsBook));
        _paths.Add(path);
        return path;
    }

    /// <summary>Restarts an owner, discarding its in-memory state.</summary>
    public void Restart(int owner) => _sites.Join(owner, new TreeParty(() => SourceOf(_paths[owner]), 1, keepsBook: false));

    public void Leave(int owner) => _sites.Leave(owner);

    public async Task<BoostedTrees> GrowAsync() => TreeRun.ModelOf(await RunAsync());

    /// <summary>Runs all remaining rounds, from the start or from a given state.</summary>
    public async Task<SubjectState> RunAsync(SubjectState? state = null)
    {
        _rounds.Clear();
        Answers.Clear();
        _sites.Intercept = Keep;
        _sites.StoredIdOf = IdOf;
        var federation = new DirectFederation(new TreeRun(settings.Rounds))
        {
            Sites = _sites,
            Rounds = _rounds,
            KMin = KMin,
            BeforeRound = Between,
        };
        await federation.RunAsync(state ?? TreeRun.Begin(task, settings));
        return federation.State;
    }

    public byte[] Pooled(IEnumerable<string> lines, int threads = 2)
    {
        string path = folder.Write(
            "pooled.csv",
            string.Join('\n', lines.Prepend(string.Join(',', task.Schema.Fields.Select(f => f.Name)))) + "\n"
        );
        return Bytes(PooledTrees.Grow(task, settings, PartyTable.Read(SourceOf(path), task, salt: null, default), threads, default));
    }

    public static byte[] Bytes(BoostedTrees model)
    {
        using var file = new MemoryStream();
        XgboostFile.Write(model, file, isBinary: true);
        return file.ToArray();
    }

    private static OwnerTableSource SourceOf(string path) =>
        new(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields]));

    private NodeId IdOf(int owner) => new(Hash256.Of(System.Text.Encoding.UTF8.GetBytes(Path.GetFileNameWithoutExtension(_paths[owner]))));

    /// <summary>Writing an answer uses it up, so the sum gets a copy.</summary>
    private ExactAnswer Keep(int owner, RoundOrder order, PartyAnswer answer)
    {
        var vector = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        answer.Write(vector, lanes);
        if (Answers.Count == _rounds.Count)
        {
            Answers.Add([]);
        }

        Answers[^1].Add(new PartyInput(vector, lanes));
        return new ExactAnswer(new RoundSum(1, vector, lanes, []).Integers());
    }
}
