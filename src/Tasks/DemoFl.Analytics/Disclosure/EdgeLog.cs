using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>An entry of the <see cref="EdgeLog"/>.</summary>
/// <param name="Question">The question, for the owner.</param>
/// <param name="Clock">The time's expression and each condition on that time, with the file's names of the columns.</param>
/// <param name="Columns">The file's columns that the time reads.</param>
internal sealed partial record LoggedEdges(string Question, string Clock, string[] Columns)
{
    /// <summary>The times at which its curves have steps, ascending.</summary>
    public double[] Edges { get; init; } = [];

    /// <summary>False for curves at level strict.</summary>
    public bool IsPooled { get; init; }

    /// <summary>For a Cox model's risks, the settings of its covariates; otherwise null.</summary>
    public BaselineUse? Risks { get; init; }

    /// <summary>The entry of a question about curves. A condition on the time divides it as an edge does.</summary>
    public static LoggedEdges Of(Study study, OwnerTable table)
    {
        var question = study.State.Question;
        var time = study.Analysis.Survival!.Time;
        var conditions = study.Analysis.Scope.Conditions.Where(condition => condition.Fields.SetEquals(time.Fields));
        var keys = conditions.Select(condition => condition.Key).Order(StringComparer.Ordinal).Prepend(time.Key);
        var names = time.Fields.ToDictionary(field => field.ToString(CultureInfo.InvariantCulture), table.NameOf);
        string clock = FieldKey().Replace(string.Join(' ', keys), field => $"`{names.GetValueOrDefault(field.Value[1..], field.Value)}`");
        return new LoggedEdges($"{question}", clock, [.. names.Values])
        {
            Edges = study.CurveEdges.Times,
            IsPooled = study.Analysis.PoolsSteps,
        };
    }

    [GeneratedRegex("#[0-9]+")]
    private static partial Regex FieldKey();
}

/// <summary>
/// The times at which a dataset's coarse curves have had steps. Two curves whose edges lie close together would show the few events between
/// them, so pooled curves reuse these edges, or keep m events away from them. Level audited leaves no entry.
/// </summary>
/// <param name="source">The dataset.</param>
internal sealed class EdgeLog(OwnerTableSource source)
{
    public static string PathOf(string book) => $"{book}.edges";

    /// <summary>The edges of earlier curves on the same clock.</summary>
    public double[] EdgesFor(TableQuery query, Study study) =>
        Applies(query) ? EdgesOn(LoggedEdges.Of(study, query.Table), Read(out _)) : [];

    /// <summary>The earlier curves whose edges lie elsewhere on the same columns, unless this clock has had curves too.</summary>
    public LoggedEdges[] OnOtherClocks(LoggedEdges asked)
    {
        var earlier = Read(out _).FindAll(entry => entry.Columns.Intersect(asked.Columns).Any());
        return earlier.Exists(entry => entry.Clock == asked.Clock) ? [] : [.. earlier];
    }

    /// <summary>The risks that Cox models have given.</summary>
    public IEnumerable<BaselineUse> Risks() => Read(out _).Select(entry => entry.Risks).OfType<BaselineUse>();

    /// <summary>Logs the edges that a question has declared and the settings of its risks, if any is new.</summary>
    /// <exception cref="NoAnswerException">They may lie close to logged ones.</exception>
    public void Enter(RoundOrder order, TableQuery query, Study study, QueryLog log)
    {
        if (study.CurveEdges.Times is [] || !Applies(query))
        {
            return;
        }

        // Asking the owner can take long, so it happens outside the lock.
        var asked = LoggedEdges.Of(study, query.Table) with { Risks = BaselineUse.Of(study, query.Table, query.Rows.Length) };
        int length;
        do
        {
            var earlier = Read(out length);
            double[] known = EdgesOn(asked, earlier);
            bool hasNewEdges = Array.Exists(asked.Edges, edge => Rounding.Search(known, edge, TimeGrid.Error) < 0);
            if (!hasNewEdges && (asked.Risks is null || earlier.Exists(entry => asked.Risks.Repeats(entry.Risks))))
            {
                return;
            }

            var wasConsidered = study.CurveEdges.WasConsidered;
            if (hasNewEdges && wasConsidered is not null && !Array.TrueForAll(known, wasConsidered))
            {
                throw new NoAnswerException("other curves on the same times have been answered meanwhile; ask again");
            }

            if (wasConsidered is null && earlier.Exists(entry => entry.IsPooled && entry.Columns.Intersect(asked.Columns).Any()))
            {
                const string Rule = "a project's curves have had steps at other times, and the difference could expose single events";
                log.RequireApproval(order, query, $"{Rule}; ask within a project");
            }
        } while (!TryAppend(asked, length));
    }

    private static double[] EdgesOn(LoggedEdges asked, List<LoggedEdges> entries) =>
        [.. entries.Where(entry => entry.Clock == asked.Clock).SelectMany(entry => entry.Edges).Distinct().Order()];

    private bool Applies(TableQuery query) => source.KeepsBook && query.IsRestricted;

    private List<LoggedEdges> Read(out int length) => JsonLines.Read(PathOf(source.Book), StudyJson.Default.LoggedEdges, out length);

    /// <summary>False if the file has changed since it had this length.</summary>
    private bool TryAppend(LoggedEdges entry, int length)
    {
        using var fileLock = OwnerBook.AcquireLock(source.Book);
        Read(out int now);
        if (now == length)
        {
            JsonLines.Append(PathOf(source.Book), length, JsonSerializer.SerializeToUtf8Bytes(entry, StudyJson.Default.LoggedEdges));
        }

        return now == length;
    }
}
