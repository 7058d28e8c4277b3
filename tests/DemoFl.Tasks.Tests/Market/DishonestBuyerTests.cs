using System.Numerics;

namespace DemoFl.Market.Tests;

/// <summary>A buyer that crafts its key, its decryptions or its order.</summary>
[Long]
public sealed class DishonestBuyerTests(MarketKey made) : IClassFixture<MarketKey>
{
    private static readonly ModelColumns Columns = DiabetesOwners.Columns("bmi");

    /// <summary>Rows with one yes/no feature.</summary>
    private static readonly PreparedRows Rows = new(
        [.. "100110100011".Select(bit => new double[] { 1, bit - '0' })],
        [.. Enumerable.Range(0, 12).Select(i => Math.Sin(i))],
        LeftOut: 0
    );

    [Fact]
    public async Task Residuals_UnderACraftedKey_RevealNoColumn()
    {
        using var sale = await OpenAsync(CraftedKey.Key, Rows);
        await sale.RunAsync();
        bool[] column = [.. Rows.Rows.Select(row => row[1] == 1)];

        // A validator with its own fixed base. The attack fails for one base in 65,537.
        bool IsRead()
        {
            var validator = new SaleValidator(Sale.Parse(sale.Sale.Text), sale.KeyOf(sale.Sale.Terms.Validators[0]), Rows);
            long[] prints = CraftedKey.FingerprintsOf(validator.Answer(new ErrorsQuestion("a", sale.Progress.Sold[0])).Values);
            return prints.Select(print => print == prints[0]).SequenceEqual(column);
        }

        Assert.False(IsRead() || IsRead());
    }

    [Fact]
    public async Task Ciphertexts_ThatReachTheBuyer_HaveNoFingerprintUnderACraftedKey()
    {
        using var sale = await OpenAsync(CraftedKey.Key, Rows);
        await sale.RunAsync();
        var trainer = sale.Sale.Terms.Trainers[0];
        var validator = sale.Sale.Terms.Validators[0];
        var samples = new List<BigInteger[]>();
        for (int i = 0; i < 4; i++)
        {
            var errors = (ErrorsAnswer)await sale.AskAsync(validator, new ErrorsQuestion("a", sale.Progress.Sold[0]), default);
            var complete = new CompleteQuestion("a", errors.Signature, [.. errors.Values.Select(_ => BigInteger.One)]);
            var correction = (CompleteAnswer)await sale.AskAsync(validator, complete, default);
            var train = new TrainQuestion(new Dictionary<int, SealedModel> { [0] = new ModelLineage(sale.Sale).Start });
            var checkpoint = (TrainAnswer)await sale.AskAsync(trainer, train, default);
            samples.Add([errors.Values[0], correction.Missing, checkpoint.Models[0].Weights[0], sale.Sale.Key.Encrypt(0)]);
        }

        // The fourth is the control, with fixed-base randomness.
        bool HasFingerprint(int kind) => CraftedKey.FingerprintsOf(samples.Select(s => s[kind])).Distinct().Count() == 1;
        Assert.Equal([false, false, false, true], Enumerable.Range(0, 4).Select(HasFingerprint));
    }

    /// <summary>A shifted residual would make the correction term reveal its mask, and a shifted sum would change the pay.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Opening_ShiftedByTheModulus_IsRejected(bool isResidual)
    {
        using var sale = await OpenAsync(made.Key, Rows);
        sale.Overhear = (_, question) =>
            question switch
            {
                OpenQuestion open when isResidual => new OpenAnswer([Shifted(open.Errors[0].Values)]),
                CompleteQuestion when isResidual => new RefusalAnswer("The shifted residuals reached the validator."),
                SumQuestion sum => new SumAnswer(Shifted([sum.Missing[0].Missing])),
                _ => null,
            };
        Assert.Equal("The buyer's decryption proof is invalid.", (await Record.ExceptionAsync(() => sale.RunAsync()))?.Message);

        Opening Shifted(IReadOnlyList<BigInteger> values) =>
            made.Key.Prove(values, [.. values.Select(v => made.Key.Open(v) + made.Key.Public.N)]);
    }

    /// <summary>With an inflated scale, all errors would round to zero and the buyer would get a good model without the bonus.</summary>
    [Fact]
    public async Task Order_WithAnInflatedScaleOfTheTarget_IsAbortedBeforeTraining()
    {
        using var sale = await OpenAsync(made.Key, Rows with { Labels = [.. Rows.Labels.Select(y => y / 1e5)] });
        var failure = await Assert.ThrowsAsync<SaleFailedException>(() => sale.RunAsync());
        Assert.Contains("'progression' is nearly constant", failure.Message, StringComparison.Ordinal);
        Assert.Equal(0, sale.Progress.Steps);
    }

    private static Task<TriedSale> OpenAsync(PaillierKey key, PreparedRows rows) =>
        TriedSale.OpenAsync(key, DiabetesOwners.Request(Columns, steps: 1), rows, rows, rows);
}
