using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// Derives the preprocessing constants from each column's aggregated count, sum and sum of squares. A column with too few values gets
/// none, because its mean would be somebody's value.
/// </summary>
/// <remarks>
/// An answer is a flag for noisy moments, each column's moments, and each column's screening: its support, then the noisy counts of
/// <see cref="StrictMoments"/>. At level strict, those of a <see cref="TargetCensus"/> and of a <see cref="CategoryScreen"/> follow.
/// </remarks>
internal sealed class TablePreparation
{
    /// <summary>The support that a column needs. A party adds its non-zero values up to this number.</summary>
    public const int FullSupport = SmallestCount.Usual;

    /// <summary>A standard deviation below this fraction of the mean is the rounding error of a constant column.</summary>
    private const double MinRelativeStdDev = 1e-7;

    private const int MaxNamed = 10;

    private readonly CategoryScreen? _categories;
    private readonly Objective _objective;
    private readonly Range _census;

    public TablePreparation(TableTask task, bool screensCategories = false)
    {
        var measured = task.Inputs.All.Index().Where(i => i.Item.IsMeasured);
        var columns = measured.Select(i => new Column(task.Schema.Fields[i.Item.Field], i.Index, i.Item.IsScaled));

        // Residual-based losses use a standardised target; the log link for counts needs no scaling.
        bool scalesTarget = task.Objective.Loss is LossKind.Squared or LossKind.Absolute or LossKind.Huber;
        Columns = [.. scalesTarget ? columns.Append(new Column(task.Target, null, IsScaled: true)) : columns];
        Length = 1 + (Columns.Length * ColumnMoments.Words);
        foreach (var (index, column) in Columns.Index())
        {
            int first = 1 + (index * ColumnMoments.Words),
                screening = 2 + (column.Bounds is null ? PowerOfTwoBins.Count : 0);
            Columns[index] = column with { Moments = first..(first + ColumnMoments.Words), Screening = Length..(Length + screening) };
            Length += screening;
        }

        _objective = task.Objective;
        _census = Length..(Length + (screensCategories ? TargetCensus.LengthOf(task.Objective) : 0));
        Length = _census.End.Value;
        _categories = screensCategories ? new CategoryScreen(task) : null;
        Length += _categories?.Length ?? 0;
    }

    public Column[] Columns { get; }

    /// <summary>The answer length in 64-bit words; at least 1.</summary>
    public int Length { get; }

    /// <summary>The preparation at a round's protection level.</summary>
    public static TablePreparation For(TableTask task, RoundOrder order) =>
        new(task, screensCategories: Declarations.Of(order).Level == ProtectionLevel.Strict);

    /// <summary>Computes one party's exact contribution. The moments are bit-identical however the rows are partitioned.</summary>
    public long[] Measure(Dataset rows, CancellationToken cancellation)
    {
        long[] answer = new long[Length];
        foreach (var column in Columns)
        {
            cancellation.ThrowIfCancellationRequested();
            double[] values = column.ValuesIn(rows);
            ColumnMoments.Write(values, answer.AsSpan(column.Moments));
            answer[column.Screening.Start] = values.Where(value => value is < 0 or > 0).Take(FullSupport).Count();
        }

        CountCategories(rows, FullSupport, noise: null, answer, cancellation);
        return answer;
    }

    /// <summary>Writes the end of a party's answer, if the round screens categories.</summary>
    public void CountCategories(Dataset rows, int minRows, CountNoise? noise, long[] answer, CancellationToken cancellation)
    {
        if (_categories is not null)
        {
            TargetCensus.Count(_objective, TargetCensus.TargetsOf(rows), rows.Persons).CopyTo(answer.AsSpan(_census));
            _categories.Write(rows, minRows, noise, answer.AsSpan(^_categories.Length), cancellation);
        }
    }

    /// <summary>The result of the <see cref="TargetCensus"/>; empty if the round has none.</summary>
    public ValueList<int> ClassPersonsIn(long[] sum) => TargetCensus.Rounded(sum[_census]);

    /// <summary>Writes the constants into the model's preprocessing layer, and returns the limits of disclosure control.</summary>
    /// <exception cref="UnusableSumException">The aggregate is inconsistent.</exception>
    public List<Diagnostic> Apply(long[] sum, int parties, Span<float> layer, out List<Diagnostic> unresolved)
    {
        PreparationLayer.Split(layer, out var centers, out var scales, out var fills, out var target);
        var least = new SmallestCount(FullSupport, parties);
        List<string> ignored = [],
            rough = [];
        List<Diagnostic> warnings = [];
        foreach (var column in Columns)
        {
            var (mean, stdDev, isKnown, isRough) = Estimate(column, sum, least);
            rough.AddRange(isRough ? [column.Field.Name] : []);
            (mean, stdDev) = isKnown ? (column.Field.HasLevels ? Math.Clamp(mean, 0, 1) : mean, stdDev) : (0, 0);
            warnings.AddRange(isKnown && Unresolved(column, mean, stdDev) is { } warning ? [warning] : []);
            if (column.Feature is not { } feature)
            {
                (mean, stdDev) = isKnown ? (mean, stdDev) : column.Bounds ?? default;
                target[0] = (float)mean;
                target[1] = HasSpread(mean, stdDev) ? (float)stdDev : 1;
                continue;
            }

            bool isIgnored = !isKnown && !column.Field.HasLevels;
            ignored.AddRange(isIgnored ? [column.Field.Name] : []);
            fills[feature] = (float)(column.Field.Fill == FillIn.MostFrequent ? Math.Round(mean) : mean);
            if (column.IsScaled || isIgnored)
            {
                centers[feature] = (float)mean;
                scales[feature] = HasSpread(mean, stdDev) ? (float)(1 / stdDev) : 0;
            }
        }

        unresolved = [.. warnings.Take(MaxNamed)];
        var merged = _categories?.Apply(sum.AsSpan(^_categories.Length), least, layer) ?? [];
        return [.. Warnings(Caveat(sum), ignored, rough), .. merged];
    }

