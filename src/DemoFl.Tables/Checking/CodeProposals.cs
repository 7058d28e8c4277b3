using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Detects missing-value codes among a numeric field's invalid and out-of-range cells. Zero is never one.</summary>
internal sealed class CodeProposals(SchemaField field, MappingDraft draft)
{
    /// <summary>Minimum gap between a code and the other out-of-range values, relative to the code's magnitude.</summary>
    private const double Apart = 0.25;

    /// <summary>Adds a proposal for each code.</summary>
    /// <param name="misfits">The field's schema violations.</param>
    public void Add(IReadOnlyCollection<Misfit> misfits)
    {
        foreach (var word in misfits.Where(m => m.Kind == MisfitKind.NoNumber && MissingCodes.IsWord(m.Cell)))
        {
            draft.ProposeMissing(field, word.Cell, "a missing-value marker");
        }

        foreach (var kind in (MisfitKind[])[MisfitKind.TooSmall, MisfitKind.TooLarge])
        {
            var outside = misfits
                .Where(m => m.Kind == kind)
                .Select(m => (Value: ValueOf(m.Cell), m.Count))
                .GroupBy(m => m.Value, m => m.Count)
                .Select(g => (Value: g.Key, Count: g.Sum()))
                .ToArray();
            double[] others = [.. outside.Select(o => o.Value).Where(v => v != 0 && !IsCode(v))];
            foreach (
                var (value, count) in outside.Where(o => IsCode(o.Value) && Array.TrueForAll(others, v => IsFartherIn(v, o.Value, kind)))
            )
            {
                string bound = ColumnFindings.Beyond(field, kind);
                draft.ProposeMissing(
                    field,
                    MissingCodes.Text(value),
                    string.Create(CultureInfo.InvariantCulture, $"{bound}, {(count == 1 ? "in 1 row" : $"and the same in {count} rows")}")
                );
            }
        }
    }

    /// <summary>Parses a cell with either decimal mark; NaN if it is not a number.</summary>
    public static double ValueOf(string cell) =>
        NumberParser.Read(cell) is { } number
            ? double.Parse(number.WithPoint ?? number.WithComma!, NumberStyles.Float, CultureInfo.InvariantCulture)
            : double.NaN;

    private bool IsCode(double value) => value != field.Minimum && value != field.Maximum && MissingCodes.IsCode(value);

    private static bool IsFartherIn(double value, double code, MisfitKind kind) =>
        (kind == MisfitKind.TooSmall ? value - code : code - value) is > 0 and var gap && gap >= Apart * Math.Abs(code);
}
