namespace DemoFl.Tables;

/// <summary>An owner's statement of which column identifies a person.</summary>
/// <param name="Column">The file's column; empty if none is named.</param>
/// <param name="IsDecided">Whether the owner has made a statement. Otherwise a repeated identifier is detected.</param>
internal sealed record PersonChoice(string Column, bool IsDecided = true)
{
    public static readonly PersonChoice Undecided = new("", IsDecided: false);

    public static readonly PersonChoice EachRow = new("");

    /// <summary>The detected columns of which the owner has said that they identify no person.</summary>
    public string[] Denied { get; init; } = [];

    /// <summary>Asks the owner about a detected column whose name leaves doubt; null if nobody can be asked.</summary>
    public Action<Persons>? Ask { get; init; }
}

/// <summary>
/// Finds the person of each row while a table is read. It looks at the file's own columns, so no schema or filter has a say. A row without
/// an identifier is a person of its own. Not thread-safe.
/// </summary>
internal sealed class PersonReader
{
    private readonly TableReader _table;
    private readonly PersonChoice _choice;
    private readonly PersonColumn[] _candidates;
    private readonly PersonSearch? _search;
    private (int Rows, Persons? Persons) _found;

    /// <exception cref="InvalidDataException">The table lacks the chosen column.</exception>
    public PersonReader(TableReader table, PersonChoice choice)
    {
        _table = table;
        _choice = choice;
        _candidates = [.. ColumnsOf(table, choice).Select(column => new PersonColumn(table, column))];
        _search = choice.IsDecided ? null : new PersonSearch(table, choice.Denied);
    }

    /// <summary>Whether any column could identify persons. Otherwise the rows need not be read.</summary>
    public bool HasCandidates => _candidates.Length > 0 || _search is { IsOpen: true };

    /// <summary>The number of rows taken.</summary>
    public int Rows { get; private set; }

    /// <summary>Asks the owner to confirm a detected column; empty if there is none.</summary>
    public IEnumerable<Diagnostic> Notes()
    {
        if (!_choice.IsDecided && Find() is { } persons)
        {
            return [Proposal(persons.Column)];
        }

        // A unique column named patient shows that rows are persons, whereas one named id may number visits.
        bool isSettled = Identify() is { } unique && PersonNames.IsCertainForSerials(unique.Column);
        bool namesPersons = _table.Columns.Any(PersonNames.IsCertain);
        return !isSettled && !namesPersons && _search?.FindSuspect() is { } suspect ? [Suspicion(suspect)] : [];
    }

    private static Diagnostic Suspicion(string column) =>
        TableCodes.PersonColumnSuspected.Of(
            column,
            $"'{column}' has repeated values that look like identifiers, but each row counts as a different person. If they "
                + "identify persons, repeat this command with --person and that column, and share no schema that was drafted without it. "
                + "Otherwise pass --person none."
        );

    private static Diagnostic Proposal(string column) =>
        TableCodes.PersonColumnAssumed.Of(
            column,
            $"'{column}' repeats and looks like a person's identifier, so minimum counts and held-out rows go by it. To confirm that or "
                + "name another column, run `demofl data check` with --person COLUMN; if each row is a different person, with --person "
                + "none."
        );

    /// <summary>Takes the table's current row.</summary>
    public void Add()
    {
        Rows++;
        _search?.Add();
        foreach (var candidate in _candidates)
        {
            candidate.Add();
        }
    }

    /// <summary>The persons of the rows taken; null if each row is a different person.</summary>
    public Persons? Find() => Identify() is { } persons && persons.Count < persons.Rows ? persons : null;

    /// <summary>The persons of the rows taken, even if each has one row; null if no column identifies them.</summary>
    public Persons? Identify()
    {
        if (_found.Rows != Rows)
        {
            _found = (Rows, Choose());
        }

        return _found.Persons;
    }

    private Persons? Choose()
    {
        foreach (var candidate in _candidates)
        {
            var persons = candidate.ToPersons();
            bool numbersRows = persons.Count == persons.Rows && PersonNames.MayNumberRows(persons.Column);
            if (_choice.IsDecided || (!numbersRows && candidate.Identifies(persons)))
            {
                return persons;
            }
        }

        return _search?.Find();
    }

    /// <summary>Finds the persons for a job, and tells the owner of what was assumed.</summary>
    /// <param name="hasEpsilon">Whether the job is differentially private. Its rows must not decide anything, so it gets null.</param>
    public Persons? FindForJob(bool hasEpsilon)
    {
        if (Find() is not { } persons)
        {
            return null;
        }

        if (hasEpsilon)
        {
            TableRead.Warn(
                _table.Path,
                TableCodes.EpsilonPerRow.Of(
                    persons.Column,
                    $"'{persons.Column}' repeats, and an epsilon protects a row, not a person: for a person with k rows it is k times as "
                        + "large. Offer one row for each person, or lower max-epsilon."
                )
            );
            return null;
        }

        if (!_choice.IsDecided)
        {
            TableRead.Warn(_table.Path, Proposal(persons.Column));
            if (!PersonNames.IsCertain(persons.Column) && !PersonNames.IsCertainForSerials(persons.Column))
            {
                _choice.Ask?.Invoke(persons);
            }
        }

        return persons;
    }

    private static IEnumerable<int> ColumnsOf(TableReader table, PersonChoice choice)
    {
        if (!choice.IsDecided)
        {
            return PersonNames.Among(table.Columns).Where(column => !choice.Denied.Contains(table.Columns[column]));
        }

        if (choice == PersonChoice.EachRow)
        {
            return [];
        }

        int column = SchemaRows.ColumnOf(table, choice.Column, mapped: null);
        if (column < 0)
        {
            var missing = new InvalidDataException(
                $"{table.Path}: there is no column '{choice.Column}' to identify persons; run `demofl data check` with --person and one of "
                    + "the table's columns, or with --person none."
            );
            TableFailure.Mark(missing);
            throw missing;
        }

        return [column];
    }
}
