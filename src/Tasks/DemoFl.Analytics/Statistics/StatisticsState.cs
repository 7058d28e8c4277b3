using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Migration;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>The stages of a statistics query. Each is derived from the previous results.</summary>
internal enum StatisticsStage
{
    /// <summary>Noisy counts of rows, values, categories, contingency tables and power-of-two bins.</summary>
    Sizes,

    /// <summary>Noisy histograms on the search grid.</summary>
    Look,

    /// <summary>Noisy histograms on the final grid, and the screening that the level adds.</summary>
    Fine,

    /// <summary>Exact counts and sums for the cells whose noisy count is large enough.</summary>
    Exact,

    /// <summary>The query has finished.</summary>
    Done,
}

/// <summary>A statistics query and its results so far. Stored and sent as JSON.</summary>
/// <param name="Schema">The columns, as <see cref="Tables.TableSchema.ToJson"/> writes them.</param>
/// <param name="Least">The minimum row count m.</param>
/// <param name="Crossed">Pairs of categorical fields to cross-tabulate.</param>
/// <param name="IsNoised">Whether only noisy counts are requested.</param>
internal sealed record StatisticsState(string Schema, int Least, int[][] Crossed, bool IsNoised)
{
    public StatisticsStage Stage { get; init; }

    /// <summary>The level that the job names; null for the default, which is strict.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public ProtectionLevel? Level { get; init; }

    [JsonIgnore]
    public Protection Protection => Level == ProtectionLevel.Audited ? Protection.Audited : Protection.Strict;

    /// <summary>The findings of the <see cref="PersonSignal"/> in the first count.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PersonFindings Persons { get; init; }

    /// <summary>The sites that a column's exact figures need at level strict. The dry run sets it.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int MinSites { get; init; }

    /// <summary>The number of range-search rounds so far.</summary>
    public int Looks { get; init; } = 1;

    /// <summary>Ids of the parties that answered the first round. All later rounds use exactly these.</summary>
    public string[] Parties { get; init; } = [];

    /// <summary>Ascending bin edges of each numeric column; empty for a column with too few values.</summary>
    public double[][] Grids { get; init; } = [];

    /// <summary>Answers to <see cref="StatisticsStage.Sizes"/>.</summary>
    public long[] Sizes { get; init; } = [];

    /// <summary>Answers to <see cref="StatisticsStage.Fine"/>.</summary>
    public long[] Fine { get; init; } = [];

    /// <summary>Answers to <see cref="StatisticsStage.Exact"/>.</summary>
    public long[] Exact { get; init; } = [];

    /// <exception cref="InvalidDataException">The content is not a statistics query.</exception>
    public static StatisticsState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            StatisticsMigration.RequireResumable(content);
            var state = JsonSerializer.Deserialize(content.Span, StatisticsStateJson.Default.StatisticsState);
            return state is not null && state.IsValid() ? state : throw new InvalidDataException("The statistics query is invalid.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The statistics query is invalid.", e);
        }
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, StatisticsStateJson.Default.StatisticsState));

    private static bool IsValidGrid(double[]? edges)
    {
        if (edges is null || edges.Length > NumberGrid.MaxEdges)
        {
            return false;
        }

        return edges.Zip(edges.Skip(1)).All(pair => pair.First < pair.Second);
    }

    private bool IsValid()
    {
        if (Schema is null || Crossed is null || Grids is null || Parties is null)
        {
            return false;
        }

        return Least > 0 && Array.TrueForAll(Grids, IsValidGrid);
    }
}

/// <summary>JSON serialisation of the statistics state.</summary>
[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, UseStringEnumConverter = true)]
[JsonSerializable(typeof(StatisticsState))]
internal sealed partial class StatisticsStateJson : JsonSerializerContext;
