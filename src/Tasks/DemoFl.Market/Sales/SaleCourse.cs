using System.Numerics;
using System.Security.Cryptography;

namespace DemoFl.Market;

/// <summary>Transport to a sale's participants. An offline participant is asked again when it returns.</summary>
internal interface ISaleParties
{
    /// <summary>Sends a request and waits for the response.</summary>
    Task<SaleAnswer> AskAsync(Account who, SaleQuestion question, CancellationToken stop);
}

/// <summary>
/// Aggregator side of a sale: sums the trainers' updates, runs evaluations and reports the errors for the contract. It sees only
/// ciphertexts, masked residuals and the total error. Resumes after a restart.
/// </summary>
internal sealed class SaleCourse(Sale sale, ISaleParties parties, SaleProgress begun, Action<SaleProgress> keep)
{
    private const int CheckBytes = 8,
        MaxConcurrentEvaluations = 8;

    /// <summary>Upper bound on the length of the summed correction terms. Each of their products has at most 162 bits.</summary>
    private const int CorrectionBits = 192;

    /// <summary>The smallest baseline error that has three significant digits in the contract's units.</summary>
    private const long LeastBaseline = 100;

    private readonly ModelLineage _lineage = new(sale);

    /// <summary>The latest checkpoint.</summary>
    public SaleProgress Progress { get; private set; } = begun;

    /// <summary>Trains and evaluates all models.</summary>
    /// <param name="stop">Cancels between responses without losing progress.</param>
    /// <returns>The results, with the buyer's signature.</returns>
    /// <exception cref="SaleFailedException">A participant refused or sent an invalid response.</exception>
    public async Task<(Findings Found, string Buyer)> RunAsync(CancellationToken stop)
    {
        if (Progress.Means is null)
        {
            var firstStep = new AttestQuestion(ModelLineage.Means, _lineage.Start, _lineage.Start, []);
            var means = await StepAsync([firstStep], stop);
            Keep(Progress with { Means = means[0] });
        }

        while (true)
        {
            if (sale.IsCheckpoint(Progress.Steps) && Progress.Errors.All(e => e.Steps != Progress.Steps))
            {
                await CheckpointAsync(stop);
            }

            if (Progress.Steps == sale.Order.Steps)
            {
                break;
            }

            var steps = Progress.Models.Select((last, model) => new AttestQuestion(model, last, Progress.Before[model], []));
            var next = await StepAsync([.. steps], stop);
            Keep(Progress with { Models = next, Before = Progress.Models });
        }

        using (var turn = new SemaphoreSlim(MaxConcurrentEvaluations))
        {
            var leaveOneOut = Enumerable.Range(1, sale.Terms.Trainers.Count);
            var unevaluated = leaveOneOut.Where(model => !Progress.Others.ContainsKey(model));
            await Task.WhenAll(unevaluated.Select(model => FindAsync(model, turn)));
        }

        var others = Progress.Others.OrderBy(o => o.Key).Select(o => o.Value);
        var found = new Findings(Progress.Errors[0].Error, sale.BestOf(Progress.Errors).Error, [.. others]);
        string signature = (await AskAsync<ConfirmAnswer>(sale.Request.Buyer, new ConfirmQuestion(found, ""), stop))!.Signature;
        return AccountKey.IsSignedBy(sale.Request.Buyer, found.TextFor(sale), signature)
            ? (found, signature)
            : throw new SaleFailedException("The buyer did not sign the results.");

        async Task FindAsync(int model, SemaphoreSlim turn)
        {
            await turn.WaitAsync(stop);
            try
            {
                long error = await ErrorOfAsync(model, Progress.Sold[model], stop);
                lock (turn)
                {
                    Keep(Progress with { Others = new Dictionary<int, long>(Progress.Others) { [model] = error } });
                }
            }
            finally
            {
                turn.Release();
            }
        }
    }

    /// <summary>Evaluates the joint model, or the baseline at step 0, and keeps the best models so far.</summary>
    private async Task CheckpointAsync(CancellationToken stop)
    {
        var means = Progress.Steps == 0 ? Progress.Means : null;
        int index = means is null ? 0 : ModelLineage.Means;
        var model = means ?? Progress.Models[0];
        var error = new ErrorAt(Progress.Steps, await ErrorOfAsync(index, model, stop));
        if (means is not null && error.Error < LeastBaseline)
        {
            string target = sale.Columns.Schema.Fields[sale.Columns.Schema.Target!.Value].Name;
            throw new SaleFailedException(
                $"'{target}' is nearly constant on this order's scale, so no improvement can be measured. Order with another target."
            );
        }

        ErrorAt[] errors = [.. Progress.Errors, error];
        bool isBest = error.Steps > 0 && sale.BestOf(errors) == error;
        Keep(Progress with { Errors = errors, Best = isBest ? Progress.Models : Progress.Best });
    }

    /// <summary>Collects the updates for one step of some models, and returns the next models.</summary>
    private async Task<SealedModel[]> StepAsync(AttestQuestion[] steps, CancellationToken stop)
    {
        var asking = sale.Terms.Trainers.Select((trainer, index) => TrainAsync(trainer, index, steps, stop));
        var answers = await Task.WhenAll(asking);
        return await Task.WhenAll(steps.Select(step => AggregateAsync(WithUpdates(step), stop)));

        AttestQuestion WithUpdates(AttestQuestion step)
        {
            var ofTrainers = answers.Where(answer => answer.ContainsKey(step.Model));
            return step with { Updates = [.. ofTrainers.Select(answer => answer[step.Model])] };
        }
    }

