using System.Globalization;
using System.Numerics;
using DemoFl.Learning;
using DemoFl.Rounds.Functions;

namespace DemoFl.Rounds.Tests;

public sealed class ResultLayoutTests
{
    private const int Large = FixedPointWords.MaxSmallResult + 1;

    [Theory]
    [InlineData(3, 100, -30, 30)]
    [InlineData(10, 100, -30, 30)]
    [InlineData(10, Large, -6, 12)]
    [InlineData(64, Large, -6, 12)]
    public void Total_WithinTheDocumentedRange_IsTheExactSumRoundedOnce(int sites, int count, int lowest, int highest)
    {
        var random = new Random(sites + count);
        double Draw() => (random.Next(2) == 0 ? -1 : 1) * Math.Pow(10, lowest + (random.NextDouble() * (highest - lowest)));
        double[][] parts = [.. Enumerable.Range(0, sites).Select(_ => Enumerable.Range(0, count).Select(_ => Draw()).ToArray())];
        for (int i = 0; i < count; i += 2)
        {
            parts[1][i] = -parts[0][i];
        }

        var total = Sum([.. parts.Select(part => Named(ArrayValue.Vector(part)))]);

        double[] floats = (double[])ArrayIn(total).Elements;
        Assert.All(Enumerable.Range(0, 100), i => Assert.Equal(NearestTo(parts.Select(part => part[i])), floats[i]));
        Assert.Empty(total.Imprecise);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(Large)]
    public void Total_OfTheLargestNumbersAtEverySite_DoesNotOverflow(int count)
    {
        const int Sites = 4;
        var encoding = new FixedPointWords(count, Sites);
        double largest = Math.BitDecrement(encoding.Limit);

        var total = Sum([.. Enumerable.Repeat(Filled(count, -largest), Sites)]);

        Assert.Equal(-Sites * largest, ((double[])ArrayIn(total).Elements)[0]);
        Assert.Equal(CallFault.Overflow, FaultOf(Filled(count, 1), Filled(count, encoding.Limit), Sites));
    }

    [Theory]
    [InlineData(1, 1e-45, 0, true)]
    [InlineData(1, 1e-45, 1, false)]
    [InlineData(Large, 1e-30, 0, true)]
    [InlineData(Large, 1e-12, 0, false)]
    public void Total_OfTinyNumbers_IsImpreciseOnlyIfRoundingShowsInIt(int count, double tiny, double other, bool isImprecise)
    {
        var total = Sum(Filled(count, tiny), Filled(count, other), Filled(count, 0));

        Assert.Equal(isImprecise ? ["x"] : [], total.Imprecise);
    }

    [Fact]
    public void Total_OfIntegersBeyondFloats_IsExactAlsoIfASiteGivesAWholeFloat()
    {
        const long Odd = (1L << 60) + 1;

        var total = Sum(Named(ArrayValue.Of(Odd)), Named(ArrayValue.Of(2.0)), Named(new ArrayValue(new[] { true }, [])));

        Assert.Equal(new[] { Odd + 3 }, ArrayIn(total).Elements);
    }

