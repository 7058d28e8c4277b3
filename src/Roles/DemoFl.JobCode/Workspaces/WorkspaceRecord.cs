using System.Text.Json.Serialization;

namespace DemoFl.JobCode;

/// <summary>The node's account of one workspace. It lies outside the code's reach.</summary>
/// <param name="Version">The format's version.</param>
/// <param name="Id">Random, so that a job notices when the workspace has been emptied and begun again.</param>
/// <param name="Book">The disclosure log, beside which the project's request lies.</param>
/// <param name="Ends">The project's last day, or the day on which it was first found to have no approval.</param>
/// <param name="Data">The digest of the dataset from which the files were derived, or for which the owner has accepted them.</param>
/// <param name="Acceptances">The number of times that the owner has accepted the workspace.</param>
/// <param name="Columns">The project's columns that any of its writers could read.</param>
/// <param name="Writers">The code that has had the files, or has kept columns.</param>
/// <param name="Kept">The calls whose columns are complete on the disk.</param>
internal sealed record WorkspaceRecord(
    int Version,
    string Id,
    string Book,
    DateOnly Ends,
    string Data,
    int Acceptances,
    string[] Columns,
    WorkspaceWriter[] Writers,
    KeptCall[] Kept
)
{
    public const int Current = 1;
}

/// <summary>One version of code, with the path of the dataset for which it was approved.</summary>
internal sealed record WorkspaceWriter(string Code, string Dataset);

/// <summary>The columns of one call, with the digest of the table that they belong to.</summary>
internal sealed record KeptCall(string Version, string Data, string[] Names);

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(WorkspaceRecord))]
internal sealed partial class WorkspaceJson : JsonSerializerContext;
