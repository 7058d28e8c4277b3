namespace DemoFl.Marketplace.Pages;

/// <summary>Request to sign in by password.</summary>
internal sealed record SignInRequest(string Name, string Password);

/// <summary>Request to create a user. The first needs the code printed at startup; later ones are added by a signed-in user.</summary>
internal sealed record SignUpRequest(string Name, string Password, string? Code);

/// <summary>A browser's WebAuthn response.</summary>
internal sealed record PasskeyRequest(string Credential);

/// <summary>Request to share an uploaded file.</summary>
/// <param name="Draft">The file (<see cref="DraftView"/>).</param>
/// <param name="Name">Display name.</param>
/// <param name="Columns">Columns usable as features or targets.</param>
/// <param name="Rules">The owner's policy.</param>
/// <param name="Schema">The text of a schema file; null to infer one.</param>
/// <param name="Mapping">The text of a mapping file; null for the proposed one.</param>
internal sealed record ShareTableRequest(
    string Draft,
    string Name,
    IReadOnlyList<string> Columns,
    RulesView Rules,
    string? Schema = null,
    string? Mapping = null
);

/// <summary>Request to preview a <see cref="ShareTableRequest"/>. Without columns, it takes all usable ones.</summary>
internal sealed record PreviewRequest(
    string Name = "",
    IReadOnlyList<string>? Columns = null,
    string? Schema = null,
    string? Mapping = null
);

/// <summary>Request to check an <see cref="OrderRequest"/>. Without a number of owners, it takes all.</summary>
internal sealed record OrderCheckRequest(
    string Target,
    IReadOnlyList<string> Columns,
    int? Owners = null,
    int? Steps = null,
    IReadOnlyList<string>? OwnersDifferIn = null
);

/// <summary>Request to change the signed-in user's password.</summary>
internal sealed record PasswordRequest(string Current, string Password);

/// <summary>Request to order a model.</summary>
/// <param name="Title">The model's name.</param>
/// <param name="Purpose">The intended use.</param>
/// <param name="Target">The column to predict.</param>
/// <param name="Columns">The features.</param>
/// <param name="Money">Maximum price, in currency units.</param>
/// <param name="Owners">Number of participating owners.</param>
/// <param name="Hours">Hours until the deadline.</param>
/// <param name="Sample">Fraction of rows to use; below 1 for a trial.</param>
/// <param name="LargestError">Largest RMSE at which the model is sold; null for no limit.</param>
/// <param name="Steps">Number of training steps; null for the default.</param>
/// <param name="MinimumPercent">Share of the price that the owners split as their minimum reward; null for the default.</param>
/// <param name="OwnersDifferIn">The columns in which the owners' categories or scales really differ; null for none.</param>
internal sealed record OrderRequest(
    string Title,
    string Purpose,
    string Target,
    IReadOnlyList<string> Columns,
    double Money,
    int Owners,
    double Hours = 24,
    double Sample = 1,
    double? LargestError = null,
    int? Steps = null,
    double? MinimumPercent = null,
    IReadOnlyList<string>? OwnersDifferIn = null
);
