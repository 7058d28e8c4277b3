using System.Globalization;
using System.Text.RegularExpressions;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>A request to count the cohort's rows by cell.</summary>
/// <param name="Variables">The values that decide a row's cell.</param>
/// <param name="Labels">One per cell. They key the noise, so that asking again in another order does not redraw it.</param>
/// <param name="Classify">Prepares the function from a row's index to its cell, or to -1 for none.</param>
internal sealed partial record Tabulation(RowExpression[] Variables, string[] Labels, Func<StudyRows, Func<int, int>> Classify)
{
    /// <summary>
    /// Reduces the summed counts to as many numbers that may be stored and sent to the parties. Only the coordinator sees its input.
    /// </summary>
    public Func<long[], long[]> Redact { get; init; } = counts => counts;

    /// <summary>Whether the counts are compared with the minimum, and so count persons or <see cref="Analysis.Unit"/>s.</summary>
    public bool IsScreen { get; init; }

    /// <summary>For a screen whose counts are added up, the minimum of <see cref="PersonRows.Mergeable"/>; otherwise 0.</summary>
    public int MergedUpTo { get; init; }

    /// <summary>Whether a row also counts in all cells after its own. Not for a screen, whose persons do not add up.</summary>
    public bool IsCumulative { get; init; }

    /// <summary>The cross table of categorical variables, the last varying fastest. Without variables, one cell of all rows.</summary>
    public static Tabulation Of(params RowExpression[] factors)
    {
        IEnumerable<string> labels = [""];
        labels = factors.Aggregate(labels, (before, f) =>
            before.SelectMany(_ => f.Levels.Index(), (a, level) => $"{a} {NameOf(f)}={LabelOf(f, level.Index)}".TrimStart())
        );
        return new Tabulation(factors, [.. labels], rows =>
        {
            double[][] columns = Array.ConvertAll(factors, factor => rows[factor]);
            return row =>
            {
                double cell = 0;
                for (int i = 0; i < columns.Length; i++)
                {
                    cell = (cell * factors[i].Levels.Length) + columns[i][row];
                }

                return double.IsNaN(cell) ? -1 : (int)cell;
            };
        });
    }

    /// <summary>
    /// The cells' keys for a site's noise: the labels, with columns and categories named as its disclosure log knows them.
    /// </summary>
    public IEnumerable<string> KeysIn(OwnerTable table) =>
        Labels.Select(label =>
            Placeholder()
                .Replace(label, match =>
                {
                    var keys = table.KeysOf(int.Parse(match.Groups["field"].ValueSpan, CultureInfo.InvariantCulture));
                    return match.Groups["level"] is { Success: true } level
                        ? keys.Levels[int.Parse(level.ValueSpan, CultureInfo.InvariantCulture)]
                        : keys.Name;
                })
        );

    /// <summary>Counts only the rows of one category.</summary>
    public Tabulation InGroup(RowExpression factor, int level) => Where(factor, LabelOf(factor, level), value => value == level);

    /// <summary>Counts only rows whose value meets a condition.</summary>
    public Tabulation Where(RowExpression variable, string condition, Func<double, bool> holds) =>
        new([.. Variables, variable], Array.ConvertAll(Labels, label => $"{label} {condition}"), rows =>
        {
            var cellOf = Classify(rows);
            double[] values = rows[variable];
            return row => holds(values[row]) ? cellOf(row) : -1;
        });

    /// <summary>Counts nothing in the cells that are not selected.</summary>
    public Tabulation Only(bool[] cells) =>
        this with
        {
            Classify = rows =>
            {
                var cellOf = Classify(rows);
                return row => cellOf(row) is >= 0 and int cell && cells[cell] ? cell : -1;
            },
        };

    /// <summary>
    /// Counts only rows whose value differs from the site's most frequent one in their cell. If those are few, a sum gives them away.
    /// </summary>
    public Tabulation Varying(RowExpression number) =>
        new([.. Variables, number], Array.ConvertAll(Labels, label => $"{label} varying"), rows =>
        {
            var cellOf = Classify(rows);
            double[] values = rows[number];
            int CellOfValue(int row) => double.IsNaN(values[row]) ? -1 : cellOf(row);

            // A person with many rows must not make their own value the most frequent one.
            int[]? voters = rows.Persons?.FirstInCells(Labels.Length, CellOfValue).Select(first => first.Index).ToArray();
            int[] cells = new int[rows.Count];
            for (int row = 0; row < cells.Length; row++)
            {
                cells[row] = CellOfValue(row);
            }

            double[] modes = voters is null
                ? CellModes.Of(values, cells, Labels.Length)
                : CellModes.Of(ColumnMath.Gather(values, voters), Array.ConvertAll(voters, row => cells[row]), Labels.Length);
            return row => cells[row] is >= 0 and int cell && values[row] != modes[cell] ? cell : -1;
        });

    private static string NameOf(RowExpression factor) => factor.Column is null ? factor.Name : $"\0{factor.Fields.Min}\0";

    /// <summary>A column's categories may have been reordered or merged since it was read.</summary>
    private static string LabelOf(RowExpression factor, int level)
    {
        string label = factor.Levels[level] == factor.OtherLabel ? RareCategories.Other : factor.Levels[level];
        return factor.Column?.Levels.IndexOf(label) is >= 0 and int index ? $"\0{factor.Fields.Min}:{index}\0" : label;
    }

    [GeneratedRegex(@"\x00(?<field>[0-9]+)(:(?<level>[0-9]+))?\x00", RegexOptions.ExplicitCapture)]
    private static partial Regex Placeholder();
}
