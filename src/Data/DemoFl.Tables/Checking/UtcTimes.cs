using DemoFl.Tables.Expressions;

namespace DemoFl.Tables;

/// <summary>
/// Finds the columns in UTC whose zone changes a result. A time's hour, weekday or date depends on the site's zone, which is unknown. The
/// difference of two such times does not.
/// </summary>
internal static class UtcTimes
{
    public const string Remedy = "Export the times in local time. If UTC is meant, put \"asWritten\": true into the column's mapping.";

    /// <summary>The days by which all times are moved. A shift of hours would seldom carry a synthetic date across a threshold.</summary>
    private const double Shift = 20_000.5;

    private const double Tolerance = 1e-6;

    /// <summary>The first such field; null if there is none.</summary>
    /// <param name="schema">The schema.</param>
    /// <param name="inUtc">The fields whose times are in UTC.</param>
    /// <param name="variables">The values that a job uses. A plain date stands for the parts that the schema gives it.</param>
    public static SchemaField? FindMisread(TableSchema schema, IReadOnlyCollection<int> inUtc, IEnumerable<RowExpression> variables)
    {
        foreach (var variable in variables)
        {
            int[] fields = [.. variable.Fields.Intersect(inUtc)];
            if (fields is not [] && DependsOnZone(schema, variable, fields))
            {
                return schema.Fields[fields[0]];
            }
        }

        return null;
    }

    /// <summary>The cause for the analyst, as a clause.</summary>
    public static string Told(SchemaField field) =>
        $"the column '{Misfit.Shown(field.Name)}' has times in UTC, and the job depends on their hours or days; its owner must export "
        + "local times, or confirm UTC with \"asWritten\" in the mapping";

    private static bool DependsOnZone(TableSchema schema, RowExpression variable, int[] fields)
    {
        if (variable.Column is { } column)
        {
            return column.Parts.Any(part => part != DatePart.Day);
        }

        return SyntheticRows.Of(schema, variable.Fields).Any(Changes);

        bool Changes(double[] row)
        {
            double[] shifted = [.. row.Select((value, field) => fields.Contains(field) ? value + Shift : value)];
            double before = variable.Evaluate(row);
            double after = variable.Evaluate(shifted);
            double allowed = Tolerance * Math.Max(1, Math.Abs(before));
            return double.IsNaN(before) != double.IsNaN(after) || Math.Abs(after - before) > allowed;
        }
    }
}
