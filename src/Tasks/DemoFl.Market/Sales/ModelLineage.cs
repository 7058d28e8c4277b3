using System.Numerics;

namespace DemoFl.Market;

/// <summary>
/// Proof that a model follows from the public start by the trainers' updates. Without it, the buyer or the server could give validators
/// weights larger than their masks and read rows from the residuals. One trainer per model, its witness, recomputes and signs each
/// step. More witnesses would add nothing, since a dishonest trainer can put any value into its own update.
/// </summary>
internal sealed class ModelLineage(Sale sale)
{
    /// <summary>Index of the one-step model that holds the trainers' means: the target's, then each feature's.</summary>
    public const int Means = -1;

    private const string Update = "update",
        Aggregate = "aggregate";

    /// <summary>Zero weights, encrypted with the randomness 1.</summary>
    public SealedModel Start { get; } = new(0, [.. Enumerable.Repeat(BigInteger.One, sale.Order.Columns)]);

    /// <summary>The model that predicts the target's mean for every row.</summary>
    public SealedModel BaselineOf(SealedModel means) => new(means.Steps, [means.Weights[0], .. Start.Weights.Skip(1)]);

    /// <summary>A trainer of the model: model i leaves out trainer i - 1.</summary>
    public Account WitnessOf(int model) => sale.Terms.Trainers[Math.Abs(model % sale.Terms.Trainers.Count)];

    public SealedModel SignUpdate(AccountKey trainer, int model, SealedModel input, SealedModel update) =>
        update with
        {
            Origin = Sign(Update, trainer, model, input, update),
        };

    public bool IsAttested(SealedModel weights, int model) => IsSigned(Aggregate, WitnessOf(model), model, weights);

    /// <summary>Sums a step's updates and applies the momentum.</summary>
    public SealedModel NextOf(AttestQuestion step)
    {
        var sum = SealedModel.Add(sale.Key, step.Updates);
        double momentum = sale.Order.MomentumAfter(step.Last.Steps);
        return sum.GoOn(sale.Key, step.Last, step.Before, momentum);
    }

    /// <summary>Verifies a step as its witness. The previous attestation carries the induction, so the witness keeps no state.</summary>
    public SaleAnswer Attest(AccountKey witness, AttestQuestion step)
    {
        string last = DigestOf(step.Last);
        string before = DigestOf(step.Before);
        Account[] trainers = [.. sale.TrainersOf(step.Model)];
        bool isFirstStep = last == DigestOf(Start);
        bool follows = isFirstStep ? before == last : IsAttested(step.Last, step.Model) && step.Last.Origin!.Input == before;
        if (!follows || step.Updates.Count != trainers.Length)
        {
            return new RefusalAnswer("The step does not follow from an attested model and all its trainers.");
        }

        foreach (var (trainer, update) in trainers.Zip(step.Updates))
        {
            if (update.Origin?.Input != last || !IsSigned(Update, trainer, step.Model, update))
            {
                return new RefusalAnswer($"{sale.NameOf(trainer)} did not sign this step's update.");
            }
        }

        return new AttestAnswer(Sign(Aggregate, witness, step.Model, step.Last, NextOf(step)));
    }

    private static string DigestOf(SealedModel model) => SignedNumbers.HashOf([model.Steps, .. model.Weights]);

    private ModelSignature Sign(string kind, AccountKey key, int model, SealedModel input, SealedModel output) =>
        new(model, DigestOf(input), key.Sign(TextOf(kind, model, DigestOf(input), output)));

    private bool IsSigned(string kind, Account signer, int model, SealedModel weights) =>
        weights.Origin is { } origin
        && origin.Model == model
        && AccountKey.IsSignedBy(signer, TextOf(kind, model, origin.Input, weights), origin.Signature);

    private string TextOf(string kind, int model, string input, SealedModel output) =>
        SignedNumbers.TextOf(kind, sale, input, [model, output.Steps, .. output.Weights]);
}
