using System.Numerics;

namespace DemoFl.Market.Tests;

[Long]
public sealed class SaleCourseTests(MarketKey made) : IClassFixture<MarketKey>
{
    private const int Steps = 12;

    private static readonly ModelColumns Columns = DiabetesOwners.Columns("bmi", "ltg");

    [Fact]
    public async Task Run_OneOwnersLabelsInDisorder_EarnsLeastAndNoMoneyIsLost()
    {
        using var sale = await OpenAsync(Scrambled(1), request => request with { Steps = 25 });
        var found = await sale.RunAsync();
        // The baseline predicts the mean, and a third of the training rows have no signal.
        Assert.True(found.Last < 0.75 * found.First, $"The error went from {found.First} to {found.Last}.");
        double[] pay = await sale.PayAsync();
        Assert.True(pay[1] < pay[0] && pay[1] < pay[2], string.Join(", ", pay));
        BigInteger[] all = await Task.WhenAll(
            sale.Sale.Consents.Keys.Append(sale.Sale.Terms.Aggregator)
                .Append(sale.Sale.Request.Buyer)
                .Select(a => sale.Market.EarnedAsync(sale.Number, a, default))
        );
        Assert.Equal(TriedSale.Money, all.Aggregate((a, b) => a + b));
    }

    /// <summary>The published error is that of the decrypted model on the validators' rows.</summary>
    [Fact]
    public async Task Run_TellsTheErrorOfTheModelThatItSells()
    {
        var all = DiabetesOwners.Columns();
        PreparedRows[] rows = [.. DiabetesOwners.Deal(all, owners: 4, seed: 1).Select(r => r.Sample(40, seed: 1))];
        rows[^1] = rows[^1] with { Labels = [.. rows[^1].Labels.Select(label => 0.4 * label)] };
        using var sale = await OpenAsync(rows, _ => DiabetesOwners.Request(all, steps: 3) with { Checks = 3 });
        var found = await sale.RunAsync();

        // The validator's labels are smaller than the trainers', so the last checkpoint is not the best.
        Assert.Equal(sale.Progress.Errors.Skip(1).Min(e => e.Error), found.Last);
        Assert.True(found.Last < sale.Progress.Errors[^1].Error, string.Join(", ", sale.Progress.Errors));
        Assert.True(sale.Buyer.IsDelivery(sale.Progress.Sold[0], sale.Progress.Means!));
        Assert.All([sale.Progress.Models[0], sale.Progress.Sold[1]], other =>
            Assert.False(sale.Buyer.IsDelivery(other, sale.Progress.Means!))
        );
        double mean = rows[..^1].SelectMany(r => r.Labels).Average();
        Assert.Equal(1, found.First / (1e9 * rows[^1].Labels.Average(y => Math.Pow(y - mean, 2))), 0.005);
        Assert.Equal(1, found.Last / ExactError(sale, rows), 0.005);
        Assert.Equal(JointError.Rounded(found.Last), found.Last, 1.0);
    }

    /// <summary>
    /// The aggregator uses the first response. The second has other masks and comes from the same or a restarted process.
    /// </summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_AValidatorAnswersOneQuestionTwice_TellsTheErrorOfTheModel(bool isRestarted)
    {
        PreparedRows[] rows = [.. Scrambled(null).Select(r => r.Sample(30, seed: 1))];
        using var sale = await OpenAsync(rows, request => request with { Steps = 2, Checks = 1 });
        bool isRepeated = false;
        sale.Overhear = (who, question) =>
        {
            if (isRepeated || question is not ErrorsQuestion { Model.Steps: 2 })
            {
                return null;
            }

            isRepeated = true;
            var first = sale.AskAsync(who, question, default).Result;
            if (isRestarted)
            {
                sale.Restart();
            }

            sale.AskAsync(who, question, default).Wait();
            return first;
        };
        var found = await sale.RunAsync();
        Assert.True(isRepeated);
        Assert.Equal(1, found.Last / ExactError(sale, rows), 0.005);
    }

    /// <summary>Restarts at any point do not change the outcome of the sale.</summary>
    [Fact]
    public async Task Run_EverybodyRestartedAfterEachQuestion_EndsAsIfNothingHadBeen()
    {
        PreparedRows[] rows = [.. Scrambled(1).Select(r => r.Sample(30, seed: 1))];
        using var sale = await OpenAsync(rows, request => request with { Steps = 4 });
        int asked = 0,
            ended = 0;
        sale.Overhear = (_, question) =>
        {
            // An evaluation's later requests need in-memory state, so a restart forces a new evaluation.
            if (++asked % 7 == 0)
            {
                sale.Restart();
            }

            return asked % 11 == 0 && ended++ < 40 ? throw new OperationCanceledException() : null;
        };
        Findings? found = null;
        while (found is null)
        {
            try
            {
                found = await sale.RunAsync();
            }
            catch (OperationCanceledException)
            {
                // The aggregator crashed and resumes from its checkpoint.
            }
        }

        Assert.True(ended > 5, $"It ended {ended} times only.");
        Assert.Equal(1, found.Last / ExactError(sale, rows), 0.005);
        Assert.Equal(ModelMarket.Stage.Paid, await sale.Market.StageOfAsync(sale.Number, default));
    }

