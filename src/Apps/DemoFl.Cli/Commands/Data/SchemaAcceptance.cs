using System.CommandLine;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>Records that an owner who drafts or checks a schema against their table accepts how it reads the columns.</summary>
internal sealed class SchemaAcceptance
{
    private readonly Option<bool> _skip = new("--no-accept")
    {
        Description = "Do not record that your node may read the table with this schema at level strict.",
    };
    private readonly Option<string?> _person = new("--person")
    {
        Description =
            "Record the column that identifies a person, or `none` if each row is a different person. "
            + "Default: as recorded, else a repeated identifier such as patient_id.",
        HelpName = "COLUMN",
    };
    private readonly Option<DirectoryInfo> _state = NodeOwner.StateOption();

    public void AddTo(Command command)
    {
        command.Options.Add(_person);
        command.Options.Add(_skip);
        command.Options.Add(_state);
    }

    /// <summary>The table with the column of persons that its owner names now, or has named before.</summary>
    public OwnTable WithPerson(ParseResult parsed, OwnTable table)
    {
        var choice = parsed.GetValue(_person) switch
        {
            null or "" => PersonFile.Read(table.Path, Path.Exists(table.Path) ? PlaceOf(parsed, table).InState : null),
            "none" => PersonChoice.EachRow,
            var column => new PersonChoice(column),
        };
        return table with { Options = table.Options with { Person = choice } };
    }

    /// <summary>Records the column of persons and accepts the readings, beside the table or else in the state folder.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="table">The table.</param>
    /// <param name="schema">The schema.</param>
    /// <param name="mapping">The owner's mapping, or null.</param>
    /// <param name="warns">Whether to read the table again, and warn of readings that could single out rows.</param>
    public void Record(ParseResult parsed, OwnTable table, TableSchema schema, TableMapping? mapping, bool warns)
    {
        var place = PlaceOf(parsed, table);
        if (parsed.GetValue(_person) is not (null or "") && !TryWrite(place, new PersonFile(table.Options.Person.Column).Write))
        {
            throw new CliException("The table's folder is read-only, so --person was not recorded. Pass your node's --state or --keys.");
        }

        if (parsed.GetValue(_skip))
        {
            return;
        }

        int[] used = [.. schema.Inputs.Concat(schema.Target is { } target ? [target] : [])];
        using var rows = SchemaRows.Open(table.Path, schema, mapping, table.Options, warns ? [.. used] : []);
        ColumnReading[] readings = [.. Enumerable.Range(0, schema.Fields.Length).Select(rows.ReadingOf).OfType<ColumnReading>()];
        foreach (var concerns in warns ? ConcernsIn(rows, used) : [])
        {
            string line = $"Accepted how the schema reads '{rows.ColumnOf(concerns.Key)}'. {string.Join(' ', concerns)}";
            DiagnosticSink.Report(TableCodes.ReadingSinglesOut.Of(schema.Fields[concerns.Key].Name, line));
        }

        if (!TryWrite(place, book => ReadingPins.Accept(book, readings)))
        {
            DiagnosticSink.Report(
                TableCodes.AcceptanceNotRecorded.Of(
                    table.Path,
                    "The table's folder is read-only. To record that your node may use this schema, pass its --state or --keys."
                )
            );
        }
    }

    /// <summary>Keeps the findings about an accepted schema for the owner's page.</summary>
    public void Keep(ParseResult parsed, OwnTable table, StoredCheck check)
    {
        if (!parsed.GetValue(_skip))
        {
            TryWrite(PlaceOf(parsed, table), check.Write);
        }
    }

    /// <summary>Keeps the path of the mapping that the table needs; null if it needs none.</summary>
    public void KeepMapping(ParseResult parsed, OwnTable table, TableSchema schema, string? mapping)
    {
        if (!parsed.GetValue(_skip))
        {
            var place = PlaceOf(parsed, table);
            string[] books = [place.Beside, place.InState];
            if (mapping is null && books.Any(book => CheckedMapping.ChangesOtherColumns(book, schema)))
            {
                return;
            }

            if (Directory.Exists(Path.GetDirectoryName(place.InState)))
            {
                TryWrite(place.InState, book => CheckedMapping.Write(book, file: null));
            }

            TryWrite(place, book => CheckedMapping.Write(book, mapping));
        }
    }

    private static IGrouping<int, string>[] ConcernsIn(SchemaRows rows, int[] fields)
    {
        try
        {
            return [.. ReadingSurvey.Concerns(rows, fields.Where(field => rows.PositionOf(field) >= 0), CancellationToken.None)];
        }
        catch (InvalidDataException)
        {
            // The check reports the cell that cannot be read.
            return [];
        }
    }

    private DisclosureLogPlace PlaceOf(ParseResult parsed, OwnTable table) =>
        new(OwnerTableSource.BookOf(table.Path, parts: 1, part: 0), parsed.GetValue(_state)!.FullName);

    private static bool TryWrite(DisclosureLogPlace place, Action<string> write) =>
        TryWrite(place.Beside, write) || (Directory.Exists(place.State) && TryWrite(place.InState, write));

    private static bool TryWrite(string book, Action<string> write)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(book)!);
            write(book);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
