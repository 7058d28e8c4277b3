using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>
/// Exact histogram of one numeric column over all parties' datasets. Without a given range, a first round counts in power-of-two bins to
/// choose the bin edges of the second.
/// </summary>
internal sealed class Histogram : IRoundSubject
{
    /// <summary>The maximum number of bins.</summary>
    public const int MaxBins = 500;

    internal const string Task = "histogram";

    private const double CrowdedShare = 0.9;

    /// <summary>Power-of-two edges of both signs, from 2^-20 to 2^62, which covers Unix time in nanoseconds.</summary>
    private static readonly double[] Powers =
    [
        .. Enumerable.Range(0, 83).Select(i => -Math.ScaleB(1, 62 - i)),
        .. Enumerable.Range(0, 83).Select(i => Math.ScaleB(1, i - 20)),
    ];

    /// <summary>The maximum answer length of any round.</summary>
    public static int LongestAnswer => Math.Max(Powers.Length, (3 * MaxBins) + 3) + 2;

    /// <inheritdoc/>
    public string Name => QueryLevels.SubjectOf(Task, IsAudited ? ProtectionLevel.Audited : null);

    /// <summary>Whether the first state has a minimum row count.</summary>
    internal bool IsAudited { get; init; }

    /// <summary>Without a level: the fewest rows of a stored bin; null to keep every bin. The first state does not have it.</summary>
    internal int? MinRows { get; init; }

    /// <summary>Creates the initial state.</summary>
    /// <param name="column">The column's name in every dataset.</param>
    /// <param name="bins">The number of bins: exact with a range, approximate without.</param>
    /// <param name="range">The first and last bin edge; null to derive them from the data.</param>
    public static SubjectState Begin(string column, int bins, (double From, double To)? range = null) =>
        new HistogramState(column, bins, range is var (from, to) ? NiceBinEdges.Equal(from, to, bins) : Powers, null).ToState();

    /// <inheritdoc/>
    public NextStep Next(SubjectState state)
    {
        var current = HistogramState.In(state.Content);
        if (current is { MinRows: { } least, Counts: [] })
        {
            string unit = current.Persons.HasFlag(PersonFindings.Repeats) ? "persons' values" : "values";
            return new NextStep.End(false, $"'{current.Column}' has fewer than {least} {unit}; choose another column, or add sites");
        }

        if (current.Counts is { } counts)
        {
            return new NextStep.End(true, $"{counts.Sum().ToString("N0", CultureInfo.InvariantCulture)} rows counted");
        }

        if (IsAudited || current.RangeParties is not null)
        {
            string[] parties = current.Parties ?? current.RangeParties ?? [];
            return new NextStep.Ask(QueryLevels.Question(Name, state, current.AnswerLength, parties));
        }

        var terms = new SubjectTerms(Name, state.Hash, current.AnswerLength);
        return new NextStep.Ask(new SubjectQuestion(terms));
    }

    /// <inheritdoc/>
    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var current = HistogramState.In(state.Content);
        long[] counts = sum.Integers();
        long[] persons = [.. counts];
        long emptySites = 0;
        if (current.Parties is { } parties)
        {
            emptySites = PersonSignal.TakeEmptySites(ref counts[^1], parties.Length);
            current = current with { Persons = PersonSignal.TakeFrom(ref counts[^1]) };
            var unpacked = Array.ConvertAll(counts, PersonSignal.Unpack);
            counts = Array.ConvertAll(unpacked, bin => bin.Lower);
            persons = Array.ConvertAll(unpacked, bin => bin.Lower - bin.Upper);
        }

        if (Array.Exists(counts, c => c < 0))
        {
            throw new UnusableSumException("a histogram bin has a negative count");
        }

        return new SubjectStep(Advance().ToState(), new RoundTotals(0, 0, 0, 0, 0));

