using System.Text.Json.Serialization;
using DemoFl.Privacy;

namespace DemoFl.Consent;

/// <summary>The facts of a request's first screen. They may describe the owner's rows, and never leave the site.</summary>
/// <param name="Worst">The finding with the highest rank.</param>
/// <param name="Persons">The persons whose data is used, such as "250 of your 300 persons"; empty if no data is.</param>
/// <param name="Columns">The columns that are used, if the node knows them.</param>
/// <param name="Answers">A sentence on who gets the answers; empty for the exact totals of a query.</param>
/// <param name="Also">A remark on further details or on the limits of an approval, or empty.</param>
internal sealed record RequestSummary(RequestFinding Worst, string Persons, string[] Columns, string Answers = "", string Also = "")
{
    /// <summary>A sentence on the difference from the last version that the owner decided on; null if there is none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Changed { get; init; }
}
