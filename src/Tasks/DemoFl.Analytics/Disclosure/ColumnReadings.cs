using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Lets the owner decide how columns are read, since a schema can regroup rows, drop them or probe their values. A column has one first
/// reading, which is pinned whether it fits or not. Any other needs the owner's acceptance.
/// </summary>
internal sealed class ColumnReadings
{
    private readonly OwnerTableSource _source;
    private readonly TableSchema _schema;
    private readonly (int Field, ColumnReading Reading)[] _asked;
    private readonly ColumnReading[] _accepted;
    private readonly Dictionary<string, bool> _holds = new() { [""] = true };
    private readonly ILookup<int, string> _concerns;

    private ColumnReadings(OwnerTableSource source, SchemaRows rows, IEnumerable<int> fields, CancellationToken cancellation)
    {
        _source = source;
        _schema = rows.Schema;
        var asked = fields.Distinct().Select(field => (Field: field, Reading: rows.ReadingOf(field)!));
        _asked = [.. asked.Where(entry => entry.Reading is not null)];

        // The owner may have checked the schema where the table's folder is writable, and the node see it read-only or in parts.
        string[] books = [source.Book, OwnerTableSource.BookOf(source.Path, parts: 1, part: 0)];
        var acceptedPins = books.Distinct().SelectMany(book => ReadingPins.Read(ReadingPins.AcceptedOf(book)).Pins);
        _accepted = [.. acceptedPins.Select(pin => pin.Reading)];

        var pins = ReadingPins.Read(ReadingPins.PinnedOf(source.Book));
        int[] undecided = [.. _asked.Where(a => InForce(pins, a.Reading) is []).Select(a => a.Field)];
        using var surveyed = undecided is [] ? null : source.Open(_schema, undecided);
        surveyed?.TrackPersons(source.Person);
        _concerns = surveyed is null ? undecided.ToLookup(f => f, _ => "") : ReadingSurvey.Concerns(surveyed, undecided, cancellation);
    }

    /// <summary>A line for the owner on each field: its reading, or the difference from the pinned one. Nothing is recorded.</summary>
    /// <returns>The lines, and the columns whose reading could select rows.</returns>
    public static (string[] Lines, string[] Doubtful) Describe(OwnerTableSource source, TableSchema schema, IReadOnlyList<int> fields)
    {
        using var rows = source.Open(schema, fields);
        var readings = new ColumnReadings(source, rows, fields, default);
        var pins = ReadingPins.Read(ReadingPins.PinnedOf(source.Book));
        string[] lines = [.. readings._asked.Select(asked => readings.LineOf(pins, asked)).Distinct()];
        var doubtful = readings._asked.Where(asked => readings.IsDoubtful(pins, asked.Field, asked.Reading));
        return (lines, [.. doubtful.Select(asked => asked.Reading.Column)]);
    }

    /// <summary>Accepts how the schema reads these fields, for as long as a request stays approved.</summary>
    public static void AcceptWith(Ask request, OwnerTableSource source, TableSchema schema, IReadOnlyList<int> fields)
    {
        using var rows = source.Open(schema, fields);
        ReadingPins.Update(OwnerBook.Open(source.Book), source.Book, pins =>
        {
            foreach (var reading in fields.Select(rows.ReadingOf).OfType<ColumnReading>())
            {
                pins.Add(new ReadingPin(reading, request.Id));
            }
        });
    }

    /// <summary>Pins the first readings, before any answer or refusal can depend on them.</summary>
    /// <returns>The request for the readings that the owner has not accepted, not yet submitted; null if there are none.</returns>
    public static Ask? Pin(OwnerTableSource source, SchemaRows rows, IEnumerable<int> fields, CancellationToken cancellation)
    {
        var readings = new ColumnReadings(source, rows, fields, cancellation);
        var key = rows.Schema.Identifier is { } identifier ? rows.ReadingOf(identifier) : null;
        Ask? request = null;
        ReadingPins.Update(OwnerBook.Open(source.Book), source.Book, pins =>
        {
            request = readings.Pin(pins);
            source.Consent.RequireEarlier(readings.ApprovalsOf(pins));
            if (key is not null && readings.IsFirst(pins, key))
            {
                pins.Add(new ReadingPin(key));
            }
        });
        return request;
    }

