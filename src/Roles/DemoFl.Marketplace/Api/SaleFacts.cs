using System.Numerics;
using System.Text.Json.Serialization;
using DemoFl.Market;

namespace DemoFl.Marketplace;

/// <summary>Lifecycle stage of a sale.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<SaleStage>))]
internal enum SaleStage
{
    /// <summary>Collecting the owners' consents.</summary>
    Asking,

    /// <summary>The buyer has paid into the contract, and owners confirm it there.</summary>
    Ordered,

    /// <summary>Training is in progress.</summary>
    Training,

    /// <summary>Payouts are credited and the model is released to the buyer.</summary>
    Paid,

    /// <summary>The sale failed and the refund is pending.</summary>
    Stopped,

    /// <summary>No model was sold: the buyer never paid or was refunded, less the minimum rewards of a withheld model.</summary>
    Ended,
}

/// <summary>Public state of a sale.</summary>
internal sealed record SaleFacts
{
    /// <summary>The sale's ID.</summary>
    public required string Id { get; init; }

    /// <summary>The buyer's <see cref="ModelRequest"/>.</summary>
    public required SignedText Request { get; init; }

    /// <summary>The signed <see cref="OwnerConsent"/> documents received so far.</summary>
    public IReadOnlyList<SignedText> Consents { get; init; } = [];

    /// <summary>The <see cref="SaleTerms"/> that were paid for.</summary>
    public string? Terms { get; init; }

    /// <summary>The model's number in the contract.</summary>
    [JsonConverter(typeof(DecimalJson))]
    public BigInteger Number { get; init; }

    /// <summary>The current stage.</summary>
    public SaleStage Stage { get; init; }

    /// <summary>Number of completed training steps.</summary>
    public int Steps { get; init; }

    /// <summary>Validation errors reported so far.</summary>
    public IReadOnlyList<ErrorAt> Errors { get; init; } = [];

    /// <summary>The final results.</summary>
    public Findings? Found { get; init; }

    /// <summary>Readable reason why the sale stopped or ended.</summary>
    public string? Reason { get; init; }

    /// <summary>Whether the buyer asked to start with fewer owners than ordered.</summary>
    public bool StartsEarly { get; init; }

    /// <summary>Whether the set of owners is final.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Names of the participants who are offline; null if there are none.</summary>
    public IReadOnlyList<string>? Away { get; init; }

    /// <summary>Owners whose consent was dropped before payment; null if there are none.</summary>
    public IReadOnlyList<DroppedOwner>? Dropped { get; init; }

    /// <summary>Number of owners that decline only because of their least pay. Their names and amounts are not published.</summary>
    public int PricedOut { get; init; }

    /// <summary>Number of owners that decline for any other reason. Their names and reasons are not published.</summary>
    public int Declined { get; init; }
}

/// <summary>The reason why an owner with a fitting dataset does not take part in an open sale.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<RefusalCause>))]
internal enum RefusalCause
{
    /// <summary>It does not decline.</summary>
    None,

    /// <summary>Its least pay alone.</summary>
    Pay,

    /// <summary>A person's decision, or another of its rules.</summary>
    Other,
}

/// <summary>An owner's report, which replaces its earlier one.</summary>
/// <param name="Cause">The reason why it declines.</param>
internal sealed record Refusal(RefusalCause Cause);

/// <summary>An owner that was not ready when a sale was about to start.</summary>
/// <param name="Owner">The owner's account.</param>
/// <param name="Reason">A sentence that names the owner.</param>
/// <param name="MayReturn">Whether the owner was only offline, and may consent again.</param>
internal sealed record DroppedOwner(Account Owner, string Reason, bool MayReturn);

/// <summary>Sales that changed.</summary>
/// <param name="Version">The version to pass to the next poll.</param>
/// <param name="Sales">The sales.</param>
/// <param name="Started">The server's initial version. A change means that it restarted and lost its dataset listings.</param>
internal sealed record SalesNews(long Version, IReadOnlyList<SaleFacts> Sales, long Started);

/// <summary>An order that a buyer has placed with the contract.</summary>
/// <param name="Terms">The <see cref="SaleTerms"/>.</param>
internal sealed record OrderedSale(string Terms);

/// <summary>A pending request to a member.</summary>
/// <param name="Id">The ID under which to respond.</param>
/// <param name="Sale">The sale.</param>
/// <param name="Question">The request.</param>
internal sealed record AskedQuestion(string Id, string Sale, SaleQuestion Question);

/// <summary>Body of an error response.</summary>
/// <param name="Error">Readable error message.</param>
internal sealed record Complaint(string Error);
