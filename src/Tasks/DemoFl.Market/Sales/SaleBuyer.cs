using System.Numerics;

namespace DemoFl.Market;

/// <summary>A buyer's durable state for one sale.</summary>
/// <param name="Errors">Computed errors, keyed by "model step".</param>
/// <param name="Looks">Number of evaluations decrypted so far.</param>
internal sealed record BuyerMemory(IReadOnlyDictionary<string, long> Errors, int Looks)
{
    /// <summary>The initial state.</summary>
    public static BuyerMemory None { get; } = new(new Dictionary<string, long>(), 0);
}

/// <summary>
/// Buyer side of a sale: decrypts values that validators signed, computes the errors independently, and finally decrypts the model.
/// Thread-safe.
/// </summary>
internal sealed class SaleBuyer(Sale sale, AccountKey key, PaillierKey secret, BuyerMemory memory, Action<BuyerMemory> keep)
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, Evaluation> _evaluations = [];
    private BuyerMemory _memory = memory;

    /// <summary>Limit on evaluations: four times the number needed, to allow for restarts.</summary>
    private int MostLooks => 4 * (sale.Request.Checks + sale.Models + 1);

    /// <summary>Decrypts masked residuals if every validator's signature is valid.</summary>
    public SaleAnswer Answer(OpenQuestion question)
    {
        if (!IsSignedByValidators(question))
        {
            return new RefusalAnswer("The buyer decrypts only what validators signed.");
        }

        lock (_gate)
        {
            if (_memory.Looks == MostLooks)
            {
                return new RefusalAnswer(
                    $"The buyer has reached its limit of {MostLooks} evaluations. More could leak information about an owner's rows."
                );
            }

            Keep(_memory with { Looks = _memory.Looks + 1 });
        }

        int bits = RegressionValidator.MaskedBits(sale.Order, question.Steps);
        int rounds = Opening.RoundsFor(sale.Key, bits);
        Opening[] openings = [.. question.Errors.Select(e => Decrypt(e.Values, rounds))];
        if (openings.SelectMany(o => o.Numbers).Any(number => number.GetBitLength() > bits))
        {
            return new RefusalAnswer("A residual exceeds its mask, so an owner sent an invalid update or residual.");
        }

        int dropped = RegressionValidator.Dropped(sale.Order, question.Steps);
        string[] signatures = [.. question.Errors.Select(e => e.Signature)];
        BigInteger[][] masked = Array.ConvertAll(openings, o => o.Numbers.Select(d => d >> dropped).ToArray());
        lock (_gate)
        {
            _evaluations[question.Check] = new Evaluation(KeyOf(question.Model, question.Steps), signatures, masked);
        }

        return new OpenAnswer(openings);
    }

    /// <summary>Decrypts the summed correction terms and computes the error.</summary>
    public SaleAnswer Answer(SumQuestion question)
    {
        lock (_gate)
        {
            if (!_evaluations.TryGetValue(question.Check, out var evaluation))
            {
                return new ForgottenAnswer();
            }

            if (
                question.Missing.Count != sale.Terms.Validators.Count
                || !Enumerable.Range(0, question.Missing.Count).All(i => IsCorrection(question, evaluation, i))
            )
            {
                return new RefusalAnswer("The buyer decrypts only what validators signed, computed from their masked residuals.");
            }

            _evaluations.Remove(question.Check);
            var opening = secret.Open([sale.Key.Add(question.Missing.Select(m => m.Missing))]);
            BigInteger[] masked = [.. evaluation.Masked.SelectMany(m => m)];
            long error = sale.ErrorOf(JointError.Squares(masked, dropped: 0) + opening.Numbers[0]);
            Keep(_memory with { Errors = new Dictionary<string, long>(_memory.Errors) { [evaluation.Model] = error } });
            return new SumAnswer(opening);
        }
    }

    /// <summary>Signs the results if they match the buyer's own.</summary>
    public SaleAnswer Answer(ConfirmQuestion question)
    {
        lock (_gate)
        {
            return Matches(question.Found)
                ? new ConfirmAnswer(key.Sign(question.Found.TextFor(sale)))
                : new RefusalAnswer("The buyer's validation errors differ from the aggregator's.");
        }
    }

    /// <summary>Decrypts the model's weights.</summary>
    public IReadOnlyList<double> Open(SealedModel model) => model.Open(secret);

    /// <summary>Whether the server delivered the checkpoint that was paid for, and the trainers' means.</summary>
    internal bool IsDelivery(SealedModel model, SealedModel means)
    {
        var lineage = new ModelLineage(sale);
        return model.Steps == Best()?.Steps && lineage.IsAttested(model, 0) && lineage.IsAttested(means, ModelLineage.Means);
    }

    private static string KeyOf(int model, int steps) => FormattableString.Invariant($"{model} {steps}");

    private long? ErrorOf(int model, int steps) => _memory.Errors.TryGetValue(KeyOf(model, steps), out long error) ? error : null;

    /// <summary>The checkpoint to buy; null until all have been evaluated.</summary>
    private ErrorAt? Best()
    {
        int[] due = [.. Enumerable.Range(1, sale.Order.Steps).Where(sale.IsCheckpoint)];
        if (due.Any(steps => ErrorOf(0, steps) is null))
        {
            return null;
        }

        return sale.BestOf(due.Select(steps => new ErrorAt(steps, ErrorOf(0, steps)!.Value)));
    }

    /// <summary>Whether the aggregator's errors are those that this buyer has computed.</summary>
    private bool Matches(Findings found)
    {
        long? baseline = ErrorOf(ModelLineage.Means, 1);
        if (Best() is not { } best || baseline != found.First || best.Error != found.Last)
        {
            return false;
        }

        bool hasEveryTrainer = found.Others.Count == sale.Terms.Trainers.Count;
        return hasEveryTrainer && found.Others.Index().All(other => ErrorOf(other.Index + 1, best.Steps) == other.Item);
    }

    private bool IsSignedByValidators(OpenQuestion question)
    {
        if (question.Errors.Count != sale.Terms.Validators.Count)
        {
            return false;
        }

        foreach (var (answer, validator) in question.Errors.Zip(sale.Terms.Validators))
        {
            string text = SignedNumbers.OfErrors(sale, question.Check, question.Model, question.Steps, answer.Values);
            if (!AccountKey.IsSignedBy(validator, text, answer.Signature))
            {
                return false;
            }
        }

        return true;
    }

    private Opening Decrypt(IReadOnlyList<BigInteger> ciphertexts, int rounds)
    {
        var plaintexts = ciphertexts.AsParallel().AsOrdered().Select(secret.Open);
        return secret.Prove(ciphertexts, [.. plaintexts], rounds);
    }

    /// <summary>Verifies a correction term and its inputs. With inputs of the server's choice, the term would reveal the masks.</summary>
    private bool IsCorrection(SumQuestion question, Evaluation evaluation, int validator)
    {
        var answer = question.Missing[validator];
        var inputs = question.Inputs?.ElementAtOrDefault(validator) ?? [];
        string text = SignedNumbers.OfCorrection(sale, new(question.Check, evaluation.Signatures[validator], inputs), answer.Missing);
        return AccountKey.IsSignedBy(sale.Terms.Validators[validator], text, answer.Signature)
            && secret.Encrypts(inputs, evaluation.Masked[validator]);
    }

    private void Keep(BuyerMemory memory)
    {
        keep(memory);
        _memory = memory;
    }

    /// <summary>An evaluation in progress, with each validator's signature and masked residuals.</summary>
    private sealed record Evaluation(string Model, string[] Signatures, BigInteger[][] Masked);
}
