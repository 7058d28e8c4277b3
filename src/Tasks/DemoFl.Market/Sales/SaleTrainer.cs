namespace DemoFl.Market;

/// <summary>Trainer side of a sale: computes this owner's contribution to each model's next step.</summary>
internal sealed class SaleTrainer
{
    private readonly Dictionary<int, RegressionOwner> _models = [];

    /// <param name="sale">The sale.</param>
    /// <param name="own">This owner's account.</param>
    /// <param name="rows">The owner's private rows.</param>
    /// <exception cref="ArgumentException">The rows exceed the bounds that the owner consented to.</exception>
    public SaleTrainer(Sale sale, Account own, PreparedRows rows)
    {
        int index = sale.Terms.Trainers.Index().First(t => t.Item == own).Index;
        for (int model = 0; model < sale.Models; model++)
        {
            if (sale.ShareOf(index, model) is > 0 and var share)
            {
                _models.Add(model, new RegressionOwner(sale.Key, sale.Order, rows.Rows, rows.Labels, share));
            }
        }
    }

    /// <summary>Computes the contributions to the requested models.</summary>
    /// <exception cref="ArgumentException">A model is not of this sale.</exception>
    public TrainAnswer Answer(TrainQuestion question)
    {
        var updates = question.Models.AsParallel().Select(m => (m.Key, Update: OwnerOf(m.Key).Answer(m.Value)));
        return new TrainAnswer(updates.ToDictionary(m => m.Key, m => m.Update));

        RegressionOwner OwnerOf(int model) =>
            _models.GetValueOrDefault(model) ?? throw new ArgumentException($"This owner does not train model {model}.", nameof(question));
    }
}