        HistogramState Advance()
        {
            if (IsAudited && current.Parties is null)
            {
                return current with { Parties = QueryLevels.PartiesOf(order) };
            }

            bool isRangeSearch = current.Edges.AsSpan().SequenceEqual(Powers);
            if (isRangeSearch)
            {
                string[]? summed = IsAudited ? null : sum.PartyIds?.Select(party => party.Value.ToString()).ToArray();
                return current with { Edges = EdgesFor(persons, current.Bins, current.MinRows ?? MinRows ?? 1), RangeParties = summed };
            }

            if (MinRows is { } fewest)
            {
                var merged = Merged(current, counts, persons, fewest) with { MinRows = fewest };
                long[] unbinned = [counts[..^1].Sum(), counts[^1]];
                return merged.Counts is [] ? merged with { Edges = [], Counts = unbinned } : merged;
            }

            // For a nearly empty column, the number of sites would show that a single person has a value.
            var done = current.MinRows is { } least ? Merged(current, counts, persons, least) : current with { Counts = counts };
            return done.Counts is [] ? done : done with { EmptySites = emptySites };
        }
    }

    /// <inheritdoc/>
    public SubjectReport Show(SubjectState state)
    {
        var current = HistogramState.In(state.Content);
        return current.Counts is null or [] ? new SubjectReport() : new SubjectReport { Plot = PlotOf(current, current.Counts) };
    }

    IRoundSubject IRoundSubject.ForLocalRun() => new Histogram { IsAudited = IsAudited };

    /// <summary>A warning if one bin hides the distribution, as for a narrow column far from zero or one with a long tail.</summary>
    internal static IEnumerable<Diagnostic> Warnings(HistogramState done)
    {
        long[] counts = done.Counts![..^1];
        if (done.MinRows is null && counts.Any(rows => rows is > 0 and < SmallestCount.Usual))
        {
            yield return StudyCodes.HistogramBinSmall.Of(
                done.Column,
                $"A bin has fewer than {SmallestCount.Usual} rows, and this histogram has no disclosure control. "
                    + "Before you publish it, use fewer bins, level audited or an epsilon."
            );
        }

        if (done is { EmptySites: > 0, Parties: { } parties })
        {
            yield return SitesWithRows.WithoutValues(done.Column, done.EmptySites, parties.Length);
        }

        int fullest = Array.IndexOf(counts, counts.Max());
        if (done.Bins > 2 && counts[fullest] > CrowdedShare * counts.Sum())
        {
            string range =
                fullest > 0 && fullest < done.Edges.Length
                    ? $"to {Text(done.Edges[fullest - 1])},{Text(done.Edges[fullest])}"
                    : "to where most values lie";
            yield return StudyCodes.HistogramBinCrowded.Of(
                done.Column,
                $"One bin has over {100 * CrowdedShare:0} % of the values of '{done.Column}'. To divide it, set range {range}."
            );
        }
    }

    /// <summary>Removes edges until every bin has at least m persons or none. Small counts are never stored.</summary>
    private static HistogramState Merged(HistogramState current, long[] counts, long[] persons, int least)
    {
        // Empty bins beyond the first and last edge stay, so that the others remain bounded.
        int first = counts[0] == 0 ? 1 : 0;
        int end = counts.Length - (counts[^2] == 0 ? 2 : 1);
        var bins = NumberGrid.Merged(persons.AsSpan(first..end), new SmallestCount(least, 1) { IsExact = true });
        int[] bounds = [0, .. bins.Select(bin => first + bin.First), end, counts.Length - 1];
        int[] cuts = [.. bounds.Distinct()];
        var merged = cuts.Zip(cuts.Skip(1), (from, to) => counts[from..to].Sum());
        return current with
        {
            Edges = [.. cuts[1..^1].Select(cut => current.Edges[cut - 1])],
            Counts = bins.Count == 0 ? [] : [.. merged, counts[^1]],
        };
    }

    /// <summary>
    /// Bin edges in steps of 1, 2 or 5 times a power of ten. They cover the coarse bins, except for tails of fewer than
    /// <paramref name="least"/> rows, so that they need not reveal an outlier.
    /// </summary>
    private static double[] EdgesFor(long[] counts, int bins, int least)
    {
        var inner = Enumerable.Range(1, Powers.Length - 1);
        int low = FirstReaching(inner);
        int high = FirstReaching(inner.Reverse());
        int first = Math.Min(low, high);
        int last = Math.Max(low, high);
        var (from, to) = first < 0 ? (0, 1) : (Powers[first - 1], Powers[last]);
        return NiceBinEdges.Between(from, to, bins);

        int FirstReaching(IEnumerable<int> cells)
        {
            long rows = 0;
            foreach (int cell in cells)
            {
                rows += counts[cell];
                if (rows >= least)
                {
                    return cell;
                }
            }

            return -1;
        }
    }

    private static Plot PlotOf(HistogramState current, long[] counts)
    {
        double[] edges = current.Edges;
        string beyond = current.MinRows is null ? "above" : "from";
        var bars = Enumerable
            .Range(1, Math.Max(0, edges.Length - 1))
            .Select(i => new PlotBar($"{Text(edges[i - 1])} to {Text(edges[i])}", counts[i]))
            .ToList();

        // Empty bins at either end are not drawn.
        int end = bars.FindLastIndex(bar => bar.Value != 0) + 1;
        bars = [.. bars.Take(end).SkipWhile(bar => bar.Value == 0)];
        bars.InsertRange(0, counts[0] > 0 ? [new PlotBar(edges is [] ? "all" : $"below {Text(edges[0])}", counts[0])] : []);
        bars.AddRange(counts[^2] > 0 && edges.Length > 0 ? [new PlotBar($"{beyond} {Text(edges[^1])}", counts[^2])] : []);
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
    /// <summary>The minimum row count m of a bin: at level audited, and without a level once the bins are merged.</summary>
    public int? MinRows { get; init; }

    /// <summary>Level audited: the parties of the dry run, once it is over.</summary>
    public string[]? Parties { get; init; }

    /// <summary>Without a level: the parties that counted for the range. Others' bins would differ from theirs by a site's.</summary>
    public string[]? RangeParties { get; init; }

    /// <summary>Level audited: the findings of the <see cref="PersonSignal"/>.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public PersonFindings Persons { get; init; }

    /// <summary>Level audited: the sites that have signalled that they have no values.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long EmptySites { get; init; }

    /// <summary>The number of bins plus the underflow, overflow and missing counts.</summary>
    [JsonIgnore]
    public int AnswerLength => Edges.Length + 2;

    /// <exception cref="InvalidDataException">The content is not a histogram query.</exception>
    public static HistogramState In(ReadOnlyMemory<byte> content)
    {
        try
        {
            var state = JsonSerializer.Deserialize(content.Span, HistogramJson.Default.HistogramState);
            return state is not null && state.IsValid() ? state : throw new InvalidDataException("The histogram query is invalid.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException("The histogram query is invalid.", e);
        }
    }

    public SubjectState ToState() => new(JsonSerializer.SerializeToUtf8Bytes(this, HistogramJson.Default.HistogramState));

    private bool IsValid()
    {
        if (Column is null || Edges is null)
        {
            return false;
        }

        bool areAscending = Edges.Zip(Edges.Skip(1)).All(pair => pair.First < pair.Second);
        return areAscending && (Edges.Length > 1 || Counts is not null);
    }
}

/// <summary>JSON serialisation of the histogram state.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull
)]
[JsonSerializable(typeof(HistogramState))]
internal sealed partial class HistogramJson : JsonSerializerContext;
