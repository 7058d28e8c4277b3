namespace DemoFl.Tables;

/// <summary>Numbers, in the schema's unit.</summary>
internal sealed class NumberCells(SchemaField field, FieldMapping mapping, MisfitList misfits) : FieldCells(field, mapping, misfits)
{
    /// <summary>Whether a missing-value code is a number in local notation, such as -9,9.</summary>
    private readonly bool _hasLocalCodes = field.Missing.Concat(mapping.Missing).Any(IsLocalNumber);

    private readonly string? _symbol = ExpectedSymbol(field, mapping);

    /// <summary>The seconds in the unit to which durations are converted; null without one, or if a mapping converts.</summary>
    private readonly double? _seconds = mapping.Converts ? null : field.DurationUnit;

    /// <summary>Whether a quantity's symbol is the unit that the mapping or else the field expects.</summary>
    public static bool Accepts(SchemaField field, FieldMapping mapping, QuantityText quantity) =>
        Accepts(ExpectedSymbol(field, mapping), mapping, quantity);

    public override double Read(TableReader table, int column) =>
        !_hasLocalCodes && table.TryGetPlainNumber(column, out double value) ? Checked(table, column, value) : base.Read(table, column);

    protected override double ReadValue(TableReader table, int column)
    {
        if (_hasLocalCodes && SaysMissing(table.TextOf(column)))
        {
            return double.NaN;
        }

        // A cell that contradicts the schema's decimalChar is a violation of the schema, not a malformed file.
        bool contradicts = Field.Notation.Mark != DecimalMark.Unknown && double.IsNaN(table.PeekNumber(column));
        if (contradicts || !table.TryGetNumber(column, out double value) || !double.IsFinite(value))
        {
            value = ReadQuantity(table, column);
            if (double.IsNaN(value))
            {
                return double.NaN;
            }
        }
        else if (table.IsDuration(column))
        {
            value /= _seconds ?? 1;
        }

        return Checked(table, column, value);
    }

    /// <summary>Applies the missing-value codes, the mapping's conversion and the schema's constraints to a cell's number.</summary>
    private double Checked(TableReader table, int column, double value)
    {
        if (IsMissingCode(value))
        {
            return double.NaN;
        }

        if (Mapping.Converts)
        {
            value = (value * Mapping.Factor) + Mapping.Offset;
        }

        if (Field.IsInMissingRange(value))
        {
            return double.NaN;
        }

        if (Field.Type == FieldType.Integer && value != Math.Floor(value))
        {
            return Misfits(MisfitKind.Fraction, table, column, value);
        }

        if (Field.IsBelow(value))
        {
            return Misfits(MisfitKind.TooSmall, table, column, value);
        }

        if (Field.IsAbove(value))
        {
            return Misfits(MisfitKind.TooLarge, table, column, value);
        }

        return value;
    }

    private static bool IsLocalNumber(string code)
    {
        if (NumberParser.Read(code) is not { } number)
        {
            return false;
        }

        bool differsWithComma = number.WithComma is not null && number.WithComma != code;
        return number.WithPoint != code || differsWithComma;
    }

    private static string? ExpectedSymbol(SchemaField field, FieldMapping mapping) =>
        mapping.Symbol ?? (mapping.Converts ? null : field.Unit ?? UnitName.Of(field.Name).Unit);

    /// <summary>Where no unit is stated, a duration is its seconds, as in typed files.</summary>
    private static bool Accepts(string? expected, FieldMapping mapping, QuantityText quantity) =>
        quantity.Symbol.Length == 0
        || (expected is null ? quantity.IsDuration && !mapping.Converts : QuantityText.AreSame(quantity.Symbol, expected));

    private double ReadQuantity(TableReader table, int column)
    {
        string text = table.TextOf(column);
        if (SaysMissing(text))
        {
            return double.NaN;
        }

        var quantity = QuantityText.Read(text);
        if (quantity is { IsDuration: true } && _seconds is { } seconds && !DurationCell.IsAmbiguous(text))
        {
            return table.ValueOf(column, quantity) / seconds;
        }

        if (quantity is null || !Accepts(_symbol, Mapping, quantity))
        {
            return Misfits(MisfitKind.NoNumber, table, column);
        }

        double value = table.ValueOf(column, quantity);
        return (value, quantity.Censoring, Field.Censored ?? Mapping.Censored) switch
        {
            (double.NaN, _, _) or (_, not 0, null) => Misfits(MisfitKind.NoNumber, table, column),
            (_, not 0, CensoredValues.Missing) => double.NaN,
            (> 0, < 0, CensoredValues.Half) => value / 2,
            _ => value,
        };
    }
}
