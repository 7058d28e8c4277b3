namespace DemoFl.Analytics.Studies;

/// <summary>Presents a <see cref="CohortFlow"/>. The steps around a hidden stage share a line.</summary>
/// <param name="study">The question.</param>
/// <param name="steps">The steps' names.</param>
/// <param name="stages">The persons before each step and after the last; null where they are hidden.</param>
internal sealed class FlowLayout(Study study, string[] steps, long?[] stages)
{
    private const string Title = "Cohort flow";
    private const string Suppressed = "suppressed";

    public TaskResult AddTo(TaskResult result)
    {
        Line[] lines = [.. Lines()];
        string[] columns = ["step", "removed", "remaining"];
        var rows = Array.ConvertAll(lines, line => new object?[] { line.Step, line.Removed, line.Remaining, !study.IsStrict });
        var table = new ResultTable(CohortFlow.Table, Title, [.. columns, "exact"], rows);
        var printedRows = lines.Select((line, index) => Printed(line, index, lines.Length));
        var printed = table with { Columns = columns, Rows = [.. printedRows] };
        return result with
        {
            Tables = [.. result.Tables, table],
            Shown = [.. result.ShownTables, printed],
            Notes = [.. result.Notes, .. Notes()],
        };
    }

    private IEnumerable<Line> Lines()
    {
        yield return new Line("all persons", Removed: null, stages[0]);
        int start = 0;
        for (int end = 1; end < stages.Length; end++)
        {
            if (stages[end] is { } remaining)
            {
                yield return new Line(string.Join("; ", steps[start..end]), stages[start] - remaining, remaining);
                start = end;
            }
        }
    }

    private object?[] Printed(Line line, int index, int lines)
    {
        // The last line has the persons of the result, whose count is exact at every level.
        string remaining = TextOf(line.Remaining, isExact: !study.IsStrict || index == lines - 1);
        if (index == 0)
        {
            return [line.Step, "", remaining];
        }

        bool isWithinNoise = study.IsStrict && line.Removed == 0;
        return [line.Step, isWithinNoise ? "few or none" : TextOf(line.Removed, !study.IsStrict), remaining];
    }

    private static string TextOf(long? count, bool isExact) => count is { } known ? $"{new RowCount(known, isExact)}" : Suppressed;

    private IEnumerable<string> Notes()
    {
        if (study.Counts.PersonFindings.HasFlag(PersonFindings.Repeats))
        {
            yield return "In the cohort flow, a step removes a person if it leaves none of their rows.";
        }

        if (stages.Contains(null))
        {
            yield return $"In the cohort flow, a step that may remove fewer than {study.MinRows} persons shares a line with its neighbour, "
                + "or is suppressed.";
        }

        if (study.IsStrict)
        {
            yield return "The cohort flow's counts with ~ have noise. A plan gives exact ones.";
        }
    }

    private sealed record Line(string Step, long? Removed, long? Remaining);
}
