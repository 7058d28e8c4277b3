using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>Statistics or a histogram at level dp, and the noisy sum once it is known. Stored and sent as JSON.</summary>
/// <param name="Schema">The columns. A histogram has one, whose bounds are its range.</param>
/// <param name="Crossed">Pairs of categorical fields to cross-tabulate.</param>
/// <param name="Bins">A histogram's number of bins; 0 for statistics.</param>
internal sealed record PrivateQuery(string Schema, int[][] Crossed, int Bins)
{
    public double Epsilon { get; init; }

    public double Delta { get; init; }

    /// <summary>The standard deviation of all leaders' noise, in ring units.</summary>
    public double Deviation { get; init; }

    /// <summary>The number of parties in the last round; 0 before the dry run.</summary>
    public int Sites { get; init; }

    public long[]? Sum { get; init; }

    [JsonIgnore]
    public string Subject => QueryLevels.SubjectOf(Bins > 0 ? Histogram.Task : TableStatisticsRun.Subject, Privacy.ProtectionLevel.Dp);

    /// <exception cref="InvalidDataException">The content is not such a query.</exception>
    public static PrivateQuery In(ReadOnlyMemory<byte> content)
    {
        try
        {
            var query = JsonSerializer.Deserialize(content.Span, PrivateQueryJson.Default.PrivateQuery);
            return query is { Schema: not null, Crossed: not null, Bins: >= 0 and <= Histogram.MaxBins }
                ? query
                : throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The statistics query is invalid.", e);
        }
    }

    /// <summary>Tells this state from those of the exact levels.</summary>
    public static bool IsIn(byte[] content)
    {
        using var json = JsonDocument.Parse(content);
        return json.RootElement.TryGetProperty("epsilon", out _);
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, PrivateQueryJson.Default.PrivateQuery));
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(PrivateQuery))]
internal sealed partial class PrivateQueryJson : JsonSerializerContext;
