using System.Globalization;
using System.Text;

namespace DemoFl.Tables.Tests;

/// <summary>The fast path matches the .NET parser bit for bit, or declines the cell.</summary>
public sealed class PlainNumberTests
{
    [Theory]
    [
        InlineData("0"),
        InlineData("-0"),
        InlineData("1."),
        InlineData(".5"),
        InlineData("-.5"),
        InlineData("9007199254740993"),
        InlineData("9999999999999999999"),
        InlineData("0.9999999999999999999")
    ]
    [
        InlineData("16777217"),
        InlineData("1.00000005960464477"),
        InlineData("1.000000059604644775390625"),
        InlineData("0.1"),
        InlineData("00012.50")
    ]
    public void Read_Number_IsThePlatforms(string text) => AssertSame(text);

    [Slow]
    [Fact]
    public void Read_DrawnNumbers_AreThePlatforms()
    {
        var random = new Random(7);
        for (int i = 0; i < Effort.Of(50_000, 300_000); i++)
        {
            string digits = random.NextInt64(long.MaxValue >> random.Next(63)).ToString(CultureInfo.InvariantCulture);
            AssertSame((i % 3 == 0 ? "-" : "") + digits.Insert(random.Next(digits.Length + 1), i % 5 == 0 ? "" : "."));
            AssertSame(random.NextSingle().ToString("R", CultureInfo.InvariantCulture));
            AssertSame(random.NextDouble().ToString("R", CultureInfo.InvariantCulture));
        }
    }

    [Theory]
    [
        InlineData(""),
        InlineData("-"),
        InlineData("."),
        InlineData("-."),
        InlineData("1.2.3"),
        InlineData("1e5"),
        InlineData("+1"),
        InlineData("1,5"),
        InlineData("--1"),
        InlineData("99999999999999999999")
    ]
    public void Read_AnythingElse_IsLeftToOthers(string text) =>
        Assert.False(PlainNumber.TryRead(Encoding.UTF8.GetBytes(text), out double _));

    private static void AssertSame(string text)
    {
        byte[] cell = Encoding.UTF8.GetBytes(text);
        if (PlainNumber.TryRead(cell, out double number))
        {
            double expected = double.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
            Assert.True(
                BitConverter.DoubleToInt64Bits(expected) == BitConverter.DoubleToInt64Bits(number),
                $"{text} was read as {number:R}"
            );
        }

        if (PlainNumber.TryRead(cell, out float single))
        {
            float expected = float.Parse(text, NumberStyles.Float, CultureInfo.InvariantCulture);
            Assert.True(
                BitConverter.SingleToInt32Bits(expected) == BitConverter.SingleToInt32Bits(single),
                $"{text} was read as {single:R}"
            );
        }
    }
}
