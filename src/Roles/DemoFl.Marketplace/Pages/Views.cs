using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Pages;

/// <summary>Versioned snapshot of everything that a member's pages show.</summary>
/// <param name="Version">The version to pass to the next poll.</param>
/// <param name="Me">The member's profile.</param>
/// <param name="Tables">Its shared datasets.</param>
/// <param name="Requests">Other members' requests.</param>
/// <param name="Orders">Its own orders.</param>
internal sealed record StateView(
    long Version,
    MeView Me,
    IReadOnlyList<TableView> Tables,
    IReadOnlyList<RequestView> Requests,
    IReadOnlyList<OrderView> Orders
);

/// <param name="Name">Display name.</param>
/// <param name="Account">Account address.</param>
/// <param name="Money">Balance in currency units; null if the market is unreachable.</param>
/// <param name="Market">The market's server.</param>
/// <param name="Problem">The current connection error, or null.</param>
internal sealed record MeView(string Name, string Account, double? Money, Uri Market, string? Problem)
{
    /// <summary>Whether amounts are Ether instead of the market's own credits.</summary>
    public bool IsEther { get; init; }
}

internal sealed record TableView(
    string Id,
    string Name,
    long Rows,
    IReadOnlyList<ColumnView> Columns,
    RulesView Rules,
    PublishedView Published
);

/// <summary>Everything that other members see of a dataset.</summary>
/// <param name="Rows">The rounded row count.</param>
/// <param name="Columns">Each column's published facts, in words.</param>
/// <param name="Json">The listing as the server serves it. A preview has a provisional ID.</param>
internal sealed record PublishedView(long Rows, IReadOnlyList<PublishedColumn> Columns, string Json);

internal sealed record PublishedColumn(string Name, string Facts);

/// <param name="Columns">The columns that can be shared.</param>
/// <param name="Chosen">The columns of <paramref name="Rows"/>.</param>
/// <param name="Rows">The first rows, as models will read them.</param>
/// <param name="Problems">Reasons why the file cannot be shared yet.</param>
/// <param name="Notes">Applied mappings, doubtful values and omitted columns.</param>
/// <param name="Mapping">The applied mapping, as the text of a mapping file.</param>
/// <param name="Published">The listing; null while there are problems.</param>
/// <param name="Headings">The file's column names.</param>
/// <param name="Fields">The schema's columns, also those that the file lacks.</param>
internal sealed record PreviewView(
    IReadOnlyList<ColumnView> Columns,
    IReadOnlyList<string> Chosen,
    IReadOnlyList<string[]> Rows,
    IReadOnlyList<string> Problems,
    IReadOnlyList<string> Notes,
    string Mapping,
    PublishedView? Published,
    IReadOnlyList<string> Headings,
    IReadOnlyList<MappedField> Fields
);

/// <param name="Name">The column's name in the schema.</param>
/// <param name="Heading">The file's column from which it is read; empty if there is none.</param>
/// <param name="IsNumeric">Whether a factor applies.</param>
/// <param name="Categories">The values that a file's codes can stand for.</param>
internal sealed record MappedField(string Name, string Heading, bool IsNumeric, IReadOnlyList<string> Categories);

internal sealed record ColumnView(
    string Name,
    string Type,
    string? Unit,
    int Tables = 1,
    bool CanBeTarget = false,
    string? Question = null,
    bool IsYesNo = false
);

/// <param name="LeastPay">Minimum payout, in currency units.</param>
/// <param name="Purposes">Keywords, one of which an order's purpose must contain as whole words.</param>
/// <param name="Buyers">Allowed accounts; empty allows all.</param>
/// <param name="AsksAlways">Whether every order needs manual approval.</param>
/// <param name="Version">Names the stored rules. A change that gives it is refused if they are no longer those.</param>
internal sealed record RulesView(
    double LeastPay,
    IReadOnlyList<string> Purposes,
    IReadOnlyList<string> Buyers,
    bool AsksAlways,
    string? Version = null
);

/// <summary>A request as its owner sees it.</summary>
internal sealed record RequestView
{
    public required string Id { get; init; }
    public required string Title { get; init; }
    public required string Purpose { get; init; }

    /// <summary>Whether the owner can still turn a refusal into a consent, or the reverse.</summary>
    public required bool MayChange { get; init; }
    public required string Buyer { get; init; }
    public required string BuyerAccount { get; init; }
    public required bool IsBuyerKnown { get; init; }
    public required RequestState State { get; init; }
    public required string? Why { get; init; }
    public required string? Table { get; init; }
    public required string Target { get; init; }
    public required IReadOnlyList<string> Columns { get; init; }
    public required double Pay { get; init; }
    public required double Sample { get; init; }
    public required DateTimeOffset Deadline { get; init; }
    public required int Steps { get; init; }
    public required int OfSteps { get; init; }
    public required IReadOnlyList<ErrorView> Errors { get; init; }
    public required string? Role { get; init; }
    public required double? Earned { get; init; }
    public required TermsView Terms { get; init; }
    public required StatusView Status { get; init; }
}

/// <summary>The financial terms of a sale, in currency units.</summary>
/// <param name="Price">The maximum total price.</param>
/// <param name="Owners">Number of owners.</param>
/// <param name="Validators">Number of validators among them.</param>
/// <param name="MarketFee">The server's fee.</param>
/// <param name="ValidatorFee">Each validator's fee, unless its guarantee is higher.</param>
/// <param name="Minimum">Each owner's fixed minimum reward; null without guarantees.</param>
/// <param name="Guaranteed">This owner's least pay if the model is sold; null without guarantees.</param>
/// <param name="LargestError">The quality threshold as an RMSE; null for none.</param>
/// <param name="Checks">Number of checkpoints.</param>
/// <param name="Warning">The protections that this sale lacks; null for none.</param>
internal sealed record TermsView(
    double Price,
    int Owners,
    int Validators,
    double MarketFee,
    double ValidatorFee,
    double? Minimum,
    double? Guaranteed,
    double? LargestError,
    int Checks,
    string? Warning
);

