using DemoFl.Tables.Expressions;

namespace DemoFl.Tables;

/// <summary>
/// Follows the reading of a table for a job. It refuses the table if the result would be wrong although no cell violates the schema, and
/// otherwise words the doubts for the owner. Under differential privacy, no row decides a refusal.
/// </summary>
internal sealed class JobSurvey
{
    private readonly SchemaRows _rows;
    private readonly (int Field, ValueSurvey Values, ValueGuard Guard)[] _columns;

    /// <param name="rows">A table of which no row has been read.</param>
    /// <param name="fields">The numbers and dates that are read.</param>
    public JobSurvey(SchemaRows rows, IEnumerable<int> fields)
    {
        _rows = rows;
        _columns =
        [
            .. from index in fields
            let field = rows.Schema.Fields[index]
            let mapping = rows.MappingOf(index)
            select (index, new ValueSurvey(field, mapping), new ValueGuard(field, mapping)),
        ];
    }

    /// <summary>Whether the job uses the schema's inputs and the rows' filter.</summary>
    public bool IsForModel { get; init; }

    public int[] FieldsInUtc => [.. _columns.Where(column => column.Values.IsInUtc).Select(column => column.Field)];

    public IEnumerable<Diagnostic> Warnings => _columns.SelectMany(column => column.Values.Warnings()).Concat(WarningsOfZone());

    /// <summary>The columns with an evident missing-value code that nobody has declared, each with that cell.</summary>
    public IEnumerable<(string Column, string Cell)> UndeclaredCodes =>
        from column in _columns
        let cell = column.Guard.UndeclaredCode(column.Values)
        where cell is not null
        select (_rows.Schema.Fields[column.Field].Name, cell);

    private string Path => _rows.Table.Path;

    /// <summary>Call it before the first row is read.</summary>
    /// <exception cref="MisfitException">The table is refused.</exception>
    public void Begin()
    {
        if (_rows.Clamps)
        {
            Array.ForEach(_columns, column => column.Guard.RequireAnswers(Path));
        }
    }

    /// <summary>Takes the current row.</summary>
    public void Add()
    {
        foreach (var (field, values, guard) in _columns)
        {
            values.Add(_rows, field);
            guard.Add(_rows[field]);
        }
    }

    /// <summary>Call it after the last row.</summary>
    /// <param name="summaryLine">See <see cref="DataRows.ClosingSummaryLine"/>.</param>
    /// <exception cref="MisfitException">The table is refused.</exception>
    public void End(int? summaryLine)
    {
        if (_rows.Clamps)
        {
            return;
        }

        if (summaryLine is { } line)
        {
            throw new MisfitException(
                $"{Path}:{line}: the last row is labelled as a summary, but does not match the rows above. Remove it. "
                    + "If it is data, put \"keepTotals\": true into the mapping."
            )
            {
                Told = "its table ends with a row that is labelled as a summary; its owner must remove it, or declare it to be data",
            };
        }

        Array.ForEach(_columns, column => column.Guard.RequireMeant(Path, column.Values));
        if (MisreadTimes() is { } field)
        {
            throw new MisfitException($"{Path}: {TextOfZone(field)}") { Told = UtcTimes.Told(field) };
        }
    }

    private static string TextOfZone(SchemaField field) =>
        $"'{Misfit.Shown(field.Name)}' has times in UTC, and the job depends on their hours or days. {UtcTimes.Remedy}";

    /// <summary>Only a job with differential privacy gets this far with such times.</summary>
    private Diagnostic[] WarningsOfZone() => MisreadTimes() is { } field ? [TableCodes.TimesInUtc.Of(field.Name, TextOfZone(field))] : [];

    private SchemaField? MisreadTimes()
    {
        if (!IsForModel)
        {
            return null;
        }

        var schema = _rows.Schema;
        var scope = new ExpressionScope(schema);
        var inputs = FieldsInUtc.Intersect(schema.Inputs).Select(field => scope.Bind(schema.Fields[field].Name));
        return UtcTimes.FindMisread(schema, FieldsInUtc, _rows.Filter is { } filter ? inputs.Append(filter.Condition) : inputs);
    }
}
