using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Tables;

/// <summary>Parses one field's cells as numbers; NaN for missing or unparsable values.</summary>
internal abstract class FieldCells(SchemaField field, FieldMapping mapping, MisfitList misfits)
{
    private readonly HashSet<string> _missing = [.. field.Missing, .. mapping.Missing];
    private readonly double[] _codes = MissingCodes.DeclaredBy(field, mapping);

    protected SchemaField Field { get; } = field;

    protected FieldMapping Mapping { get; } = mapping;

    public virtual double Read(TableReader table, int column) => table.IsMissing(column) ? double.NaN : ReadValue(table, column);

    /// <summary>Reads a cell without ever failing: a number is clamped to the field's bounds, and an unreadable cell is missing.</summary>
    public double ReadClamped(TableReader table, int column)
    {
        try
        {
            double value = Read(table, column);
            return Field.HasLevels ? value : Clamped(value);
        }
        catch (InvalidDataException)
        {
            misfits.Add(MisfitKind.NoNumber, Field, table.TextOf(column), table.Line);
            return double.NaN;
        }
    }

    public static FieldCells Of(SchemaField field, FieldMapping mapping, MisfitList misfits, Func<bool?> monthFirst) =>
        field.Type switch
        {
            FieldType.Number or FieldType.Integer => new NumberCells(field, mapping, misfits),
            FieldType.Date => new DateCells(field, mapping, misfits, monthFirst),
            FieldType.Text => new TextCells(field, mapping, misfits),
            _ => new CategoryCells(field, mapping, misfits),
        };

    /// <summary>Parses a non-empty cell.</summary>
    protected abstract double ReadValue(TableReader table, int column);

    protected bool SaysMissing(string cell) => _missing.Count > 0 && _missing.Contains(cell);

    /// <summary>Whether a number is a declared missing-value code. They are compared numerically, so that -9 matches -9.0.</summary>
    protected bool IsMissingCode(double number) => _codes.Length > 0 && Array.IndexOf(_codes, number) >= 0;

    protected double Misfits(MisfitKind kind, TableReader table, int column, double value = double.NaN)
    {
        misfits.Add(kind, Field, table.TextOf(column), table.Line);
        return kind == MisfitKind.NoLevel ? Field.RareValue : value;
    }

    private double Clamped(double value)
    {
        if (Field.IsNumeric && MissingCodes.IsCodeBeyondBounds(value, Field))
        {
            return double.NaN;
        }

        if (value < Field.Minimum)
        {
            return Field.Minimum.Value;
        }

        if (value > Field.Maximum)
        {
            return Field.Maximum.Value;
        }

        return value;
    }
}

/// <summary>Reads an identifier as 52 bits of its hash, which only tell whether two rows belong together.</summary>
internal sealed class TextCells(SchemaField field, FieldMapping mapping, MisfitList misfits) : FieldCells(field, mapping, misfits)
{
    protected override double ReadValue(TableReader table, int column) =>
        table.TextOf(column) is var text && SaysMissing(text)
            ? double.NaN
            : BitConverter.ToUInt64(SHA256.HashData(Encoding.UTF8.GetBytes(text))) >> 12;
}
