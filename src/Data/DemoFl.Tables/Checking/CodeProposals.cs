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

        AddOutOfRange(misfits, MisfitKind.TooSmall);
        AddOutOfRange(misfits, MisfitKind.TooLarge);
    }

    /// <summary>Parses a cell with either decimal mark; NaN if it is not a number.</summary>
    public static double ValueOf(string cell) =>
        NumberParser.Read(cell) is { } number
            ? double.Parse(number.WithPoint ?? number.WithComma!, NumberStyles.Float, CultureInfo.InvariantCulture)
            : double.NaN;

    /// <summary>Proposes each code beyond one bound that lies well beyond all other values there.</summary>
    private void AddOutOfRange(IEnumerable<Misfit> misfits, MisfitKind kind)
    {
        var outside = misfits.Where(m => m.Kind == kind);
        var byValue = outside.GroupBy(m => ValueOf(m.Cell)).ToArray();
        var values = byValue.Select(cells => cells.Key);
        double[] others = [.. values.Where(value => value != 0 && !IsCode(value))];
        foreach (var cells in byValue)
        {
            double code = cells.Key;
            if (!IsCode(code) || !others.All(value => IsFartherIn(value, code, kind)))
            {
                continue;
            }

            long count = cells.Sum(m => m.Count);
            string bound = ColumnFindings.Beyond(field, kind);
            draft.ProposeMissing(
                field,
                MissingCodes.Text(code),
                string.Create(CultureInfo.InvariantCulture, $"{bound}, {(count == 1 ? "in 1 row" : $"and the same in {count} rows")}")
            );
        }
    }

    private bool IsCode(double value) => value != field.Minimum && value != field.Maximum && MissingCodes.IsCode(value);

    private static bool IsFartherIn(double value, double code, MisfitKind kind) =>
        (kind == MisfitKind.TooSmall ? value - code : code - value) is > 0 and var gap && gap >= Apart * Math.Abs(code);
}
