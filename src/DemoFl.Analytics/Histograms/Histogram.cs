using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Exact histogram of one numeric column over all parties' datasets. Without a given range, a first round counts in power-of-two bins to
/// choose the bin edges of the second.
/// </summary>
public sealed class Histogram : IRoundSubject
{
    /// <summary>The maximum number of bins.</summary>
    public const int MaxBins = 500;

    /// <summary>Power-of-two edges of both signs, from 2^-20 to 2^62, which covers Unix time in nanoseconds.</summary>
    private static readonly double[] Powers =
    [
        .. Enumerable.Range(0, 83).Select(i => -Math.ScaleB(1, 62 - i)),
        .. Enumerable.Range(0, 83).Select(i => Math.ScaleB(1, i - 20)),
    ];

    /// <summary>The maximum answer length of any round.</summary>
    public static int LongestAnswer => Math.Max(Powers.Length, (3 * MaxBins) + 3) + 2;

    /// <inheritdoc/>
    public string Name => "histogram";

    /// <summary>Creates the initial state.</summary>
    /// <param name="column">The column's name in every dataset.</param>
    /// <param name="bins">The number of bins: exact with a range, approximate without.</param>
    /// <param name="range">The first and last bin edge; null to derive them from the data.</param>
    public static SubjectState Begin(string column, int bins, (double From, double To)? range = null) =>
        new HistogramState(
            column,
            bins,
            range is var (from, to)
                ? [.. Enumerable.Range(0, bins + 1).Select(i => i == bins ? to : from + (i * ((to - from) / bins)))]
                : Powers,
            null
        ).ToState();

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = HistogramState.In(state.Content);
        return current.Counts is { } counts
            ? new NextStep.End(true, $"{counts.Sum().ToString("N0", CultureInfo.InvariantCulture)} rows counted")
            : new NextStep.Ask(new SubjectQuestion(new SubjectTerms(Name, state.Hash, current.AnswerLength)));
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var (current, counts) = (HistogramState.In(state.Content), sum.Integers());
        if (Array.Exists(counts, c => c < 0))
        {
            throw new UnusableSumException("a histogram bin has a negative count");
        }

        var next = current.Edges.AsSpan().SequenceEqual(Powers)
            ? current with
            {
                Edges = EdgesFor(counts, current.Bins),
            }
            : current with
            {
                Counts = counts,
            };
        return new SubjectStep(next.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        var current = HistogramState.In(state.Content);
        return current.Counts is null ? new SubjectReport() : new SubjectReport { Plot = PlotOf(current, current.Counts) };
    }

    /// <summary>Bin edges that cover all non-empty coarse bins, in steps of 1, 2 or 5 times a power of ten.</summary>
    private static double[] EdgesFor(long[] counts, int bins)
    {
        int first = Array.FindIndex(counts, 1, Powers.Length - 1, c => c > 0),
            last = Array.FindLastIndex(counts, Powers.Length - 1, Powers.Length - 1, c => c > 0);
        var (from, to) = first < 0 ? (0, 1) : (Powers[first - 1], Powers[last]);
        return NiceBinEdges.Between(from, to, bins);
    }

    private static Plot PlotOf(HistogramState current, long[] counts)
    {
        var edges = current.Edges;
        var bars = Enumerable
            .Range(1, edges.Length - 1)
            .Select(i => new PlotBar($"{Text(edges[i - 1])} to {Text(edges[i])}", counts[i]))
            .ToList();
        bars = [.. bars.SkipWhile(b => b.Value == 0).Reverse().SkipWhile(b => b.Value == 0).Reverse()];
        bars.InsertRange(0, counts[0] > 0 ? [new PlotBar($"below {Text(edges[0])}", counts[0])] : []);
        bars.AddRange(counts[^2] > 0 ? [new PlotBar($"above {Text(edges[^1])}", counts[^2])] : []);
        bars.AddRange(counts[^1] > 0 ? [new PlotBar("missing", counts[^1])] : []);
        return new Plot($"{current.Column}, {counts.Sum().ToString("N0", CultureInfo.InvariantCulture)} rows", [.. bars]);
    }

    private static string Text(double edge) => NumberText.Trimmed(edge, 12);
}

/// <summary>A histogram query and, once known, its result. Stored and sent as JSON.</summary>
/// <param name="Column">The column's name.</param>
/// <param name="Bins">The approximate number of bins.</param>
/// <param name="Edges">Ascending bin edges. Each bin includes its lower edge; the last also includes its upper edge.</param>
/// <param name="Counts">Counts of underflow, each bin, overflow and missing values; null until aggregated.</param>
internal sealed record HistogramState(string Column, int Bins, double[] Edges, long[]? Counts)
{
    /// <summary>The number of bins plus the underflow, overflow and missing counts.</summary>
    [JsonIgnore]
    public int AnswerLength => Edges.Length + 2;

    /// <exception cref="InvalidDataException">The content is not a histogram query.</exception>
    public static HistogramState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            return
                JsonSerializer.Deserialize(content.Span, HistogramJson.Default.HistogramState)
                    is { Column: not null, Edges: { Length: > 1 } edges } state
                && edges.Zip(edges.Skip(1)).All(pair => pair.First < pair.Second)
                ? state
                : throw new InvalidDataException("The histogram query is invalid.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The histogram query is invalid.", e);
        }
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, HistogramJson.Default.HistogramState));
}

/// <summary>JSON serialisation of the histogram state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(HistogramState))]
internal sealed partial class HistogramJson : JsonSerializerContext;
