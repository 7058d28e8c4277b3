namespace DemoFl.Market;

/// <summary>An owner whose rows tell how good the model is.</summary>
public sealed class SaleValidator
{
    /// <summary>So many rows tell enough; each takes its buyer some milliseconds.</summary>
    public const int MostRows = 500;

    private const int MostLooks = 256;

    private readonly Sale _sale;
    private readonly AccountKey _key;
    private readonly RegressionValidator _validator;
    private readonly Dictionary<(string Check, string Answered), MaskedErrors> _looks = [];

    /// <param name="sale">The sale.</param>
    /// <param name="key">Who this is.</param>
    /// <param name="rows">What never leaves it.</param>
    /// <exception cref="ArgumentException">There are too few rows.</exception>
    public SaleValidator(Sale sale, AccountKey key, PreparedRows rows)
    {
        ArgumentNullException.ThrowIfNull(sale);
        ArgumentNullException.ThrowIfNull(rows);
        var some = rows.Sample(MostRows, seed: 1);
        (_sale, _key, _validator) = (sale, key, new RegressionValidator(sale.Key, sale.Order, some.Rows, some.Labels));
    }

    /// <summary>The model's errors, masked and signed.</summary>
    public ErrorsAnswer Answer(ErrorsQuestion question)
    {
        ArgumentNullException.ThrowIfNull(question);
        var errors = _validator.Ask(question.Model);
        string signature = _key.Sign(SignedNumbers.TextOf("errors", _sale, question.Check, errors.Values));
        lock (_looks)
        {
            if (_looks.Count == MostLooks)
            {
                // Of looks that were given up.
                _looks.Clear();
            }

            _looks[(question.Check, signature)] = errors;
        }

        return new ErrorsAnswer(errors.Values, signature);
    }

    /// <summary>What is missing to the sum of squares.</summary>
    public SaleAnswer Answer(CompleteQuestion question)
    {
        ArgumentNullException.ThrowIfNull(question);
        MaskedErrors? errors;
        lock (_looks)
        {
            _looks.Remove((question.Check, question.Answered), out errors);
        }

        if (errors is null)
        {
            return new ForgottenAnswer();
        }

        var missing = errors.Complete(question.Opened);
        return new CompleteAnswer(missing, _key.Sign(SignedNumbers.TextOf("missing", _sale, question.Check, [missing])));
    }

    /// <summary>Whether the buyer says the same as the aggregator; only then the contract may hear it.</summary>
    public bool Agrees(ConfirmQuestion question)
    {
        ArgumentNullException.ThrowIfNull(question);
        return AccountKey.IsSignedBy(_sale.Request.Buyer, question.Found.TextFor(_sale), question.Buyer);
    }
}
