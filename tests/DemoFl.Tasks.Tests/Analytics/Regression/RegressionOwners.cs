using DemoFl.Analytics.Studies;
using DemoFl.Tables;

namespace DemoFl.Analytics.Tests.Regression;

/// <summary>Owners with files, who are asked for a regression.</summary>
/// <param name="folder">Holds the owners' files.</param>
internal sealed class RegressionOwners(TemporaryFolder folder)
{
    private readonly DirectSites _sites = new();
    private readonly List<PlayedRound> _rounds = [];

    /// <summary>The rounds of the last question.</summary>
    public List<StudyRound> Seen => _rounds.ConvertAll(round => StudyReplay.Run(StudyState.In(round.Before.Content)).Next!);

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
        _sites.Join(_sites.Count, new StudyParty(() => source, least));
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
        _rounds.Clear();
        var asked = TargetRegression.QuestionOf(schema, columns, family, least);
        var run = new StudyRun(asked);
        var federation = new DirectFederation(run)
        {
            Sites = _sites,
            Rounds = _rounds,
            LongestAnswer = TargetRegression.LongestAnswer(asked),
        };
        var end = await federation.RunAsync(run.Begin);
        var findings = end.Succeeded ? StudyReplay.Run(StudyState.In(federation.State.Content)).Findings : null;
        return ((findings as RegressionFindings)?.Model, end.Reason);
    }
}