    /// <summary>Asks a trainer for its updates to those models that learn from its rows.</summary>
    private async Task<IReadOnlyDictionary<int, SealedModel>> TrainAsync(
        Account trainer,
        int index,
        AttestQuestion[] steps,
        CancellationToken stop
    )
    {
        var own = steps.Where(step => sale.ShareOf(index, step.Model) > 0);
        var models = own.ToDictionary(step => step.Model, step => step.Last);
        var answer = await AskAsync<TrainAnswer>(trainer, new TrainQuestion(models), stop);
        var updates = answer!.Models;
        int next = steps[0].Last.Steps + 1;
        bool isComplete = updates.Keys.ToHashSet().SetEquals(models.Keys);
        if (!isComplete || !updates.Values.All(update => update.Fits(sale.Key, next, sale.Order.Columns)))
        {
            throw new SaleFailedException($"{sale.NameOf(trainer)} sent an invalid model update.");
        }

        return updates;
    }

    private async Task<SealedModel> AggregateAsync(AttestQuestion step, CancellationToken stop)
    {
        var witness = _lineage.WitnessOf(step.Model);
        var attesting = AskAsync<AttestAnswer>(witness, step, stop);
        var next = _lineage.NextOf(step) with { Origin = (await attesting)!.Origin };
        return _lineage.IsAttested(next, step.Model)
            ? next
            : throw new SaleFailedException($"{sale.NameOf(witness)} attested another model.");
    }

    /// <summary>The mean squared error of a model on all validators' rows.</summary>
    private async Task<long> ErrorOfAsync(int model, SealedModel evaluated, CancellationToken stop)
    {
        while (true)
        {
            string check = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(CheckBytes));
            if (await EvaluateAsync(model, evaluated, check, stop) is { } error)
            {
                return error >= 0 ? error : throw new SaleFailedException("A validator sent an invalid correction term.");
            }
        }
    }

    /// <summary>Runs one evaluation; null if a participant restarted during it.</summary>
    private async Task<long?> EvaluateAsync(int model, SealedModel evaluated, string check, CancellationToken stop)
    {
        var masked = await Task.WhenAll(
            sale.Terms.Validators.Select(v => AskAsync<ErrorsAnswer>(v, new ErrorsQuestion(check, evaluated), stop))
        );
        var opened = await AskAsync<OpenAnswer>(sale.Request.Buyer, new OpenQuestion(check, model, evaluated.Steps, masked!), stop);
        if (opened is null)
        {
            return null;
        }

        int bits = RegressionValidator.MaskedBits(sale.Order, evaluated.Steps);
        var proofs = masked.Zip(opened.Errors, (answer, opening) => sale.Key.Holds(answer!.Values, opening, bits));
        if (opened.Errors.Count != masked.Length || !proofs.All(isValid => isValid))
        {
            throw new SaleFailedException("The buyer's decryption proof is invalid.");
        }

        int dropped = RegressionValidator.Dropped(sale.Order, evaluated.Steps);
        BigInteger[][] inputs = [.. opened.Errors.Select(opening => Reencrypt(opening, dropped))];
        var questions = masked.Zip(inputs, (answer, input) => new CompleteQuestion(check, answer!.Signature, input));
        var asking = sale.Terms.Validators.Zip(questions, (validator, asked) => AskAsync<CompleteAnswer>(validator, asked, stop));
        var missing = await Task.WhenAll(asking);
        var question = new SumQuestion(check, missing!) { Inputs = inputs };
        if (missing.Contains(null) || await AskAsync<SumAnswer>(sale.Request.Buyer, question, stop) is not { } sum)
        {
            return null;
        }

        if (!sale.Key.Holds([sale.Key.Add(missing.Select(m => m!.Missing))], sum.Sum, CorrectionBits))
        {
            throw new SaleFailedException("The buyer's decryption proof is invalid.");
        }

        BigInteger squares = opened.Errors.Aggregate(sum.Sum.Numbers[0], (total, o) => total + JointError.Squares(o.Numbers, dropped));
        return sale.ErrorOf(squares);
    }

    /// <summary>Encrypts masked residuals without their lowest bits.</summary>
    private BigInteger[] Reencrypt(Opening opening, int dropped)
    {
        var residuals = opening.Numbers.AsParallel().AsOrdered();
        return residuals.Select(residual => sale.Key.Encrypt(residual >> dropped)).ToArray();
    }

    /// <summary>Sends a request; null if the participant has restarted since the evaluation began.</summary>
    private async Task<T?> AskAsync<T>(Account who, SaleQuestion question, CancellationToken stop)
        where T : SaleAnswer =>
        await parties.AskAsync(who, question, stop) switch
        {
            ForgottenAnswer when question is OpenQuestion or CompleteQuestion or SumQuestion => null,
            var answer => answer.Expect<T>(sale.NameOf(who)),
        };

    private void Keep(SaleProgress progress)
    {
        keep(progress);
        Progress = progress;
    }
}

/// <summary>A sale cannot continue, and the buyer is refunded.</summary>
internal sealed class SaleFailedException(string message) : Exception(message);