    /// <summary>The aggregator has no key, so its only attack is to use the buyer as a decryption oracle.</summary>
    [Fact]
    public async Task Buyer_AskedToOpenWhatNoValidatorSigned_Refuses()
    {
        using var sale = await OpenShortAsync();
        SealedModel? answer = null;
        sale.Overhear = (who, question) =>
        {
            switch (question)
            {
                case OpenQuestion open when answer is not null:
                    var stolen = sale.Buyer.Answer(open with { Errors = [open.Errors[0] with { Values = answer.Weights }] });
                    Assert.Contains("what validators signed", Assert.IsType<RefusalAnswer>(stolen).Reason, StringComparison.Ordinal);
                    return sale.Buyer.Answer(open);
                case SumQuestion sum when answer is not null:
                    var other = sale.Buyer.Answer(sum with { Missing = [sum.Missing[0] with { Missing = answer.Weights[0] }] });
                    Assert.IsType<RefusalAnswer>(other);
                    return sale.Buyer.Answer(sum);
                case TrainQuestion train:
                    answer = train.Models.Values.First();
                    return null;
                default:
                    return null;
            }
        };
        await sale.RunAsync();
        Assert.NotNull(answer);
    }

    [Fact]
    public async Task Buyer_WhoOpensOtherNumbers_IsCaughtAndPaysNobody()
    {
        using var sale = await OpenShortAsync();
        sale.Overhear = (_, question) =>
            question is OpenQuestion open && sale.Buyer.Answer(open) is OpenAnswer right
                ? new OpenAnswer([right.Errors[0] with { Numbers = [right.Errors[0].Numbers[0] + 1, .. right.Errors[0].Numbers.Skip(1)] }])
                : null;
        var failure = await Assert.ThrowsAsync<SaleFailedException>(() => sale.RunAsync());
        Assert.Contains("decryption proof is invalid", failure.Message, StringComparison.Ordinal);
        Assert.Equal(TriedSale.Money, await sale.Market.MoneyAsync(default));
    }

    [Fact]
    public async Task Buyer_ToldOtherErrorsThanItFound_SignsNothing()
    {
        using var sale = await OpenShortAsync();
        sale.Overhear = (_, question) =>
            question is ConfirmQuestion confirm
                ? sale.Buyer.Answer(confirm with { Found = confirm.Found with { Last = confirm.Found.Last / 2 } })
                : null;
        var failure = await Assert.ThrowsAsync<SaleFailedException>(() => sale.RunAsync());
        Assert.Contains("validation errors differ", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Buyer_AskedAgainAndAgain_OpensNoMore()
    {
        using var sale = await OpenShortAsync();
        int evaluations = 0;
        sale.Overhear = (_, question) => question is SumQuestion && ++evaluations < 100 ? new ForgottenAnswer() : null;
        var failure = await Assert.ThrowsAsync<SaleFailedException>(() => sale.RunAsync());
        Assert.Contains("could leak information", failure.Message, StringComparison.Ordinal);
        Assert.InRange(evaluations, 4, 40);
    }

    /// <summary>Mean squared error of the decrypted model on the validator's rows, in units of 1e-9.</summary>
    private static double ExactError(TriedSale sale, PreparedRows[] rows)
    {
        var weights = sale.Weights();
        return 1e9
            * rows[^1].Rows.Zip(rows[^1].Labels).Average(pair => Math.Pow(weights.Zip(pair.First, (w, x) => w * x).Sum() - pair.Second, 2));
    }

    private static PreparedRows[] Scrambled(int? owner) => DiabetesOwners.Deal(Columns, owners: 4, seed: 1, owner);

    private Task<TriedSale> OpenShortAsync() =>
        OpenAsync([.. Scrambled(null).Select(rows => rows.Sample(24, seed: 1))], request => request with { Steps = 2 });

    private Task<TriedSale> OpenAsync(PreparedRows[] rows, Func<ModelRequest, ModelRequest> change) =>
        TriedSale.OpenAsync(made.Key, change(DiabetesOwners.Request(Columns, Steps)), rows);
}