    private Ask? Pin(ReadingPins pins)
    {
        // The terms name the schema's fields and not the file's columns, so that the ID is the same at every site.
        var terms = _asked.Select(a => $"{_schema.Fields[a.Field].Name}: {a.Reading.Describe()}\n").Order(StringComparer.Ordinal);
        var request = new Ask(AskKind.Reading, string.Concat(terms), Title: "");
        List<string> unreviewed = [];
        var open = new List<(string Column, string Line)>();
        foreach (var (field, reading) in _asked)
        {
            bool isFirst = IsFirst(pins, reading);
            if (Array.Exists(InForce(pins, reading), reading.IsSameAs))
            {
                // The node's own file must know the column, too: losing the owner's must not allow another first reading.
                pins.Pins.AddRange(pins.Pins.Exists(pin => pin.Reading.Column == reading.Column) ? [] : [new ReadingPin(reading)]);
            }
            else if (isFirst && !_concerns.Contains(field) && !reading.Properties.ContainsKey(ColumnReading.BypassesMapping))
            {
                unreviewed.Add(reading.Column);
                pins.Add(new ReadingPin(reading));
            }
            else if (!pins.Pins.Exists(pin => pin.Reading.Column == reading.Column) && Array.Exists(_accepted, reading.Widens))
            {
                // Only once, because a series of wider bounds could find a value that has been added since.
                unreviewed.Add(reading.Column);
                pins.Add(new ReadingPin(reading));
            }
            else if (Holds(request.Id))
            {
                pins.Add(new ReadingPin(reading, request.Id));
            }
            else
            {
                // A refused first reading is pinned, too. Otherwise a series of them could probe which values occur.
                open.Add((reading.Column, LineOf(pins, (field, reading))));
                pins.Pins.AddRange(isFirst ? [new ReadingPin(reading, request.Id)] : []);
                continue;
            }

            pins.KeysOf(reading.Column, _schema.Fields[field]);
        }

        if (unreviewed is not [] && _source.AsksOwner && !_source.IsOwnJob)
        {
            TableRead.Warn(
                _source.Path,
                TableCodes.SchemaNotReviewed.Of(
                    string.Join(", ", unreviewed),
                    $"A schema that you have not checked now fixes the bounds and categories of {FieldDraft.Quoted(unreviewed)}. "
                        + "The analyst learns whether your values fit them. Review a schema with `demofl data check`."
                )
            );
        }

        if (open is [])
        {
            return null;
        }

        string[] openColumns = [.. open.Select(entry => entry.Column)];
        string[] askedColumns = [.. _asked.Select(asked => asked.Reading.Column)];
        return request with
        {
            Title = $"A schema's reading of {FieldDraft.Quoted(openColumns.Distinct())}",
            Details = [.. open.Select(entry => entry.Line).Distinct()],
            Summary = RequestRatings.OfReading(openColumns, askedColumns),
        };
    }

    /// <summary>The IDs of the approvals without which the job's readings would not be in force.</summary>
    private IEnumerable<string> ApprovalsOf(ReadingPins pins)
    {
        foreach (var (_, reading) in _asked.Where(asked => !Array.Exists(_accepted, asked.Reading.IsSameAs)))
        {
            var inForce = pins.Pins.FindAll(pin => pin.Reading.IsSameAs(reading) && Holds(pin.Request));
            if (inForce is [var first, ..] && inForce.TrueForAll(pin => pin.Request is not ""))
            {
                yield return first.Request;
            }
        }
    }

    private bool Holds(string request)
    {
        if (!_holds.TryGetValue(request, out bool holds))
        {
            holds = _source.Consent.IsApproved(request);
            _holds[request] = holds;
        }

        return holds;
    }

    private bool IsDoubtful(ReadingPins pins, int field, ColumnReading reading)
    {
        var inForce = InForce(pins, reading);
        if (inForce is [])
        {
            return _concerns.Contains(field) || reading.Properties.ContainsKey(ColumnReading.BypassesMapping);
        }

        return !Array.Exists(inForce, other => reading.IsSameAs(other) || reading.Widens(other));
    }

    /// <summary>Outside a project, that project's reading is judged as if it were the first.</summary>
    private bool IsFirst(ReadingPins pins, ColumnReading reading)
    {
        var earlier = pins.Pins.Where(pin => !pin.Reading.IsSameAs(reading) || !_source.Consent.IsOfOtherProject(pin.Request));
        return !_accepted.Concat(earlier.Select(pin => pin.Reading)).Any(other => other.Column == reading.Column);
    }

    private ColumnReading[] InForce(ReadingPins pins, ColumnReading reading)
    {
        var accepted = _accepted.Where(other => other.Column == reading.Column);
        var pinned = pins.Pins.Where(pin => pin.Reading.Column == reading.Column && Holds(pin.Request));
        return [.. accepted, .. pinned.Select(pin => pin.Reading)];
    }

    private string LineOf(ReadingPins pins, (int Field, ColumnReading Reading) asked)
    {
        var (field, reading) = asked;
        var differences = InForce(pins, reading).Select(other => reading.ChangesFrom(other).ToArray());
        string[]? changes = differences.MinBy(list => list.Length);
        return changes is null or []
            ? string.Join(' ', _concerns[field].Prepend($"'{reading.Column}' is read as {reading.InWords()}."))
            : $"'{reading.Column}' is read differently: {string.Join("; ", changes)}.";
    }
}
