using System.Numerics;
using System.Text.Json;

namespace DemoFl.Market.Tests;

/// <summary>A buyer or a server that deviates from the protocol on its own.</summary>
[Slow]
public sealed class DishonestSaleTests(MarketKey made) : IClassFixture<MarketKey>
{
    private static readonly ModelColumns Columns = DiabetesOwners.Columns("bmi");
    private static readonly PreparedRows[] Rows = [.. DiabetesOwners.Deal(Columns, owners: 3, seed: 1).Select(r => r.Sample(22, seed: 1))];

    [Fact]
    public async Task Validator_WeightsLongerThanItsMasks_AreRefused()
    {
        using var sale = await OpenAsync();
        var probe = new SealedModel(0, [1, 1 + (made.Key.Public.N << 200)]);

        var steps = new List<AttestQuestion>();
        sale.Overhear = (_, question) =>
        {
            steps.AddRange(question is AttestQuestion { Model: 0 } step ? [step] : []);
            return null;
        };
        await sale.RunAsync();
        var first = steps[0];
        var second = steps[1];
        foreach (
            var model in new[] { probe, second.Last with { Weights = probe.Weights }, second.Last with { Steps = 0 }, first.Updates[0] }
        )
        {
            await Assert.ThrowsAsync<SaleFailedException>(() => AskValidatorAsync(sale, new ErrorsQuestion("a", model)));
        }

        // Nor does the witness sign the probe as a start, a momentum term or an update.
        var train = new TrainQuestion(new Dictionary<int, SealedModel> { [0] = probe });
        var answers = await Task.WhenAll(sale.Sale.Terms.Trainers.Select(t => sale.AskAsync(t, train, default)));
        SealedModel[] trained = [.. answers.Select(a => ((TrainAnswer)a).Models[0])];
        AttestQuestion[] forged =
        [
            new(0, probe, probe, trained),
            first with
            {
                Updates = trained,
            },
            first with
            {
                Before = probe with { Steps = 1 },
            },
            second with
            {
                Before = probe,
            },
            second with
            {
                Updates = [second.Updates[0]],
            },
            second with
            {
                Updates = [second.Updates[0], second.Updates[0]],
            },
            second with
            {
                Updates = [second.Updates[0], second.Updates[1] with { Weights = probe.Weights }],
            },
        ];
        foreach (var step in forged)
        {
            Assert.IsType<RefusalAnswer>(await sale.AskAsync(sale.Sale.Terms.Trainers[0], step, default));
        }
    }

    [Fact]
    public async Task Buyer_RelabelledResidualsOrChosenCorrectionInputs_DecryptsNothing()
    {
        using var sale = await OpenAsync();
        await sale.RunAsync();
        var question = new ErrorsQuestion("a", sale.Progress.Sold[0]);
        var errors = (ErrorsAnswer)await AskValidatorAsync(sale, question);
        var again = (ErrorsAnswer)await AskValidatorAsync(sale, question);
        Assert.IsType<RefusalAnswer>(sale.Buyer.Answer(new OpenQuestion("a", 1, 2, [errors])));
        BigInteger[] unmasked = [sale.Sale.Key.Encrypt(BigInteger.One << 200)];
        string signature = sale.KeyOf(sale.Sale.Terms.Validators[0]).Sign(SignedNumbers.OfErrors(sale.Sale, "a", 0, 2, unmasked));
        Assert.IsType<RefusalAnswer>(sale.Buyer.Answer(new OpenQuestion("a", 0, 2, [new(unmasked, signature)])));
        var opened = Assert.IsType<OpenAnswer>(sale.Buyer.Answer(new OpenQuestion("a", 0, 2, [errors]))).Errors[0].Numbers;
        BigInteger[] honest = [.. opened.Select(d => sale.Sale.Key.Encrypt(d >> RegressionValidator.Dropped(sale.Sale.Order, 2)))];

        // With this input, the high bits of the correction term would be the first row's mask.
        BigInteger[] chosen = [sale.Sale.Key.Encrypt(BigInteger.One << 500), .. honest[1..]];
        var leaking = (CompleteAnswer)await AskValidatorAsync(sale, new CompleteQuestion("a", errors.Signature, chosen));
        var ofOtherMasks = (CompleteAnswer)await AskValidatorAsync(sale, new CompleteQuestion("a", again.Signature, honest));
        foreach (var (term, inputs) in new[] { (leaking, chosen), (leaking, honest), (ofOtherMasks, honest) })
        {
            Assert.IsType<RefusalAnswer>(sale.Buyer.Answer(new SumQuestion("a", [term]) { Inputs = [inputs] }));
        }
    }

    [Fact]
    public void Terms_OtherRolesOrSecretsThanDrawn_AreRejected()
    {
        var buyer = AccountKey.Create();
        var draft = DiabetesOwners.Request(Columns, 2) with { Buyer = buyer.Account, Escrow = buyer.Account, Key = made.Key.Public.N };
        var terms = SignedTerms
            .Of(draft, buyer, default, [.. Enumerable.Range(0, 5).Select(_ => (AccountKey.Create(), BigInteger.Zero))])
            .Terms;
        Account[] drawn = [.. terms.Validators, .. terms.Trainers];
        string[] secrets = ["another", .. terms.Draw!.Skip(1)];
        var redrawn = RoleDraw.Shuffle(drawn, secrets);
        SaleTerms[] forged =
        [
            terms with
            {
                Validators = drawn[3..],
                Trainers = drawn[..3],
            },
            terms with
            {
                Validators = drawn[..1],
                Trainers = drawn[1..],
            },
            terms with
            {
                Validators = redrawn[..2],
                Trainers = redrawn[2..],
                Draw = secrets,
            },
            terms with
            {
                Draw = null,
            },
        ];
        Assert.All(forged, t =>
            Assert.Throws<InvalidDataException>(() => Sale.Parse(JsonSerializer.Serialize(t, MarketJson.Default.SaleTerms)))
        );

        // One owner's secret alone randomises the draw.
        Assert.Equal(5, Enumerable.Range(0, 200).Select(i => RoleDraw.Shuffle(drawn, [$"{i}", .. secrets[1..]])[0]).Distinct().Count());
    }

    private static Task<SaleAnswer> AskValidatorAsync(TriedSale sale, SaleQuestion question) =>
        sale.AskAsync(sale.Sale.Terms.Validators[0], question, default);

    private Task<TriedSale> OpenAsync() => TriedSale.OpenAsync(made.Key, DiabetesOwners.Request(Columns, steps: 2), Rows);
}