/// <param name="Best">The checkpoint that would be sold now; null before the first.</param>
/// <param name="Improvement">Its reduction of the baseline's mean squared error, in percent; null without guarantees.</param>
/// <param name="PaidSoFar">The buyer's cost if training ended now; null without guarantees.</param>
/// <param name="Notices">Sentences about absent and dropped participants, and warnings for the buyer.</param>
/// <param name="Diagnostics">Those warnings and that of the terms, with their codes.</param>
internal sealed record StatusView(
    ErrorView? Best,
    double? Improvement,
    double? PaidSoFar,
    IReadOnlyList<string> Notices,
    IReadOnlyList<Diagnostic> Diagnostics
)
{
    /// <summary>Whether the buyer paid and got the whole price back.</summary>
    public bool IsRefunded { get; init; }
}

/// <summary>An order as its buyer sees it.</summary>
internal sealed record OrderView
{
    public required string Id { get; init; }
    public required string Title { get; init; }
    public required string Purpose { get; init; }
    public required SaleStage Stage { get; init; }
    public required string? Reason { get; init; }
    public required string Target { get; init; }
    public required string? Unit { get; init; }
    public required int Agreed { get; init; }
    public required int Wanted { get; init; }
    public required double Sample { get; init; }
    public required DateTimeOffset Deadline { get; init; }
    public required int Steps { get; init; }
    public required int OfSteps { get; init; }
    public required IReadOnlyList<ErrorView> Errors { get; init; }
    public required double Money { get; init; }
    public required double? Back { get; init; }
    public required IReadOnlyList<OwnerView> Owners { get; init; }
    public required bool HasModel { get; init; }
    public required TermsView Terms { get; init; }
    public required StatusView Status { get; init; }
}

/// <param name="Steps">Number of completed steps.</param>
/// <param name="Off">Validation RMSE, in the target's unit.</param>
internal sealed record ErrorView(int Steps, double Off);

/// <param name="Name">The owner.</param>
/// <param name="Trains">True for a trainer, false for a validator.</param>
/// <param name="Worth">Share of the trainers' total contribution, from 0 to 1; null until known.</param>
/// <param name="Earned">Payout in currency units; null until paid.</param>
internal sealed record OwnerView(string Name, bool Trains, double? Worth, double? Earned);

/// <summary>A purchased, decrypted model.</summary>
/// <param name="Title">The model's name.</param>
/// <param name="Target">The predicted column.</param>
/// <param name="Unit">The target's unit.</param>
/// <param name="Off">Validation RMSE.</param>
/// <param name="Base">Intercept.</param>
/// <param name="Inputs">Features and their coefficients.</param>
/// <param name="Classes">For a yes/no target, the classes at the scores 0 and 1; otherwise empty.</param>
/// <param name="HasMeans">Whether blank inputs are the trainers' means, and not coarse centres.</param>
/// <param name="Warnings">Reasons to doubt the model.</param>
/// <param name="Diagnostics">The same reasons with their codes.</param>
internal sealed record ModelView(
    string Title,
    string Target,
    string? Unit,
    double Off,
    double Base,
    IReadOnlyList<BoughtInput> Inputs,
    IReadOnlyList<string> Classes,
    bool HasMeans,
    IReadOnlyList<string> Warnings,
    IReadOnlyList<Diagnostic> Diagnostics
);

/// <param name="Rows">Number of rows scored.</param>
/// <param name="Rmse">The error on the rows that have a target; null if none has.</param>
/// <param name="Notes">Cells and rows that could not be used.</param>
/// <param name="Csv">Each row's line number and prediction.</param>
internal sealed record ScoresView(int Rows, double? Rmse, IReadOnlyList<string> Notes, string Csv);

/// <summary>A file that is about to be shared.</summary>
/// <param name="Draft">The draft's ID.</param>
/// <param name="Rows">Row count.</param>
/// <param name="Columns">The inferred columns.</param>
internal sealed record DraftView(string Draft, long Rows, IReadOnlyList<ColumnView> Columns);

/// <summary>Columns common to the market's datasets.</summary>
internal sealed record OfferView(
    int Tables,
    IReadOnlyList<ColumnView> Columns,
    IReadOnlyList<CollectionView> Collections,
    IReadOnlyList<ListedView> Datasets
);

/// <summary>Compatible datasets of different owners, and their common columns.</summary>
internal sealed record CollectionView(IReadOnlyList<ListedView> Datasets, IReadOnlyList<string> Columns);

internal sealed record ListedView(string Owner, string Name, long Rows, string? Schema = null);

/// <summary>The owners that can take part in an order, those with fewer rows than it needs, and the columns that would refuse it.</summary>
internal sealed record OrderCheckView(
    IReadOnlyList<ListedView> Owners,
    IReadOnlyList<ListedView> TooSmall,
    int RowsNeeded,
    string? Warning,
    IReadOnlyList<Diagnostic> Diagnostics,
    string? Refusal,
    IReadOnlyList<string> RefusedColumns
);

internal sealed record PersonView(string Id, string Name, bool IsYou);

/// <param name="IsSignedIn">Whether a user is signed in.</param>
/// <param name="Name">The user's name.</param>
/// <param name="IsNew">Whether no user has signed up yet.</param>
/// <param name="Member">The member's display name.</param>
internal sealed record SessionView(bool IsSignedIn, string? Name, bool IsNew, string Member);

/// <param name="Id">ID of the created resource.</param>
internal sealed record IdView(string Id);
