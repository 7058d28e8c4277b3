using System.CommandLine;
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
    private readonly Option<DirectoryInfo> _state = NodeOwner.StateOption();

    public void AddTo(Command command)
    {
        command.Options.Add(_skip);
        command.Options.Add(_state);
    }

    /// <summary>Accepts the readings, beside the table or else in the state folder.</summary>
    /// <param name="parsed">The command line.</param>
    /// <param name="table">The table.</param>
    /// <param name="schema">The schema.</param>
    /// <param name="mapping">The owner's mapping, or null.</param>
    /// <param name="warns">Whether to read the table again, and warn of readings that could single out rows.</param>
    public void Record(ParseResult parsed, OwnTable table, TableSchema schema, TableMapping? mapping, bool warns)
    {
        if (parsed.GetValue(_skip))
        {
            return;
        }

        var error = parsed.InvocationConfiguration.Error;
        int[] used = [.. schema.Inputs.Concat(schema.Target is { } target ? [target] : [])];
        using var rows = SchemaRows.Open(table.Path, schema, mapping, table.Options, warns ? [.. used] : []);
        ColumnReading[] readings = [.. Enumerable.Range(0, schema.Fields.Length).Select(rows.ReadingOf).OfType<ColumnReading>()];
        foreach (var concerns in warns ? ConcernsIn(rows, used) : [])
        {
            string line = $"Accepted how the schema reads '{rows.ColumnOf(concerns.Key)}'. {string.Join(' ', concerns)}";
            error.WriteLine(TextTable.Printable(line));
        }

        var place = new DisclosureLogPlace(OwnerTableSource.BookOf(table.Path, parts: 1, part: 0), parsed.GetValue(_state)!.FullName);
        if (!TryAccept(place.Beside, readings) && !(Directory.Exists(place.State) && TryAccept(place.InState, readings)))
        {
            error.WriteLine("The table's folder is read-only. To record that your node may use this schema, pass its --state or --keys.");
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

    private static bool TryAccept(string book, ColumnReading[] readings)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(book)!);
            ReadingPins.Accept(book, readings);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
