using System.Globalization;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Statistics;

/// <summary>Owners with files, and a coordinator that sees nothing but sums.</summary>
internal sealed class StatisticsPlay(TemporaryFolder folder, TableSchema schema)
{
    private readonly TableStatisticsRun _run = new();
    private readonly List<(NodeId Id, string Path, StatisticsParty Party)> _owners = [];

    /// <summary>The coordinator's view of each round.</summary>
    public List<(StatisticsState State, long[] Sum)> Seen { get; } = [];

    public TableSchema Schema => schema;

    /// <summary>Adds an owner with these rows: one value per field, NaN if missing.</summary>
    public string Join(string name, IEnumerable<double[]> rows, int least = 10)
    {
        string path = folder[$"{name}.csv"];
        Write(path, rows);
        var source = new OwnerTableSource(path, (s, fields) => SchemaRows.Open(path, s, fields: [.. fields]));
        _owners.Add((new NodeId(Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name))), path, new StatisticsParty(() => source, least)));
        _owners.Sort((one, other) => one.Id.Value.CompareTo(other.Id.Value));
        return path;
    }

    public void Leave(string path) => _owners.RemoveAll(o => o.Path == path);

    public void Write(string path, IEnumerable<double[]> rows) =>
        File.WriteAllLines(
            path,
            rows.Select(row => string.Join(',', row.Zip(schema.Fields, TextOf)))
                .Prepend(string.Join(',', schema.Fields.Select(f => f.Name)))
        );

    public async Task<TableStatistics> AskAsync(int least = 10, bool isNoised = false, params (int, int)[] crossed)
    {
        Seen.Clear();
        var state = TableStatisticsRun.Begin(schema, least, crossed, isNoised);
        int longest = TableStatisticsRun.LongestAnswer(state);
        while (_run.Next(state) is NextStep.Ask { Question: SubjectQuestion question })
        {
            Assert.InRange(question.Terms.Length, 1, longest);
            state = await RoundAsync(state, question);
        }

        return TableStatistics.Of(new StatisticsPlan(StatisticsState.In(state.Content)));
    }

    /// <summary>Plays one round, with the query's party ids if it names any.</summary>
    public async Task<SubjectState> RoundAsync(SubjectState state, SubjectQuestion question, int? kMin = null)
    {
        var order = new SubjectOrder(
            default,
            new Round(1),
            question.Terms,
            Layout.Masked,
            [.. _owners.Select(o => o.Id)],
            kMin ?? _owners.Count,
            TimeSpan.Zero,
            TimeSpan.Zero
        );
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        foreach (var (_, _, party) in _owners)
        {
            Assert.Null(party.Objection(order));
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            var answer = await party.AnswerAsync(order, new Content(state.Content), default);
            Assert.False(Declarations.Of(order).LacksEntry(answer));
            answer.Write(vector, lanes);
            sum.Add(vector);
        }

        var received = new RoundSum(_owners.Count, sum, lanes, []);
        Seen.Add((StatisticsState.In(state.Content), received.Integers()));
        return _run.Take(state, order, received).State;
    }

    private static string TextOf(double value, SchemaField field)
    {
        if (double.IsNaN(value))
        {
            return "";
        }

        if (field.HasLevels)
        {
            return field.Levels[(int)value];
        }

        return value.ToString("R", CultureInfo.InvariantCulture);
    }

    private sealed class Content(ReadOnlyMemory<byte> bytes) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException("Statistics have no model.");
    }
}
