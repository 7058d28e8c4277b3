namespace DemoFl.Market;

/// <summary>Validator side of a sale: evaluates encrypted models on this owner's rows.</summary>
internal sealed class SaleValidator
{
    private const int MaxEvaluations = 256;

    private readonly Sale _sale;
    private readonly AccountKey _key;
    private readonly RegressionValidator _validator;
    private readonly Dictionary<(string Check, string Answered), MaskedErrors> _evaluations = [];

    /// <param name="sale">The sale.</param>
    /// <param name="key">This owner's signing key.</param>
    /// <param name="rows">The owner's private rows.</param>
    /// <exception cref="ArgumentException">There are too few rows.</exception>
    public SaleValidator(Sale sale, AccountKey key, PreparedRows rows)
    {
        _sale = sale;
        _key = key;
        double share = sale.Consents[key.Account].Rows / sale.Terms.Validators.Sum(v => (double)sale.Consents[v].Rows);
        _validator = new RegressionValidator(sale.Key, sale.Order, TriangularRows.Of(rows, share));
    }

    /// <summary>Computes the model's residuals, masked, encrypted and signed.</summary>
    /// <exception cref="SaleFailedException">The model is not attested by its witness.</exception>
    public ErrorsAnswer Answer(ErrorsQuestion question)
    {
        var model = question.Model;
        int index = question.Model.Origin?.Model ?? 0;
        var lineage = new ModelLineage(_sale);
        if (!lineage.IsAttested(model, index))
        {
            throw new SaleFailedException("The model does not follow from the trainers' signed updates.");
        }

        model = index == ModelLineage.Means ? lineage.BaselineOf(model) : model;
        var errors = _validator.Ask(model);
        var values = _sale.Key.Rerandomise(errors.Values);
        string signature = _key.Sign(SignedNumbers.OfErrors(_sale, question.Check, index, model.Steps, values));
        lock (_evaluations)
        {
            if (_evaluations.Count == MaxEvaluations)
            {
                // Drop the masks of aborted evaluations.
                _evaluations.Clear();
            }

            _evaluations[(question.Check, signature)] = errors;
        }

        return new ErrorsAnswer(values, signature);
    }

    /// <summary>Computes the correction term that unmasks the sum of squares.</summary>
    public SaleAnswer Answer(CompleteQuestion question)
    {
        MaskedErrors? errors;
        lock (_evaluations)
        {
            _evaluations.Remove((question.Check, question.Answered), out errors);
        }

        if (errors is null)
        {
            return new ForgottenAnswer();
        }

        var missing = _sale.Key.Rerandomise(errors.Complete(question.Opened));
        return new CompleteAnswer(missing, _key.Sign(SignedNumbers.OfCorrection(_sale, question, missing)));
    }

    /// <summary>Whether the buyer has signed the aggregator's results. Only then may they be reported to the contract.</summary>
    public bool Agrees(ConfirmQuestion question)
    {
        return AccountKey.IsSignedBy(_sale.Request.Buyer, question.Found.TextFor(_sale), question.Buyer);
    }
}
