namespace DemoFl.Market;

/// <summary>A trainer that also signs its updates, contributes to the means and witnesses steps (<see cref="ModelLineage"/>).</summary>
internal sealed class SigningTrainer(Sale sale, AccountKey key, PreparedRows rows)
{
    /// <summary>Decimals of a standardised feature's mean, which is enough to impute blank inputs.</summary>
    private const int MeanDecimals = 3;

    private readonly SaleTrainer _trainer = new(sale, key.Account, rows);
    private readonly ModelLineage _lineage = new(sale);

    public TrainAnswer Answer(TrainQuestion question)
    {
        if (!sale.Request.HasGuarantees)
        {
            return _trainer.Answer(question);
        }

        var updates = question.Models.GetValueOrDefault(ModelLineage.Means) is { Steps: 0 }
            ? new Dictionary<int, SealedModel> { [ModelLineage.Means] = ShareOfMeans() }
            : _trainer.Answer(question).Models;
        return new TrainAnswer(updates.ToDictionary(u => u.Key, u => _lineage.SignUpdate(key, u.Key, question.Models[u.Key], u.Value)));
    }

    public SaleAnswer Answer(AttestQuestion question) => _lineage.Attest(key, question);

    private SealedModel ShareOfMeans()
    {
        double share = sale.ShareOf(sale.Terms.Trainers.ToList().IndexOf(key.Account), model: 0);
        var features = Enumerable.Range(1, sale.Order.Columns - 1).Select(i => rows.Rows.Average(row => row[i]));

        // Rounding after weighting puts all trainers on one grid, so the sum does not separate into their terms.
        var terms = features.Select(mean => Math.Round(share * mean, MeanDecimals)).Prepend(share * rows.Labels.Average());
        return new SealedModel(1, [.. terms.Select(t => sale.Key.Encrypt(RegressionOrder.Scale(t, RegressionOrder.BitsAfter(1))))]);
    }
}
