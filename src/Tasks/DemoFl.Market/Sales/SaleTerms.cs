namespace DemoFl.Market;

/// <summary>Terms of a sale: the request, the participants and their roles. The contract stores their hash.</summary>
/// <param name="Request">The buyer's <see cref="ModelRequest"/>.</param>
/// <param name="Consents">The <see cref="OwnerConsent"/> of each owner.</param>
/// <param name="Aggregator">The account that aggregates the owners' updates.</param>
/// <param name="Trainers">Owners of the training data.</param>
/// <param name="Validators">Owners of the validation data.</param>
internal sealed record SaleTerms(
    SignedText Request,
    IReadOnlyList<SignedText> Consents,
    Account Aggregator,
    IReadOnlyList<Account> Trainers,
    IReadOnlyList<Account> Validators
)
{
    /// <summary>The owners' revealed secrets for the draw of roles, in the order of the consents; null without guarantees.</summary>
    public IReadOnlyList<string>? Draw { get; init; }
}
