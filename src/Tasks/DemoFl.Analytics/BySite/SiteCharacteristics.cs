using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.BySite;

/// <summary>Table 1 with a column for each site. A variable is one group, because its last category follows from the others.</summary>
/// <param name="study">The question.</param>
/// <param name="by">The pooled table's grouping variable, if any.</param>
internal sealed class SiteCharacteristics(Study study, RowExpression[] by)
{
    private readonly List<(RowExpression Variable, FigureGroup Group)> _variables = [];

    public void Add(RowExpression number, GroupMoments pooled)
    {
        string format = TableOneLayout.FormatOf(pooled);
        string label = $"{study.Labels.Of(number)}, mean (SD)";
        FigureLine line = new(label, own => own[0].Value == 0 ? "-" : $"{Fixed(own[1])} ({Fixed(own[2])})");
        Add(number, FiguresOf(number, pooled, study.Counts.Rows), [line]);

        string Fixed(Measure figure) => figure.Value.ToString(format, CultureInfo.InvariantCulture);
    }

    public void Add(RowExpression factor, long[] pooled)
    {
        var lines = factor.Levels.Select((_, level) => new FigureLine($"  {study.Labels.Of(factor, level)}", own => CellOf(own, level)));
        Add(factor, FiguresOf(factor, pooled, study.Counts.Rows), [new($"{study.Labels.Of(factor)}, n (%)", _ => ""), .. lines]);

        static string CellOf(Measure[] own, int level)
        {
            double known = own[..^1].Sum(count => count.Value);
            return known == 0 ? "0" : $"{own[level].Value:0} ({100 * own[level].Value / known:0.0})";
        }
    }

    public SiteAnalysis ToAnalysis()
    {
        var sheet = new SiteSheet("Characteristics by site", study.Counts.Rows, [.. _variables.Select(entry => entry.Group)])
        {
            HasSiteColumns = true,
            Method = "Each site's rows were also described on their own, by unweighted means, standard deviations and counts",
        };
        return new SiteAnalysis(sheet, GroupsAt) { ObjectionAt = rows => by is [var group] ? ObjectionTo(group, rows) : null };
    }

    private static Measure[] FiguresOf(RowExpression number, GroupMoments moments, long rows) =>
        [
            new($"{number.Name}: n", moments.Count),
            new($"{number.Name}: mean", moments.Mean),
            new($"{number.Name}: sd", moments.Count > 1 ? moments.StandardDeviation : double.NaN),
            new($"{number.Name}: missing", rows - moments.Count),
        ];

    private static Measure[] FiguresOf(RowExpression factor, long[] counts, long rows) =>
        [
            .. factor.Levels.Zip(counts, (level, count) => new Measure($"{factor.Name} = {level}", count)),
            new($"{factor.Name}: missing", rows - counts.Sum()),
        ];

    private static Measure[] FiguresAt(StudyRows rows, RowExpression variable)
    {
        if (variable.HasLevels)
        {
            return FiguresOf(variable, rows.Tabulate(Tabulation.Of(variable), withNoise: false).ToArray(), rows.Count);
        }

        double[] known = Array.FindAll(rows[variable], value => !double.IsNaN(value));
        double mean = known.Sum() / known.Length;
        double squares = known.Sum(x => (x - mean) * (x - mean));
        return FiguresOf(variable, new GroupMoments(known.Length, mean, squares), rows.Count);
    }

    private static FigureLine WithDashIfUndefined(FigureLine line) =>
        line with
        {
            Cell = own => double.IsNaN(own[0].Value) ? "-" : line.Cell(own),
        };

    private void Add(RowExpression variable, Measure[] pooled, FigureLine[] lines)
    {
        if (pooled[^1].Value > 0)
        {
            lines = [.. lines, new("  missing", own => $"{own[^1].Value:0}")];
        }

        if (!_variables.Exists(entry => entry.Variable.Name == variable.Name))
        {
            lines = Array.ConvertAll(lines, WithDashIfUndefined);
            _variables.Add((variable, new FigureGroup($"'{variable.Name}'", pooled) { Lines = lines }));
        }
    }

    /// <summary>A withheld variable takes those of the same columns with it: the moments of a grade can give its counts.</summary>
    private OwnGroup[] GroupsAt(StudyRows rows)
    {
        var tested = _variables.ConvertAll(entry => (entry.Variable, Objection: ObjectionTo(entry.Variable, rows)));
        var failed = tested.FindAll(test => test.Objection is not null);
        return [.. tested.Select(test => new OwnGroup(FiguresAt(rows, test.Variable), test.Objection ?? OfRelatives(test.Variable)))];

        string? OfRelatives(RowExpression variable) => failed.Find(test => test.Variable.Fields.Overlaps(variable.Fields)).Objection;
    }

    /// <summary>
    /// The groups are tested although no site shows them. If a group were one site's rows and a few others, its pooled totals less that
    /// site's would be those few.
    /// </summary>
    private string? ObjectionTo(RowExpression variable, StudyRows rows) =>
        SiteAnalysis.ObjectionToValues(variable, study, rows, Array.FindAll(by, group => group.Name != variable.Name));
}
