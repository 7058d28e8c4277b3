using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Cli.Commands;

/// <summary>
/// The last <c>demofl data check</c> of a table, for the owner's page. It may quote cells, so only the owner can read it.
/// </summary>
/// <param name="Time">The time of the check.</param>
/// <param name="Version">The version of the table's file.</param>
/// <param name="Schema">The schema's file name.</param>
/// <param name="Rows">The number of rows.</param>
/// <param name="Findings">The violations of the schema.</param>
/// <param name="Proposals">The changes that the table's mapping needs.</param>
/// <param name="Notes">Doubts that do not keep the table from fitting.</param>
internal sealed record StoredCheck(
    DateTimeOffset Time,
    string Version,
    string Schema,
    long Rows,
    string[] Findings,
    string[] Proposals,
    string[] Notes
)
{
    public static StoredCheck Of(string table, string schema, TableCheck check)
    {
        var now = TimeProvider.System.GetUtcNow();
        string[] findings = [.. check.Findings.Select(finding => finding.Text)];
        string[] proposals = [.. check.Proposals.Select(proposal => $"Proposed for '{proposal.Field}': {proposal.What} ({proposal.Why}).")];
        return new StoredCheck(now, VersionOf(table), Path.GetFileName(schema), check.Rows, findings, proposals, [.. check.Notes]);
    }

    /// <summary>The newest check; null if there was none.</summary>
    public static StoredCheck? Read(DisclosureLogPlace place) =>
        new[] { Read(place.Beside), Read(place.InState) }.MaxBy(check => check?.Time);

    public static string VersionOf(string table) => TableComparison.VersionOf(Storage.Links.TargetOf(table));

    public void Write(string book) =>
        JsonLines.Replace($"{book}.check", JsonSerializer.SerializeToUtf8Bytes(this, StoredCheckJson.Default.StoredCheck), isShared: false);

    private static StoredCheck? Read(string book) => JsonLines.ReadWhole($"{book}.check", StoredCheckJson.Default.StoredCheck);
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(StoredCheck))]
internal sealed partial class StoredCheckJson : JsonSerializerContext;
