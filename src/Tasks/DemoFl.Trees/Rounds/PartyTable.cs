using System.Collections.Immutable;
using DemoFl.Analytics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Trees;

/// <summary>Snapshot of a party's dataset at the start of a run.</summary>
/// <param name="Values">The features of each row.</param>
/// <param name="Targets">Regression targets or class indices.</param>
/// <param name="Versions">Column fingerprints for the disclosure log; empty without one.</param>
internal sealed record PartyTable(FloatRows Values, float[] Targets, ImmutableSortedDictionary<string, ColumnVersion> Versions)
{
    /// <summary>Some of the rows before rounding; null unless the table was read from a file.</summary>
    public ValueSample? Sample { get; private init; }

    /// <summary>The person of each row; null if each row is a different person.</summary>
    public Persons? Persons { get; private init; }

    /// <summary>Whether each row counts towards minimums; empty if all do. See <see cref="RowIdentities.OnePerPerson"/>.</summary>
    public bool[] IsCounted { get; private init; } = [];

    /// <summary>Each row's weight; empty if all are 1.</summary>
    public float[] Weights { get; private init; } = [];

    /// <summary>Reads the dataset, skipping rows that lack a target, fail the filter or have the weight 0.</summary>
    /// <remarks>
    /// If it clamps, only a missing column is a mismatch. The owner's approvals are checked for a run that begins, since all of its
    /// parties answer its first round.
    /// </remarks>
    /// <exception cref="NoAnswerException">The filter was not announced, or singles out fewer than minRows persons.</exception>
    /// <exception cref="InvalidDataException">The data does not match the schema; the message lists every mismatch.</exception>
    public static PartyTable Read(
        OwnerTableSource source,
        TableTask task,
        ulong? salt,
        CancellationToken cancellation,
        bool clamps = false,
        int minRows = 0,
        RunId? beginning = null,
        RowWeights? weighing = null
    )
    {
        if (!source.AdmitsFilter(task.FilterText))
        {
            throw new NoAnswerException("the round's filter differs from that of the job that this node joined");
        }

        var schema = task.Schema;
        if (salt is not null && beginning is { } run)
        {
            string text = task.Filter is null ? "trees" : $"trees where {task.FilterText}";
            new TableAdmission(source, run, text).AdmitModel(schema, task.Filter, cancellation);
        }

        var inputs = new TreeInputs(schema);
        var values = new FloatRows(inputs.Features.Length);
        var targets = new List<float>();
        var row = new double[inputs.Features.Length];
        var sample = new ValueSample(source.Path, inputs);
        int target = schema.Target!.Value;
        var fields = schema.Inputs.Add(target);
        var weights = new List<float>();
        using var rows = weighing is null
            ? source.Open(schema, fields)
            : source.Open(weighing.AddTo(schema), fields.Add(schema.Fields.Length));
        var sketches = salt is { } secret ? SketchesOf(rows, fields, source.Book, secret) : [];
        rows.Clamps = clamps;
        rows.Filter = task.Filter;
        if (!rows.HasTarget)
        {
            rows.Misfits.Add(MisfitKind.NoColumn, schema.Fields[target]);
        }

        rows.TrackPersons(source.Person);
        rows.SurveyValues();
        var labelled = new LabelledRows(rows);
        List<int> own = [];
        while (labelled.Read())
        {
            cancellation.ThrowIfCancellationRequested();
            bool isOwn = labelled.Number % source.Parts == source.Part;
            if (isOwn && !double.IsNaN(rows[target]) && weighing?.ValueIn(rows, source.Path) != 0)
            {
                own.Add(labelled.Number);
                inputs.WriteUnrounded(rows, row);
                sample.Offer(values.Count, row);
                values.Add(row);
                targets.Add((float)rows[target]);
                if (weighing is not null)
                {
                    weights.Add(weighing.ValueIn(rows, source.Path));
                }

                foreach (var sketch in sketches)
                {
                    sketch.Version.Add(values.Count, sketch.HashIn(rows));
                }
            }
        }

        if (clamps)
        {
            rows.RequireColumns(source.Path);
        }
        else
        {
            rows.Misfits.RequireNone(source.Path);
        }

        var everyone = rows.FindPersons();
        if (task.Filter is not null && labelled.CountsAmong(everyone).Refusal(minRows, guardsDifferencing: salt is not null) is { } refusal)
        {
            TableAdmission.Concealing(() => source, salt is null ? null : task.Filter, () => throw new NoAnswerException(refusal));
        }

        sample.WarnOfRounding();
        var versions = sketches.DistinctBy(s => s.Name).ToImmutableSortedDictionary(s => s.Name, s => s.Version, StringComparer.Ordinal);
        var table = new PartyTable(values, [.. targets], versions) { Sample = sample, Weights = [.. weights] };
        if (labelled.PersonsAmong(everyone) is null)
        {
            return table;
        }

        var persons = everyone!.Among(own);
        if (salt is not null)
        {
            using var again = source.Open(schema, fields);
            versions = versions.SetItems(SketchByPerson(again, [.. own], persons, sketches, salt.Value, cancellation));
        }

        return table with
        {
            Persons = persons,
            IsCounted = RowIdentities.OnePerPerson(values, table.Targets, persons),
            Versions = versions,
        };
    }

    /// <summary>Empty sketches, keyed as the log knows the columns, so that another name or order of categories hides no change.</summary>
    private static ColumnSketch[] SketchesOf(SchemaRows rows, ImmutableArray<int> fields, string book, ulong salt)
    {
        var pins = ReadingPins.Read(ReadingPins.PinnedOf(book));
        List<ColumnSketch> sketches = [];
        foreach (int index in fields)
        {
            var field = rows.Schema.Fields[index];
            var keys = pins.KeysOf(rows.ColumnOf(index), field);
            int[] labels = keys.Resolve(field.Levels, new ulong?[field.Levels.Length]);
            sketches.Add(new ColumnSketch(index, keys.Field, labels, new ColumnVersion(salt)));
        }

        return [.. sketches];
    }

    /// <summary>Reads the party's own rows again, because only the end of the first pass shows whether persons repeat.</summary>
    private static IEnumerable<KeyValuePair<string, ColumnVersion>> SketchByPerson(
        SchemaRows rows,
        int[] own,
        Persons persons,
        ColumnSketch[] columns,
        ulong salt,
        CancellationToken cancellation
    )
    {
        ulong[][] hashes = Array.ConvertAll(columns, _ => new ulong[own.Length]);
        for (int number = 0, next = 0; next < own.Length && rows.Read(); number++)
        {
            cancellation.ThrowIfCancellationRequested();
            if (number != own[next])
            {
                continue;
            }

            for (int i = 0; i < columns.Length; i++)
            {
                hashes[i][next] = columns[i].HashIn(rows);
            }

            next++;
        }

        int[] all = [.. Enumerable.Range(0, own.Length)];
        return columns.Zip(hashes, (column, cells) =>
            KeyValuePair.Create(PersonSketch.KeyOf(column.Name), PersonSketch.Of(persons, all, row => cells[row], salt))
        );
    }

    private sealed record ColumnSketch(int Field, string Name, int[] Labels, ColumnVersion Version)
    {
        public ulong HashIn(SchemaRows rows)
        {
            double value = rows[Field];
            return OwnerTable.HashOf(Labels is [] || double.IsNaN(value) ? value : Labels[(int)value], levels: null);
        }
    }
}
