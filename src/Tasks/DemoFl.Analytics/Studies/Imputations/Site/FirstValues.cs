using DemoFl.Learning;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>The values with which a site's chains begin.</summary>
internal static class FirstValues
{
    /// <summary>The sets of rows that lack one value of a column: single rows, or whole units.</summary>
    public static int[][] GapsOf(StudyRows rows, IncompleteColumn column, ChainDesign design)
    {
        double[] values = rows[column.Source.Values];
        var cells = column.IsOfUnits ? design.Survey.UnitsAt(rows)?.Rows : null;
        var gaps = cells ?? Enumerable.Range(0, rows.Count).Chunk(1);
        return [.. gaps.Where(gap => Array.TrueForAll(gap, row => double.IsNaN(values[row])))];
    }

    /// <summary>The rows with a typical value in each gap, for which all of the question's variables are defined.</summary>
    /// <exception cref="NoAnswerException">A variable is undefined in some row.</exception>
    public static StudyRows Fill(StudyRows rows, ChainDesign design)
    {
        var fields = design.Columns.ToDictionary(column => column.Source.Field, column => Filled(rows, column, design));
        var variables = design.Imputation.Imputed.Concat(design.Imputation.Predictors).Where(variable => variable.Column is null);
        var readers = variables.Select(variable => (Variable: variable, ValueAt: rows.With(fields).ReaderOf(variable))).ToArray();
        foreach (var column in design.Columns)
        {
            var reading = readers.Where(reader => reader.Variable.Fields.Contains(column.Source.Field));
            Func<int, double>[] own = [.. reading.Select(reader => reader.ValueAt)];
            MakeDefined(fields[column.Source.Field], GapsOf(rows, column, design), column.Typical, own);
        }

        foreach (var (variable, valueAt) in readers)
        {
            RequireDefined(variable, Enumerable.Range(0, rows.Count).Select(valueAt));
        }

        return rows.With(fields);
    }

    /// <summary>A unit's value, if it has one, also stands for its rows that lack it.</summary>
    private static double[] Filled(StudyRows rows, IncompleteColumn column, ChainDesign design)
    {
        double[] values = [.. rows[column.Source.Values]];
        int[][]? units = column.IsOfUnits ? design.Survey.UnitsAt(rows)?.Rows : null;
        foreach (int[] unit in units ?? [])
        {
            double known = unit.Select(row => values[row]).FirstOrDefault(double.IsFinite, double.NaN);
            Array.ForEach(unit, row => values[row] = double.IsNaN(values[row]) ? known : values[row]);
        }

        return Array.ConvertAll(values, value => double.IsNaN(value) ? column.Typical[0] : value);
    }

    private static void MakeDefined(double[] values, int[][] gaps, double[] candidates, Func<int, double>[] variables)
    {
        foreach (int[] gap in gaps)
        {
            for (int next = 1; next < candidates.Length && Array.Exists(gap, IsUndefined); next++)
            {
                Array.ForEach(gap, row => values[row] = candidates[next]);
            }
        }

        bool IsUndefined(int row) => Array.Exists(variables, valueAt => double.IsNaN(valueAt(row)));
    }

    private static void RequireDefined(RowExpression variable, IEnumerable<double> values)
    {
        if (values.Any(double.IsNaN))
        {
            throw new NoAnswerException(
                $"'{variable.Name}' is undefined in some rows that have its columns, so no imputation can complete it; give cut the outer "
                    + "edges -Inf and Inf, exclude those rows with a filter, or name it in complete"
            );
        }
    }
}