    [Fact]
    public void Check_AResultThatWouldGiveAWrongTotal_NamesTheFault()
    {
        static MapValue Labelled(Array labels) => Named(new ArrayValue(new double[2], [2], [ArrayValue.Vector(labels)]));
        var pair = Filled(2, 1);

        Assert.Equal(CallFault.Layout, FaultOf(pair, Filled(3, 1)));
        Assert.Equal(CallFault.Layout, FaultOf(pair, Named(new ArrayValue(new double[2], [1, 2]))));
        Assert.Equal(CallFault.Layout, FaultOf(pair, new MapValue { ["y"] = pair["x"] }));
        Assert.Equal(CallFault.Layout, FaultOf(pair, Labelled(new[] { "0", "1" })));
        Assert.Equal(CallFault.Layout, FaultOf(Labelled(new[] { "0", "1" }), Labelled(new[] { "1", "0" })));
        Assert.Null(FaultOf(Labelled(new[] { "0", "1" }), Labelled(new[] { 0.0, 1.0 })));
        Assert.Equal(CallFault.NotFinite, FaultOf(pair, Filled(2, double.NaN)));
        Assert.Equal(CallFault.NotFinite, FaultOf(pair, Filled(2, double.NegativeInfinity)));
        Assert.Equal(CallFault.NotInteger, FaultOf(Named(ArrayValue.Of(1L)), Named(ArrayValue.Of(0.5))));
        Assert.Equal(CallFault.Overflow, FaultOf(Named(ArrayValue.Of(1L)), Named(ArrayValue.Of(long.MinValue))));
        Assert.Equal(CallFault.BadResult, FaultOf(pair, Named(ArrayValue.Vector(new[] { "a", "b" }))));
        Assert.Equal(CallFault.TooManyRows, FaultOf(Table("a"), Table("a", "b", "c")));
        Assert.Equal(CallFault.BadResult, FaultOf(Table("a"), Table(new string('ä', 33))));
    }

    [Fact]
    public void Check_OtherLabelsOrNames_ListsThemBeforeTheLineThatIsLogged()
    {
        static MapValue Labelled(params string[] labels) =>
            Named(new ArrayValue(new double[labels.Length], [labels.Length], [ArrayValue.Vector(labels)]));
        static string DetailOf(CallValue example, CallValue result) =>
            Assert.Throws<CallFaultException>(() => ResultLayout.Of(example, maxRows: 2).Check(result, sites: 3)).Detail;
        const string Summary = "'x' has other labels than expected along axis 0";

        Assert.Equal($"Missing: 'b'\nExtra: 'c'\n{Summary}", DetailOf(Labelled("a", "b"), Labelled("a", "c")));
        Assert.Equal($"Missing: 'a'\n{Summary}", DetailOf(Labelled("a", "b"), Labelled("b")));
        Assert.Matches("^Extra: 'b', .*'k' and 2 more\n", DetailOf(Labelled("a"), Labelled("a b c d e f g h i j k l m".Split(' '))));
        Assert.Matches("^Missing: 'x'\nExtra: 'y'\n", DetailOf(Labelled("a"), new MapValue { ["y"] = ArrayValue.Of(1L) }));
        Assert.Matches("^Missing: 'estimate'\n", DetailOf(Table(), new TableValue(0, [Table().Columns[0]])));
    }

    [Fact]
    public void Total_OfReleasedTables_HasEachSitesRowsUnderItsName()
    {
        var total = (TableValue)Sum(Table("ä", null), Table(), Table("z")).Value;

        Assert.Equal(["site", "term", "estimate"], total.Columns.Select(column => column.Name));
        Assert.Equal(["site-1", "site-3", "site-3"], total.Columns[0].Numbers.Select(code => total.Columns[0].Levels[(int)code]));
        Assert.Equal(new[] { "z", "ä", null }, total.Columns[1].Texts);
        Assert.Equal([1, 1, double.NaN], total.Columns[2].Numbers);
    }

    [Fact]
    public void Words_OfALargeResult_AreTwoForEachNumberAndOneMore() =>
        Assert.Equal((2 * Large) + 1, ResultLayout.Of(Filled(Large, 0), maxRows: 1).Words);

    /// <summary>Guarantee P4 states what the words reveal beyond the total.</summary>
    [Fact]
    public void Words_OfANumber_AreItsMagnitudeInDigitsWithItsSign()
    {
        var encoding = new FixedPointWords(Large, sites: 3);
        long[] words = new long[2];

        encoding.Write(-(5 + Math.ScaleB(3, -72 + 30)), words);

        Assert.Equal([-(3L << 30), -(5L << 11)], words);
    }

