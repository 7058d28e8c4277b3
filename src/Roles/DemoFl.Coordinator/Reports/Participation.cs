using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using DemoFl.Reporting;
using DemoFl.Rounds.Reporting;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Coordinator.Reports;

/// <summary>A member of the federation whose rows are not in a query or a model.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Reason">The cause, for people.</param>
/// <param name="IsIntended">Whether the job's list of sites or its sampling leaves it out.</param>
internal sealed record AbsentMember(
    [property: JsonPropertyName("name")] string Name,
    [property: JsonPropertyName("reason")] string Reason,
    [property: JsonPropertyName("isIntended")] bool IsIntended
)
{
    /// <summary>Why the job's sites have settled without it, as <c>tooSmall</c> or <c>away</c>; null for any other absence.</summary>
    [JsonPropertyName("cause")]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Cause { get; init; }
}

/// <summary>The sites that a query asked, and the members that it did not. It is stored and replicated with each commit.</summary>
internal sealed record Participation(string[] Asked, AbsentMember[] NotAsked)
{
    /// <summary>The room in a replicated commit, which is enough for thousands of names. A longer list is not stored.</summary>
    private const int MaxBytes = 128 * 1024;

    private const int NamesShown = 20;
    private const string AskedField = "sitesAsked";
    private const string NotAskedField = "sitesNotAsked";

    /// <summary>Reads a query's commit; null if it lists no sites.</summary>
    /// <exception cref="InvalidDataException">The list is malformed.</exception>
    public static Participation? In(RoundCommittedRecord? commit)
    {
        try
        {
            return commit is { Beside.IsEmpty: false }
                ? JsonSerializer.Deserialize(commit.Beside.Span, ParticipationJson.Default.Participation)
                : null;
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The run's list of sites is damaged. Ask the question again.", e);
        }
    }

    /// <summary>Reads the fields that <see cref="AddTo"/> gave a result's JSON; null if it has none.</summary>
    /// <exception cref="JsonException">They are malformed.</exception>
    public static Participation? InResult(JsonNode? result)
    {
        var fields = result as JsonObject;
        var asked = fields?[AskedField].Deserialize(ParticipationJson.Default.StringArray);
        var notAsked = fields?[NotAskedField].Deserialize(ParticipationJson.Default.AbsentMemberArray);
        return asked is null ? null : new Participation(asked, notAsked ?? []);
    }

    /// <summary>Gives the sites without which the set has settled their causes, whatever has become of their nodes since.</summary>
    public Participation SettledAs(PartyRecord? record)
    {
        if (record is null)
        {
            return this;
        }

        var tooSmall = record.TooSmall.Select(site => Missing(site, SiteSettlement.TooSmallReason, "tooSmall"));
        var away = record.Away.Select(site => Missing(site, SiteSettlement.AwayReason, "away"));
        var absent = tooSmall.Concat(away).UnionBy(NotAsked, member => member.Name);
        return this with { NotAsked = [.. absent.OrderBy(member => member.Name, StringComparer.Ordinal)] };

        static AbsentMember Missing(string site, string reason, string cause) => new(site, reason, IsIntended: true) { Cause = cause };
    }

    public ByteString ToBytes()
    {
        byte[] json = JsonSerializer.SerializeToUtf8Bytes(this, ParticipationJson.Default.Participation);
        return json.Length <= MaxBytes ? ByteString.CopyFrom(json) : ByteString.Empty;
    }

    /// <summary>Names the sites in every format of a result, and warns of members that the job did not mean to leave out.</summary>
    public TaskResult AddTo(TaskResult result)
    {
        result.Details[AskedField] = JsonOutput.ArrayOf(Asked);
        result.Details[NotAskedField] = JsonSerializer.SerializeToNode(NotAsked, ParticipationJson.Default.AbsentMemberArray);
        string note = $"Sites asked: {Listed(Asked)}.{(NotAsked is [] ? "" : $" Not asked: {WithReasons(NotAsked)}.")}";
        var missing = Array.FindAll(NotAsked, member => !member.IsIntended);
        string warning =
            $"The result lacks {WithReasons(missing)}. To wait for every member, set sites to all. To accept fewer, set it to any.";
        var leftOut = NotAsked.Where(member => member.Cause is not null);
        Diagnostic[] settled = [.. leftOut.Select(member => SiteSettlement.WarningOf(member.Name, member.Reason))];
        return result.With(missing is [] ? settled : [.. settled, TrainingCodes.MembersAbsent.Of(warning)], note);
    }

    public static string WithReasons(AbsentMember[] members) =>
        Listed([.. members.GroupBy(member => member.Reason, member => member.Name, (reason, names) => $"{Listed([.. names])} ({reason})")]);

    public static string Listed(string[] items) =>
        string.Join(", ", items.Take(NamesShown)) + (items.Length > NamesShown ? $" and {items.Length - NamesShown} more" : "");
}

[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true
)]
[JsonSerializable(typeof(Participation))]
internal sealed partial class ParticipationJson : JsonSerializerContext;
