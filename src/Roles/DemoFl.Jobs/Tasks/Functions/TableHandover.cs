using System.Collections.Immutable;
using System.Text;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

/// <summary>A site's cohort as a job's code gets it, with the facts for the owner.</summary>
/// <param name="Value">The columns and rows.</param>
/// <param name="Persons">The persons in the cohort.</param>
/// <param name="AllPersons">The persons in the whole table.</param>
/// <param name="Sketch">The cohort for the disclosure log.</param>
internal sealed record HandedTable(TableValue Value, int Persons, int AllPersons, Lazy<CohortSketch> Sketch)
{
    /// <summary>The words for <see cref="RequestSummary.Persons"/>.</summary>
    public string Share => $"{Persons:N0} of your {AllPersons:N0} persons";

    /// <summary>The person of each row of the cohort; null if each row is another person.</summary>
    public Persons? PersonOfRow { get; init; }

    /// <summary>The index of each row of the cohort in the whole table.</summary>
    public int[] Cohort { get; init; } = [];

    /// <summary>The rows of the whole table.</summary>
    public int AllRows { get; init; }
}

/// <summary>
/// Reads a table for a job's code as a study does: through the schema, the owner's mapping and the cohort. The columns and their types
/// follow from the request alone, so they are the same at every site. Immutable.
/// </summary>
internal sealed class TableHandover
{
    private const double MillisecondsADay = 86_400_000;

    private readonly TableSchema _schema;
    private readonly RowExpression? _filter;
    private readonly RowExpression[] _required;

    /// <summary>The schema's columns in its order, and then the derived ones.</summary>
    private readonly RowExpression[] _columns;

    /// <summary>The keys and the columns of free text that are handed over, by their names.</summary>
    private readonly Dictionary<string, int> _texts = [];

    /// <param name="request">A request with a schema.</param>
    /// <exception cref="FormatException">The cohort or the text columns do not fit the schema.</exception>
    /// <exception cref="InvalidDataException">The schema is invalid.</exception>
    public TableHandover(FunctionsRequest request)
        : this(request.Schema!, request.Where, request.Derive, request.Complete, request.TextColumns) { }

    /// <summary>Takes the schema's text and the job keys of the same names, with null for those that are not set.</summary>
    public TableHandover(string schema, string? where, string? derive, string? complete, string[] textColumns)
    {
        _schema = TableSchema.Parse(Encoding.UTF8.GetBytes(schema));
        var scope = new ExpressionScope(_schema);
        if (derive is not null)
        {
            scope.Define(derive);
        }

        _filter = where is null ? null : scope.Bind(where).RequireCondition();
        _required = complete is null ? [] : ListOf(complete, scope);
        Array.ForEach(textColumns, name => _texts[name] = TextFieldOf(name));
        var fields = _schema.Fields.Where((field, index) => !IsText(index) || _texts.ContainsKey(field.Name));
        _columns = [.. fields.Select(field => scope.BindGroup(field.Name)), .. scope.Derived];
        if (_columns is [])
        {
            throw new FormatException("The schema has only keys and free text, which are withheld. Name some of them in text-columns.");
        }
    }

    public string[] ColumnNames => Array.ConvertAll(_columns, column => column.Name);

    /// <summary>The names of the schema's fields, without the derived columns.</summary>
    public IEnumerable<string> FieldNames => _schema.Fields.Select(column => column.Name);

    public IEnumerable<string> CategoryNames =>
        _columns.Where(column => column.Type == FieldType.Category).SelectMany(column => column.Levels);

    /// <summary>The keys and the columns of free text that the code does not get.</summary>
    public string[] WithheldNames
    {
        get
        {
            var included = _schema.Fields.Where(column => !column.IsExcluded);
            return [.. included.Select(column => column.Name).Except(ColumnNames)];
        }
    }

    /// <summary>The schema's open questions about the columns, any of which the code may use.</summary>
    public IEnumerable<Diagnostic> Warnings => OpenQuestions.WarningsFor(_schema, _columns.SelectMany(column => column.Fields));

    /// <summary>
    /// The refusal of a small cohort. An empty one gets the same words: its zeros would hide no other site, and other words would tell
    /// whether one person is there.
    /// </summary>
    public static string TooFew(int minRows) =>
        $"its cohort has no rows, or fewer than {minRows} persons; widen the cohort, or leave this site out";

    /// <summary>Reads an analyst's sample. It keeps the rows that the filter would reject, because a sample may have no others.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public static HandedTable ReadSample(FunctionsRequest request, string path)
    {
        var sample = Datasets.TableOf(path, DatasetLimits.None) with { KeepsBook = false };
        return new TableHandover(request with { Where = null }).Read(sample, CancellationToken.None);
    }

