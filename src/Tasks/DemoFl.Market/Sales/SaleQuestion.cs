using System.Numerics;
using System.Text.Json.Serialization;

namespace DemoFl.Market;

/// <summary>A request from the aggregator to a participant of a sale.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "asks")]
[JsonDerivedType(typeof(TrainQuestion), "train")]
[JsonDerivedType(typeof(ErrorsQuestion), "errors")]
[JsonDerivedType(typeof(OpenQuestion), "open")]
[JsonDerivedType(typeof(CompleteQuestion), "complete")]
[JsonDerivedType(typeof(SumQuestion), "sum")]
[JsonDerivedType(typeof(ConfirmQuestion), "confirm")]
[JsonDerivedType(typeof(AttestQuestion), "attest")]
[JsonDerivedType(typeof(ReadyQuestion), "ready")]
[JsonDerivedType(typeof(DrawQuestion), "draw")]
[JsonDerivedType(typeof(PayQuestion), "pay")]
[JsonDerivedType(typeof(AcceptQuestion), "accept")]
internal abstract record SaleQuestion;

/// <summary>Asks a trainer for its contribution to the next step of each of its models.</summary>
/// <param name="Models">The current models, by index.</param>
internal sealed record TrainQuestion(IReadOnlyDictionary<int, SealedModel> Models) : SaleQuestion;

/// <summary>Asks a validator for its masked, encrypted residuals.</summary>
/// <param name="Check">Evaluation ID.</param>
/// <param name="Model">The model.</param>
internal sealed record ErrorsQuestion(string Check, SealedModel Model) : SaleQuestion;

/// <summary>Asks the buyer to decrypt all validators' masked residuals.</summary>
/// <param name="Check">Evaluation ID.</param>
/// <param name="Model">Model index.</param>
/// <param name="Steps">Number of completed steps.</param>
/// <param name="Errors">Each validator's response, in the order of the terms.</param>
internal sealed record OpenQuestion(string Check, int Model, int Steps, IReadOnlyList<ErrorsAnswer> Errors) : SaleQuestion;

/// <summary>Asks a validator for the correction term of its sum of squared residuals.</summary>
/// <param name="Check">Evaluation ID.</param>
/// <param name="Answered">
/// Signature of the decrypted response. It identifies the masks, which differ if the validator answered twice.
/// </param>
/// <param name="Opened">The masked residuals, decrypted by the buyer and re-encrypted.</param>
internal sealed record CompleteQuestion(string Check, string Answered, IReadOnlyList<BigInteger> Opened) : SaleQuestion;

/// <summary>Asks the buyer to decrypt the sum of the correction terms.</summary>
/// <param name="Check">Evaluation ID.</param>
/// <param name="Missing">Each validator's response, in the order of the terms.</param>
internal sealed record SumQuestion(string Check, IReadOnlyList<CompleteAnswer> Missing) : SaleQuestion
{
    /// <summary>Each validator's <see cref="CompleteQuestion.Opened"/>, for the buyer to verify.</summary>
    public IReadOnlyList<IReadOnlyList<BigInteger>>? Inputs { get; init; }
}

/// <summary>Asks the buyer to confirm the results, then the validators to report them to the contract.</summary>
/// <param name="Found">The results.</param>
/// <param name="Buyer">The buyer's signature; empty in the request to the buyer.</param>
internal sealed record ConfirmQuestion(Findings Found, string Buyer) : SaleQuestion;

/// <summary>Asks a model's witness to recompute and sign one step.</summary>
/// <param name="Model">Model index.</param>
/// <param name="Last">The model that the trainers updated.</param>
/// <param name="Before">Its predecessor, or the same model at the first step.</param>
/// <param name="Updates">The signed updates, in the order of the terms.</param>
internal sealed record AttestQuestion(int Model, SealedModel Last, SealedModel Before, IReadOnlyList<SealedModel> Updates) : SaleQuestion;

/// <summary>Asks a participant before payment whether it has the rows, keys and funds for the sale.</summary>
internal sealed record ReadyQuestion : SaleQuestion;

/// <summary>Asks an owner to reveal its secret for the draw of roles.</summary>
/// <param name="Consents">The consents of all owners in the draw.</param>
internal sealed record DrawQuestion(IReadOnlyList<SignedText> Consents) : SaleQuestion;

/// <summary>Asks the buyer to pay into escrow and submit the terms.</summary>
/// <param name="Consents">The consents of all owners in the draw.</param>
/// <param name="Secrets">Their revealed secrets, in the same order.</param>
internal sealed record PayQuestion(IReadOnlyList<SignedText> Consents, IReadOnlyList<string> Secrets) : SaleQuestion;

/// <summary>Asks an owner to accept the order in the contract.</summary>
internal sealed record AcceptQuestion : SaleQuestion;