    [Fact]
    public void ArgumentsFor_ArgumentsBySite_ReachOnlyAReleasedFunctionAtThatSite()
    {
        var request = new CallRequest("fit", new MapValue { ["k"] = ArrayValue.Of(1L) }, ResultLayout.Of(Table(), maxRows: 2))
        {
            SiteArguments = new MapValue { ["north"] = new MapValue { ["k"] = ArrayValue.Of(2L) } },
        };
        var call = FunctionCall.Of(0, request);

        Assert.Equal(2, call.ArgumentsFor("north").Integer("k"));
        Assert.Equal(CallFault.NoSiteArguments, Assert.Throws<CallFaultException>(() => call.ArgumentsFor("east")).Fault);

        var summed = request with { Layout = ResultLayout.Of(Filled(1, 0), 1) };
        Assert.Throws<InvalidDataException>(() => FunctionCall.Of(0, summed));

        // A modified driver can append them to a summed call anyway.
        byte[] honest = FunctionCall.Of(0, summed with { SiteArguments = null }).Content.Bytes.ToArray();
        byte[] forged = [.. honest[..^sizeof(int)], .. ValueFormat.ToBytes([request.SiteArguments])];
        Assert.Equal(1, new FunctionCall(new Blob(forged)).ArgumentsFor("north").Integer("k"));
    }

    [Theory]
    [InlineData("other code", "request", "")]
    [InlineData("code", "other request", "")]
    [InlineData("code", "request", "other dataset")]
    public void CallIn_ARoundForOtherTermsThanTheParty_IsRefused(string code, string request, string dataset)
    {
        var call = FunctionCall.Of(0, new CallRequest("f", new MapValue(), ResultLayout.Of(Filled(1, 0), maxRows: 1)));
        var terms = CallBroadcast.TermsOf("code", "request", "");
        var content = CallBroadcast.Of(terms, call).Bytes;

        Assert.Equal(call.Hash, CallBroadcast.CallIn(content, terms).Hash);
        Assert.Throws<NoAnswerException>(() => CallBroadcast.CallIn(content, CallBroadcast.TermsOf(code, request, dataset)));
    }

    private static MapValue Named(ArrayValue array) => new() { ["x"] = array };

    private static MapValue Filled(int count, double number) => Named(ArrayValue.Vector(Enumerable.Repeat(number, count).ToArray()));

    private static TableValue Table(params string?[] terms) =>
        new(
            terms.Length,
            [
                new ValueColumn("term", ColumnKind.Text) { Texts = terms },
                new ValueColumn("estimate", ColumnKind.Number) { Numbers = [.. terms.Select(term => term is null ? double.NaN : 1)] },
            ]
        );

    private static ArrayValue ArrayIn(CallTotal total) => (ArrayValue)((MapValue)total.Value)["x"]!;

    private static CallFault? FaultOf(CallValue example, CallValue result, int sites = 3) =>
        (Record.Exception(() => ResultLayout.Of(example, maxRows: 2).Check(result, sites)) as CallFaultException)?.Fault;

    /// <summary>Adds the sites' vectors as the ring does. The layout is that of the first result, as the sites receive it.</summary>
    private static CallTotal Sum(params CallValue[] results)
    {
        var layout = FunctionCall.Of(0, new CallRequest("f", new MapValue(), ResultLayout.Of(results[0], maxRows: 2))).Layout;
        long[] sum = new long[layout.LengthFor(results.Length)];
        foreach (var (place, result) in results.Index())
        {
            long[] vector = new long[sum.Length];
            layout.Check(result, results.Length);
            layout.Write(result, results.Length, place, vector);
            sum = [.. sum.Zip(vector, (one, other) => unchecked(one + other))];
        }

        return layout.Read(sum, [.. results.Select((_, place) => $"site-{results.Length - place}")]);
    }

    /// <summary>Adds in decimal without rounding, and leaves the one rounding to the runtime's parser.</summary>
    private static double NearestTo(IEnumerable<double> numbers)
    {
        const int Decimals = 200;
        var digits = numbers.Select(number => number.ToString($"F{Decimals}", CultureInfo.InvariantCulture).Replace(".", ""));
        var total = digits.Aggregate(BigInteger.Zero, (sum, text) => sum + BigInteger.Parse(text, CultureInfo.InvariantCulture));
        return double.Parse($"{total}e-{Decimals}", CultureInfo.InvariantCulture);
    }
}
