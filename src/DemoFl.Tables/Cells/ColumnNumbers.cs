using System.Globalization;
using System.Numerics;

namespace DemoFl.Tables;

/// <summary>
/// Parses the numbers of one column, which share a decimal mark inferred from the first rows. While the mark is unknown, 1.234 has a
/// decimal point and 1,234 is ambiguous.
/// </summary>
internal sealed class ColumnNumbers(DecimalMark mark)
{
    public DecimalMark Mark { get; set; } = mark;

    /// <summary>Infers the decimal mark from a cell that permits only one.</summary>
    public void Learn(ReadOnlySpan<byte> cell)
    {
        if (Mark == DecimalMark.Unknown && NumberParser.Read(CellText.Of(cell)) is { } number)
        {
            Mark = number.Only;
        }
    }

    /// <summary>Infers the decimal mark from a number with a unit or sign around it.</summary>
    public void LearnFromQuantity(ReadOnlySpan<byte> cell)
    {
        if (
            Mark == DecimalMark.Unknown
            && cell.ContainsAny(".,"u8)
            && QuantityText.Read(CellText.Of(cell)) is { IsDuration: false } quantity
        )
        {
            // $1,200 is never one dollar twenty.
            var only = NumberParser.Read(quantity.Digits)!.Value.Only;
            Mark = only == DecimalMark.Unknown && quantity.Symbol is "$" or "£" && cell.Contains((byte)',') ? DecimalMark.Point : only;
        }
    }

    /// <summary>Adopts the other columns' decimal mark if this column's is still unknown.</summary>
    public void Assume(DecimalMark usual) => Mark = Mark == DecimalMark.Unknown ? usual : Mark;

    /// <summary>Parses a cell, rounding to the nearest value of the type.</summary>
    public NumberParseResult Read<T>(ReadOnlySpan<byte> cell, out T value)
        where T : struct, INumberBase<T>
    {
        if (
            Mark != DecimalMark.Comma
            && (PlainNumber.TryRead(cell, out value) || T.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out value))
        )
        {
            Mark = Mark == DecimalMark.Unknown && cell.Contains((byte)'.') ? DecimalMark.Point : Mark;
            return NumberParseResult.Number;
        }

        value = default;
        if (NumberParser.Read(CellText.Of(cell)) is not { } number)
        {
            return NumberParseResult.None;
        }

        Mark = Mark == DecimalMark.Unknown ? number.Only : Mark;
        string? spelt = Mark == DecimalMark.Comma ? number.WithComma : number.WithPoint;
        if (Mark == DecimalMark.Unknown && number.WithComma != number.WithPoint)
        {
            return NumberParseResult.Ambiguous;
        }

        return spelt is null ? NumberParseResult.OtherMark
            : T.TryParse(spelt, NumberStyles.Float, CultureInfo.InvariantCulture, out value) ? NumberParseResult.Number
            : NumberParseResult.None;
    }
}
