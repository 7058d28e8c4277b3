using DemoFl.Analytics;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Sharing.Tests.Oracles;
using DemoFl.Tables;

namespace DemoFl.Trees.Tests;

/// <summary>In-process tree run: owners with files, and a coordinator that sees only sums.</summary>
internal sealed class TreeRunFixture(TemporaryFolder folder, TableTask task, TreeSettings settings)
{
    private readonly TreeRun _run = new(settings.Rounds);
    private readonly List<(NodeId Id, string Path, TreeParty Party)> _owners = [];

    /// <summary>The coordinator's view of each round.</summary>
    public List<(TreeStage Stage, int Length, long[] Sum)> Seen { get; } = [];

    /// <summary>Each round's private party inputs, sorted by owner name.</summary>
    public List<PartyInput[]> Answers { get; } = [];

    public string Warnings { get; private set; } = "";

    /// <summary>Minimum number of parties in round requests; null requires all.</summary>
    public int? KMin { get; set; }

    /// <summary>Called before each round; its result replaces the state.</summary>
    public Func<SubjectState, SubjectState> Between { get; set; } = state => state;

    /// <summary>Adds an owner whose file has these lines.</summary>
    public string Join(string name, IEnumerable<string> lines, int least = 1, bool keepsBook = false)
    {
        string path = folder.Write(
            $"{name}.csv",
            string.Join('\n', lines.Prepend(string.Join(',', task.Schema.Fields.Select(f => f.Name)))) + "\n"
        );
        _owners.Add(
            (new NodeId(Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name))), path, new TreeParty(() => SourceOf(path), least, keepsBook))
        );
        _owners.Sort((one, other) => one.Id.Value.CompareTo(other.Id.Value));
        return path;
    }

    /// <summary>Restarts an owner, discarding its in-memory state.</summary>
    public void Restart(int owner)
    {
        var (id, path, _) = _owners[owner];
        _owners[owner] = (id, path, new TreeParty(() => SourceOf(path), 1, keepsBook: false));
    }

    public void Leave(int owner) => _owners.RemoveAt(owner);

    public async Task<BoostedTrees> GrowAsync() => TreeRun.ModelOf(await RunAsync());

    /// <summary>Runs all remaining rounds, from the start or from a given state.</summary>
    public async Task<SubjectState> RunAsync(SubjectState? state = null)
    {
        state ??= TreeRun.Begin(task, settings);
        while (_run.Next(state) is NextStep.Ask { Question: SubjectQuestion question })
        {
            state = await RoundAsync(Between(state), question);
        }

        return state;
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

    private async Task<SubjectState> RoundAsync(SubjectState state, SubjectQuestion question)
    {
        question = (SubjectQuestion)((NextStep.Ask)_run.Next(state)).Question;
        var order = new SubjectOrder(
            default,
            new Round(1),
            question.Terms,
            Layout.Masked,
            [.. _owners.Select(o => o.Id)],
            KMin ?? _owners.Count,
            TimeSpan.Zero,
            TimeSpan.Zero
        );
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        var answers = new List<(string Path, PartyInput Answer)>();
        foreach (var (_, path, party) in _owners)
        {
            Assert.Null(party.Objection(order));
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            var answer = await party.AnswerAsync(order, new GivenContent(state.Content), default);
            Assert.False(Declarations.Of(order).LacksEntry(answer));
            answer.Write(vector, lanes);
            sum.Add(vector);
            answers.Add((path, new PartyInput(vector, new RingVector(RingWidth.Bits64, Lanes.Count))));
        }

        Answers.Add([.. answers.OrderBy(a => a.Path, StringComparer.Ordinal).Select(a => a.Answer)]);

        var received = new RoundSum(_owners.Count, sum, lanes, []);
        Seen.Add((TreeState.Of(state).Progress.Stage, order.Length, received.Integers()));
        var step = _run.Take(state, order, received);
        Warnings += string.Concat(step.Diagnostics);
        return step.State;
    }
}