    /// <exception cref="NoAnswerException">The owner's policy withholds a column.</exception>
    /// <exception cref="InvalidDataException">The file does not fit the schema; the message may quote it.</exception>
    public HandedTable Read(OwnerTableSource source, CancellationToken cancellation)
    {
        ImmutableArray<int> fields = [.. _columns.SelectMany(column => column.Fields).Distinct().Order()];
        using var rows = Open(source, fields);
        var person = source.Person;
        RequireWithheld(person, rows, fields.Except(_texts.Values));
        rows.TrackPersons(person);
        var texts = _texts.Values.ToDictionary(field => field, _ => new List<string?>());
        ulong salt = source.KeepsBook ? OwnerBook.Open(source.Book).Salt : 0;
        var table = OwnerTable.Read(rows, fields, source.Path, salt, TakeIfOwn, cancellation);
        int[] cohort = CohortOf(table);
        var value = new TableValue(cohort.Length, Array.ConvertAll(_columns, ColumnOf));
        int persons = table.Persons?.CountIn(cohort) ?? cohort.Length;
        var sketch = new Lazy<CohortSketch>(() => CohortSketch.Of(table, fields, cohort));
        return new HandedTable(value, persons, table.Persons?.Count ?? table.Rows, sketch)
        {
            PersonOfRow = table.Persons?.Among(cohort),
            Cohort = cohort,
            AllRows = table.Rows,
        };

        // The table keeps only the hashes of texts, so they are taken while the reader is at their row.
        bool TakeIfOwn(long row)
        {
            if (row % source.Parts != source.Part)
            {
                return false;
            }

            foreach (var (field, cells) in texts)
            {
                cells.Add(double.IsNaN(rows[field]) ? null : rows.TextOf(field));
            }

            return true;
        }

        ValueColumn ColumnOf(RowExpression column)
        {
            if (_texts.TryGetValue(column.Name, out int field))
            {
                string?[] cells = Array.ConvertAll(cohort, row => texts[field][row]);
                return new ValueColumn(column.Name, ColumnKind.Text) { Texts = cells };
            }

            return Typed(column, [.. cohort.Select(ReaderOf(column, table))]);
        }
    }

    /// <summary>The fields whose exact names the owner has written, in the table's header or in the mapping. It reads no rows.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    public string[] OwnersColumns(OwnerTableSource source)
    {
        using var rows = Open(source, []);
        return [.. FieldNames.Where(IsOwners)];

        // The option label maps the target, whatever the analyst has named it.
        bool IsOwners(string name, int field)
        {
            bool isMapped = field != _schema.Target && rows.MappingOf(field).Column is not null;
            return isMapped || (rows.PositionOf(field) >= 0 && rows.ColumnOf(field) == name);
        }
    }

    private static ValueColumn Typed(RowExpression column, double[] values) =>
        column switch
        {
            { Type: FieldType.Category } => new(column.Name, ColumnKind.Category) { Numbers = values, Levels = [.. column.Levels] },
            { Type: FieldType.Date, Column.Source.Type: "datetime" } => new(column.Name, ColumnKind.Timestamp)
            {
                Numbers = Array.ConvertAll(values, days => Math.Round(days * MillisecondsADay) / 1000),
            },
            { Type: FieldType.Date } => new(column.Name, ColumnKind.Date) { Numbers = values },
            { Type: FieldType.YesNo } => new(column.Name, ColumnKind.Boolean) { Numbers = values },
            _ => new(column.Name, ColumnKind.Number) { Numbers = values },
        };

    private static Func<int, double> ReaderOf(RowExpression variable, OwnerTable table) =>
        OwnerTable.ReaderOf(variable, field => table[field]);

    /// <summary>A column's name may have characters that an expression would have to quote.</summary>
    private static RowExpression[] ListOf(string list, ExpressionScope scope)
    {
        string[] names = list.Split(',', StringSplitOptions.TrimEntries);
        return names.All(scope.Has) ? Array.ConvertAll(names, scope.Bind) : Array.ConvertAll(ExpressionParser.ParseList(list), scope.Bind);
    }

    /// <summary>Leaving out a withheld column would give the sites unlike tables, in which dropna() keeps unlike rows.</summary>
    private SchemaRows Open(OwnerTableSource source, ImmutableArray<int> fields)
    {
        try
        {
            return source.Open(_schema, fields);
        }
        catch (NoAnswerException barred)
        {
            throw new NoAnswerException($"{barred.Message}; set \"exclude\": true for it in the schema", barred);
        }
    }

    /// <summary>The analyst writes the schema, and could declare the owner's identifier of persons as an ordinary number.</summary>
    private void RequireWithheld(PersonChoice person, SchemaRows rows, IEnumerable<int> fields)
    {
        if (!person.IsDecided || person == PersonChoice.EachRow)
        {
            return;
        }

        int identifier = SchemaRows.ColumnOf(rows.Table, person.Column, mapped: null);
        if (identifier >= 0 && fields.FirstOrDefault(other => rows.PositionOf(other) == identifier, -1) is >= 0 and var field)
        {
            throw new NoAnswerException(
                $"its owner has stated that '{_schema.Fields[field].Name}' identifies persons; make it the schema's primaryKey or a "
                    + "string, which only text-columns hands over"
            );
        }
    }

    /// <summary>A row whose filter is unknown is left out.</summary>
    private int[] CohortOf(OwnerTable table)
    {
        var passes = ReaderOf(_filter ?? RowExpression.One, table);
        var required = Array.ConvertAll(_required, variable => ReaderOf(variable, table));
        return Array.FindAll(table.All, row => passes(row) > 0 && IsComplete(row));

        bool IsComplete(int row) => !Array.Exists(required, valueAt => double.IsNaN(valueAt(row)));
    }

    private bool IsText(int field) => field == _schema.Identifier || _schema.Fields[field].Type == FieldType.Text;

    private int TextFieldOf(string name)
    {
        foreach (var (index, field) in _schema.Fields.Index())
        {
            if (field.Name == name && IsText(index) && !field.IsExcluded)
            {
                return index;
            }
        }

        throw new FormatException(
            $"text-columns has '{Reporting.TextTable.Printable(name)}', which is neither the schema's key nor one of its columns of free "
                + "text. Leave it out: the functions get all other columns that the schema does not exclude."
        );
    }
}
