namespace DemoFl.Market;

/// <summary>A trainer that also masks and signs its updates, contributes to the means and witnesses steps.</summary>
internal sealed class SigningTrainer(Sale sale, AccountKey key, PreparedRows rows)
{
    /// <summary>Decimals of a standardised feature's mean, which is enough to impute blank inputs.</summary>
    private const int MeanDecimals = 3;

    private readonly SaleTrainer _trainer = new(sale, key.Account, rows);
    private readonly ModelLineage _lineage = new(sale);
    private readonly UpdateMasks _masks = new(sale, key);

    public TrainAnswer Answer(TrainQuestion question)
    {
        var updates = question.Models.GetValueOrDefault(ModelLineage.Means) is { Steps: 0 }
            ? new Dictionary<int, SealedModel> { [ModelLineage.Means] = ShareOfMeans() }
            : _trainer.Answer(question).Models;
        Dictionary<int, SealedModel> signed = [];
        foreach (var (model, update) in updates)
        {
            signed.Add(model, Protect(model, question.Models[model], update));
        }

        return new TrainAnswer(signed);
    }

    public SaleAnswer Answer(AttestQuestion question) => _lineage.Attest(key, question);

    private SealedModel Protect(int model, SealedModel input, SealedModel update)
    {
        // Any checkpoint of the joint model may be delivered to the buyer, who can read its randomness.
        if (model == 0 && sale.IsCheckpoint(update.Steps))
        {
            update = update with { Weights = sale.Key.Rerandomise(update.Weights) };
        }

        return _lineage.SignUpdate(key, model, input, _masks.Apply(model, input, update));
    }

    private SealedModel ShareOfMeans()
    {
        double share = sale.ShareOf(sale.Terms.Trainers.ToList().IndexOf(key.Account), model: 0);
        var features = Enumerable.Range(1, sale.Order.Columns - 1).Select(i => rows.Rows.Average(row => row[i]));

        // Rounding after weighting puts all trainers on one grid, so the sum does not separate into their terms.
        var terms = features.Select(mean => Math.Round(share * mean, MeanDecimals)).Prepend(share * rows.Labels.Average());
        int bits = RegressionOrder.BitsAfter(1);
        var ciphertexts = terms.Select(term => sale.Key.Encrypt(RegressionOrder.Scale(term, bits)));
        return new SealedModel(1, [.. ciphertexts]);
    }
}
