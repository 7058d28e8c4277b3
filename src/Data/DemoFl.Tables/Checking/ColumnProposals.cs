using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Matches schema fields to columns with different names or units.</summary>
internal sealed class ColumnProposals(TableSchema schema, TableReader table, MappingDraft draft)
{
    /// <summary>Name-matching heuristics, most reliable first.</summary>
    private static readonly (string Why, Func<string, string> Key)[] Likeness =
    [
        ("the same words", NameWords.Joined),
        ("the same words, and another unit", n => NameWords.Joined(UnitName.Of(n).Bare)),
        ("the same words in another order", n => string.Join(' ', NameWords.Of(UnitName.Of(n).Bare).Order(StringComparer.Ordinal))),
        ("synonyms", n => Synonyms.OfName(UnitName.Of(n).Bare)),
    ];

    private readonly List<Finding> _findings = [];

    /// <summary>Adds proposals to the draft.</summary>
    /// <returns>Problems that the owner must resolve.</returns>
    public IReadOnlyList<Finding> Add()
    {
        int[] columns = [.. schema.Fields.Select(ColumnOf)];
        foreach (var (why, key) in Likeness)
        {
            Match(columns, why, (field, column) => key(field) is { Length: > 0 } same && same == key(column));
        }

        Match(columns, "a typing error", (field, column) => Spelling.IsTypo(UnitName.Of(field).Bare, UnitName.Of(column).Bare));
        string?[]? units = draft.Mapping.KeepsFirstRow ? null : UnitsRow.Of(table);
        foreach (var (index, field) in schema.Fields.Index())
        {
            int column = columns[index];
            if (!field.IsNumeric || column < 0 || draft.IsGiven(field))
            {
                continue;
            }

            // A duration carries its own unit, whatever its column is called.
            if (!table.HasDurations(column))
            {
                Convert(field, table.Columns[column], units?[column]);
            }
        }

        return _findings;
    }

    /// <summary>The field's unit: declared, or inferred from its name or bounds.</summary>
    public static string? UnitOf(SchemaField field)
    {
        string? stated = field.Unit ?? UnitName.Of(field.Name).Unit;
        bool isShare = field is { Minimum: >= 0, Maximum: 1, Type: FieldType.Number };
        return stated ?? (isShare ? "share" : null);
    }

    private int ColumnOf(SchemaField field) => SchemaRows.ColumnOf(table, field.Name, draft.Mapping.Of(field.Name).Column);

    /// <summary>Pairs unmatched fields and columns where the match is unique in both directions.</summary>
    private void Match(int[] columns, string why, Func<string, string, bool> areAlike)
    {
        int[] lacking = [.. Enumerable.Range(0, columns.Length).Where(i => columns[i] < 0)];
        int[] free = [.. Enumerable.Range(0, table.Columns.Count).Except(columns)];
        foreach (int index in lacking)
        {
            var field = schema.Fields[index];
            int[] alike = [.. free.Where(c => areAlike(field.Name, table.Columns[c]))];
            if (alike is not [var only])
            {
                continue;
            }

            string column = table.Columns[only];
            int claimants = lacking.Count(i => areAlike(schema.Fields[i].Name, column));
            if (claimants == 1)
            {
                columns[index] = only;
                draft.Propose(field, $"column '{column}'", why, m => m with { Column = column });
            }
        }
    }

    private void Convert(SchemaField field, string column, string? unitBelow)
    {
        if (
            (UnitName.Of(column).Unit ?? unitBelow) is not { } from
            || UnitOf(field) is not { } to
            || string.Equals(from, to, StringComparison.OrdinalIgnoreCase)
        )
        {
            return;
        }

        var unit = Unit.Find(from);
        var wanted = Unit.Find(to);
        if (unit is not null && unit == wanted)
        {
            return;
        }

        if (unit is not null && wanted is not null && unit.To(wanted, field.Name + " " + column) is { } conversion)
        {
            draft.Propose(field, Formula(conversion), $"{unit.Name ?? from} to {wanted.Name ?? to}", m =>
                m with
                {
                    Factor = conversion.Factor,
                    Offset = conversion.Offset,
                }
            );
        }
        else
        {
            _findings.Add(
                new Finding(
                    field.Name,
                    $"'{field.Name}' is in {to}, and '{column}' in {from}: say in MAPPING how one becomes the other, by \"factor\" and \"offset\"."
                )
                {
                    UnconvertedUnit = $"{from}",
                }
            );
        }
    }

    /// <summary>Formats a conversion, as in "times 0.5, minus 3".</summary>
    public static string Formula((double Factor, double Offset) conversion) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"times {conversion.Factor:0.######}{(conversion.Offset == 0 ? "" : $", {(conversion.Offset < 0 ? "minus" : "plus")} {Math.Abs(conversion.Offset):0.####}")}"
        );
}
