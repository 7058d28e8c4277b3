using DemoFl.Analytics.Studies;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Regression;

/// <summary>Owners with files, and a coordinator that sees nothing but sums.</summary>
/// <param name="folder">Holds the owners' files.</param>
internal sealed class RegressionPlay(TemporaryFolder folder)
{
    private readonly List<(NodeId Id, StudyParty Party)> _owners = [];

    /// <summary>The rounds of the last question.</summary>
    public List<StudyRound> Seen { get; } = [];

    /// <summary>Whether the owners accept level audited, and so are not asked about findings of the linear test.</summary>
    public bool IsAudited { get; set; }

    /// <summary>An owner whose file has these lines.</summary>
    public string Join(string name, string heading, IEnumerable<string> lines, int least = 10)
    {
        string path = folder[$"{name}.csv"];
        File.WriteAllLines(path, lines.Prepend(heading));
        var source = new OwnerTableSource(path, (schema, fields) => SchemaRows.Open(path, schema, fields: [.. fields]))
        {
            IsAudited = IsAudited,
        };
        _owners.Add((new NodeId(Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name))), new StudyParty(() => source, least)));
        _owners.Sort((one, other) => one.Id.Value.CompareTo(other.Id.Value));
        return path;
    }

    /// <summary>Partitions lines among three owners.</summary>
    public void Deal(string heading, IReadOnlyList<string> lines)
    {
        foreach (var (index, name) in new[] { "alice", "bob", "carol" }.Index())
        {
            Join(name, heading, lines.Where((_, i) => i % 3 == index));
        }
    }

    /// <summary>The result, or why there is none.</summary>
    public async Task<(DemoFl.Analytics.Regression? Regression, string Reason)> AskAsync(
        TableSchema schema,
        string[]? columns = null,
        RegressionFamily? family = null,
        int least = 10
    )
    {
        Seen.Clear();
        var asked = TargetRegression.QuestionOf(schema, columns, family, least);
        var run = new StudyRun(asked);
        var state = run.Begin;
        int longest = TargetRegression.LongestAnswer(asked);
        while (true)
        {
            if (run.Next(state) is NextStep.End end)
            {
                var findings = end.Succeeded ? StudyReplay.Run(StudyState.In(state.Content)).Findings : null;
                return ((findings as RegressionFindings)?.Model, end.Reason);
            }

            var question = (SubjectQuestion)((NextStep.Ask)run.Next(state)).Question;
            Assert.InRange(question.Terms.Length, 1, longest);
            state = await RoundAsync(run, state, question);
        }
    }

    /// <summary>One round of all owners.</summary>
    private async Task<SubjectState> RoundAsync(StudyRun run, SubjectState state, SubjectQuestion question)
    {
        var order = new SubjectOrder(
            default,
            new Round(1),
            question.Terms,
            Layout.Masked,
            [.. _owners.Select(o => o.Id)],
            _owners.Count,
            TimeSpan.Zero,
            TimeSpan.Zero
        );
        var sum = new RingVector(RingWidth.Bits64, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        foreach (var (_, party) in _owners)
        {
            Assert.Null(party.Objection(order));
            var vector = new RingVector(RingWidth.Bits64, order.Length);
            var answer = await party.AnswerAsync(order, new Content(state.Content), default);
            Assert.False(Declarations.Of(order).LacksEntry(answer));
            answer.Write(vector, lanes);
            sum.Add(vector);
        }

        var received = new RoundSum(_owners.Count, sum, lanes, []);
        Seen.Add(StudyReplay.Run(StudyState.In(state.Content)).Next!);
        return run.Take(state, order, received).State;
    }

    private sealed class Content(ReadOnlyMemory<byte> bytes) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            throw new NotSupportedException("Regressions have no model.");
    }
}