    /// <summary>A column's exact moments, or rough ones from its screening if those are unusable.</summary>
    private static (double Mean, double StdDev, bool IsKnown, bool IsRough) Estimate(Column column, long[] sum, SmallestCount least)
    {
        var (_, mean, stdDev) = ColumnMoments.Read(sum.AsSpan(column.Moments));
        bool isKnown = sum[column.Screening.Start] >= FullSupport;
        bool isUsable = isKnown && HasSpread(mean, stdDev);
        if (!isUsable && StrictMoments.Estimate(column, sum, least) is { } rough)
        {
            return (rough.Center, rough.Scale, IsKnown: true, IsRough: true);
        }

        return (mean, stdDev, isKnown, IsRough: false);
    }

    /// <summary>A warning about all columns, or null.</summary>
    private static Diagnostic? Caveat(long[] sum) =>
        sum[0] != 0
            ? TrainingCodes.ScalesNoisy.Of(
                "the columns' scales have noise at level strict: a few rows or the parties have changed since an earlier answer, "
                    + "the job has a filter, a party dropped out, or a disclosure log is unusable; level audited is exact"
            )
            : null;

    private static bool HasSpread(double mean, double stdDev) => stdDev > MinRelativeStdDev * Math.Abs(mean);

    /// <summary>A warning for a column that the model ignores because it has one value, or null.</summary>
    /// <exception cref="UnusableSumException">Float32 would round the column's values, or the target has only one.</exception>
    private static Diagnostic? Unresolved(Column column, double mean, double stdDev)
    {
        if (stdDev > 0 && !Rounding.ExceedsFloat(mean, stdDev))
        {
            return null;
        }

        string name = $"'{column.Field.Name}'";
        string remedy = column.Feature is null
            ? "subtract a constant with \"offset\" in the mappings"
            : "give it a \"center\" and a \"scale\" in the schema";
        if (stdDev > 0)
        {
            throw UnusableSumException.Refusal($"the values of {name} lie too close together for float32, which rounds them; {remedy}");
        }

        if (column.Field.Indicator)
        {
            return null;
        }

        if (column.Feature is null)
        {
            throw UnusableSumException.Refusal($"the target {name} has one value as float32; if its values lie close together, {remedy}");
        }

        return TrainingCodes.FeatureConstant.Of(
            column.Field.Name,
            $"the model ignores {name}, which has one value; if a blank means no, set \"indicator\": true in the schema"
                + (column.Field.HasLevels ? "" : $", and if its values lie too close together for float32, {remedy}")
        );
    }

    private static IEnumerable<Diagnostic> Warnings(Diagnostic? caveat, List<string> ignored, List<string> rough)
    {
        if (caveat is not null)
        {
            yield return caveat;
        }

        if (rough.Count > 0)
        {
            yield return TrainingCodes.ScalesApproximate.Of(
                $"no site has enough values of {Names(rough)} for exact scales, so bounds or noisy counts are used"
            );
        }

        if (ignored.Count > 0)
        {
            yield return TrainingCodes.FeatureTooSparse.Of(
                $"the model ignores {Names(ignored)}: too few rows have a value other than zero, and a mean would reveal them"
            );
        }
    }

    public static string Names(List<string> names) =>
        string.Join(", ", names.Take(MaxNamed).Select(name => $"'{name}'"))
        + (names.Count > MaxNamed ? $" and {names.Count - MaxNamed} more" : "");

    /// <summary>A measured input, or without a feature index the target.</summary>
    internal sealed record Column(SchemaField Field, int? Feature, bool IsScaled)
    {
        public Range Moments { get; init; }

        public Range Screening { get; init; }

        /// <summary>The midpoint and half the range of the public bounds, or null.</summary>
        public (double Center, double Scale)? Bounds
        {
            get
            {
                if (Field.HasLevels)
                {
                    return (0.5, 0.5);
                }

                if (Field is { FixedScale: null, Minimum: { } low, Maximum: { } high } && low < high)
                {
                    return ((low + high) / 2, (high - low) / 2);
                }

                return null;
            }
        }

        public double[] ValuesIn(Dataset rows) =>
            [
                .. Enumerable
                    .Range(0, rows.Count)
                    .Select(row => (double)(Feature is { } index ? rows.FeaturesOf(row)[index] : rows.TargetOf(row))),
            ];
    }
}
