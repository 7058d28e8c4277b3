using System.Globalization;
using System.Numerics;

namespace DemoFl.Tables;

/// <summary>
/// Parses the numbers of one column, which share a decimal mark inferred from the first rows. While the mark is unknown, 1.234 has a
/// decimal point and 1,234 is ambiguous.
/// </summary>
/// <param name="mark">The declared mark, if any.</param>
/// <param name="pointMayGroup">
/// Whether the file has another delimiter than commas, as usual where points group thousands. Then 1.234 is ambiguous too if it stands
/// among integers.
/// </param>
internal sealed class ColumnNumbers(DecimalMark mark, bool pointMayGroup = false)
{
    private bool _hasIntegers;

    public DecimalMark Mark { get; set; } = mark;

    /// <summary>Whether the schema allows only integers, which decides that 1.234 among integers is 1234.</summary>
    public bool AreIntegers { get; set; }

    /// <summary>Whether 1.234 would be read with a decimal point, although nothing shows the mark.</summary>
    public bool AssumesPoint => Mark == DecimalMark.Unknown && !(pointMayGroup && (_hasIntegers || AreIntegers));

    /// <summary>Infers the decimal mark from a cell that permits only one.</summary>
    public void Learn(ReadOnlySpan<byte> cell)
    {
        if (Mark == DecimalMark.Unknown && NumberParser.Read(CellText.Of(cell)) is { } number)
        {
            Mark = number.Only;
            _hasIntegers |= number.WithPoint == number.WithComma;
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

    /// <summary>A short way to the result of <see cref="Read"/>, for plain digits that tell nothing new about the decimal mark.</summary>
    public bool TryReadPlain(ReadOnlySpan<byte> cell, out double value) => PlainNumber.TryRead(cell, out value) && CanReadWithPoint(cell);

    /// <summary>Parses a cell, rounding to the nearest value of the type.</summary>
    public NumberParseResult Read<T>(ReadOnlySpan<byte> cell, out T value)
        where T : struct, INumberBase<T>
    {
        if ((AssumesPoint || CanReadWithPoint(cell)) && TryReadInvariant(cell, out value))
        {
            Mark = Mark == DecimalMark.Unknown && cell.Contains((byte)'.') ? DecimalMark.Point : Mark;
            return NumberParseResult.Number;
        }

        value = default;
        string text = Digits.ToAscii(CellText.Of(cell));
        if (NumberParser.Read(text) is not { } number)
        {
            return NumberParseResult.None;
        }

        Mark = Mark == DecimalMark.Unknown ? MarkOf(text, number) : Mark;
        string? spelt = Mark == DecimalMark.Comma ? number.WithComma : number.WithPoint;
        if (Mark == DecimalMark.Unknown && number.WithComma != number.WithPoint)
        {
            return NumberParseResult.Ambiguous;
        }

        if (spelt is null)
        {
            return NumberParseResult.OtherMark;
        }

        if (T.TryParse(spelt, NumberStyles.Float, CultureInfo.InvariantCulture, out value))
        {
            return NumberParseResult.Number;
        }

        return NumberParseResult.None;
    }

    private static bool TryReadInvariant<T>(ReadOnlySpan<byte> cell, out T value)
        where T : struct, INumberBase<T> =>
        PlainNumber.TryRead(cell, out value) || T.TryParse(cell, NumberStyles.Float, CultureInfo.InvariantCulture, out value);

    /// <summary>Whether the mark is known to be the point, or is still unknown and the cell has no point.</summary>
    private bool CanReadWithPoint(ReadOnlySpan<byte> cell) =>
        Mark == DecimalMark.Point || (Mark == DecimalMark.Unknown && !cell.Contains((byte)'.'));

    private DecimalMark MarkOf(string text, NumberParser number)
    {
        if (number.Only != DecimalMark.Unknown || !text.Contains('.', StringComparison.Ordinal))
        {
            return number.Only;
        }

        if (AssumesPoint)
        {
            return DecimalMark.Point;
        }

        // An export with three fixed decimals writes the integer 1 as 1.000.
        return AreIntegers && (_hasIntegers || !text.EndsWith(".000", StringComparison.Ordinal)) ? DecimalMark.Comma : DecimalMark.Unknown;
    }
}
