using System.Collections.Immutable;
using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>The counts of a regression so far, and their effect on its rows.</summary>
/// <param name="Level">The protection of the counts.</param>
/// <param name="Sites">The number of parties that add noise.</param>
internal sealed record Screening(Protection Level, int Sites)
{
    /// <summary>The aggregate of <see cref="RegressionCounts"/>; empty while the rows are being counted.</summary>
    public long[] Counts { get; init; } = [];

    /// <summary>Whether a first count has changed the row selection or the required disclosure-log entries.</summary>
    public bool IsRecount { get; init; }

    /// <summary>
    /// Whether fewer than m rows, possibly none, are unused. Differencing against sums over all rows would expose them, so the disclosure
    /// logs must record this.
    /// </summary>
    public bool AreNearlyAllUsed { get; init; }

    /// <summary>The excluded categories of each input; empty if there are none.</summary>
    public int[][] Barred { get; init; } = [];

    /// <summary>The approximate number of rows in excluded categories.</summary>
    public long BarredRows { get; init; }
}

/// <summary>
/// The rows and columns of a <see cref="TargetRegression"/>. The coordinator and each party derive them independently from the same noisy
/// counts, so cross products of rare categories cannot be requested.
/// </summary>
internal sealed class RegressionPlan
{
    /// <summary>The maximum number of coefficients.</summary>
    public const int MaxCoefficients = 200;

    /// <summary>Offsets in the counts: complete rows, incomplete rows, whether any are incomplete, and rows excluded at random.</summary>
    public const int Complete = 0,
        Incomplete = 1,
        AnyIncomplete = 2,
        Spared = 3;

    /// <exception cref="InvalidDataException">The arguments are inconsistent.</exception>
    public RegressionPlan(StudyQuestion question, Screening screening)
    {
        Question = question;
        Screening = screening;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(question.Schema));
        Least = new SmallestCount(MinRows, Math.Max(1, screening.Sites)) { IsExact = screening.Level == Protection.Audited };
        int[] inputs = [.. $"{question.Inputs}".Split(',').Select(text => int.TryParse(text, out int input) ? input : -1)];
        int target = Schema.Target is { } field && Array.TrueForAll(inputs, Schema.Inputs.Contains) ? field : throw Invalid();
        Family = Enum.TryParse(question.Family, true, out RegressionFamily family) && Enum.IsDefined(family) ? family : throw Invalid();
        Fields = [.. inputs, target];
        Target = RegressionTerm.Of(Schema, target).Single();
        Terms = [.. inputs.SelectMany(input => RegressionTerm.Of(Schema, input)), Target];
        int end = Spared + 1;
        var sizes = new List<Range>();
        foreach (var term in Terms)
        {
            int start = end;
            end += Math.Max(1, 2 * term.Levels.Length);
            sizes.Add(start..end);
        }

        Sizes = [.. sizes];
        bool countsFit = !IsCounted || Counts.Length == end;
        if (!countsFit || !BarredFitsInputs)
        {
            throw Invalid();
        }

        Columns = IsCounted ? [.. Terms.SkipLast(1).SelectMany(ColumnsOf)] : [];
        Numbers = [.. Enumerable.Range(0, Columns.Length).Where(column => !Columns[column].Term.HasLevels)];
    }

    public StudyQuestion Question { get; }

    public Screening Screening { get; }

    public TableSchema Schema { get; }

    public RegressionFamily Family { get; }

    public SmallestCount Least { get; }

    public int MinRows => Question.MinRows;

    /// <summary>The fields that a row must have to be used: the inputs, then the target.</summary>
    public ImmutableArray<int> Fields { get; }

    /// <summary>The terms that are counted: the inputs, then the target.</summary>
    public ImmutableArray<RegressionTerm> Terms { get; }

    public RegressionTerm Target { get; }

    /// <summary>
    /// The range of each of the <see cref="Terms"/> in the counts. A categorical term has a count per category, then non-empty flags
    /// (zeros at level strict); a numeric term has the count of rows that differ from the mode.
    /// </summary>
    public ImmutableArray<Range> Sizes { get; }

    /// <summary>Whether the counts are final. The members below need them.</summary>
    public bool IsCounted => Counts is not [];

    /// <summary>The columns of X, without the intercept.</summary>
    public ImmutableArray<RegressionColumn> Columns { get; }

    /// <summary>The indices of the numeric columns.</summary>
    public ImmutableArray<int> Numbers { get; }

    /// <summary>The number of coefficients, including the intercept.</summary>
    public int Width => Columns.Length + 1;

    /// <summary>The reason to refuse exact answers, or null.</summary>
    public string? Refusal
    {
        get
        {
            if (Least.IsExact && Counts[Complete] < MinRows)
            {
                return $"fewer than {MinRows} rows are complete; choose fewer columns";
            }

            if (!Least.IsReachedBy(Counts[Complete]))
            {
                return $"too few complete rows: the noisy count is {Math.Max(0, Counts[Complete])}, and {Least.Threshold()} are needed "
                    + $"for --min-rows {MinRows}; choose fewer columns";
            }

            if (!IsTargetSpread)
            {
                return $"'{Target.Name}' is nearly constant: fewer than {MinRows} rows may differ, and the sums would expose them; "
                    + "choose another target";
            }

            if (Columns.IsEmpty)
            {
                return $"no column is left: each may be constant in all rows but fewer than {MinRows}; choose other columns";
            }

            if (Width > MaxCoefficients)
            {
                return $"it would have {Width} coefficients, and the maximum is {MaxCoefficients}; choose fewer columns, "
                    + "or some with fewer categories";
            }

            return null;
        }
    }

    /// <summary>Refuses too many coefficients before any exact sum, by an upper bound on the rows.</summary>
    public string? RefusalByCounts => RefusalFor(MostRows, $"at most {MostRows}");

    /// <summary>Whether the exact number of incomplete rows is revealed.</summary>
    public bool RevealsIncomplete => Least.IsExact || Counts[AnyIncomplete] == 0 || Least.IsReachedBy(Counts[Incomplete]);

    /// <summary>The incomplete rows, with noise at level strict.</summary>
    public long IncompleteCount => Counts[Incomplete];

    private long[] Counts => Screening.Counts;

    private int[][] Barred => Screening.Barred;

    private bool BarredFitsInputs => Barred is [] || (Barred.Length == Terms.Length - 1 && Barred.All(levels => levels is not null));

    private long MostRows => Counts[Complete] + Least.Threshold() - MinRows;

    /// <summary>Whether enough rows differ from the target's mode, since X'y reveals their sums in all columns.</summary>
    private bool IsTargetSpread
    {
        get
        {
            int cells = Math.Max(1, Target.Levels.Length);
            return Counts[Sizes[^1]].Take(cells).All(rows => Least.IsReachedBy(rows));
        }
    }

    public static InvalidDataException Invalid() => new("The regression query is invalid.");

    /// <summary>The reason why this many rows are too few for the coefficients, or null.</summary>
    public string? RefusalFor(long rows, string text) =>
        rows < DesignMatrix.RowsPerCoefficient * Width
            ? $"it has {Width} coefficients and {text} rows, and needs {DesignMatrix.RowsPerCoefficient} rows for each; "
                + "choose fewer columns"
            : null;

    /// <summary>
    /// The plan after a round of counts. It asks for a new row selection and a recount if categories are rare even when merged, or only a
    /// few rows are incomplete.
    /// </summary>
    public RegressionPlan After(double[] sum)
    {
        long[] counts = Array.ConvertAll(sum, count => (long)count);
        var counted = new RegressionPlan(Question, Screening with { Counts = counts });
        if (Screening.IsRecount || Least.IsExact)
        {
            return counted;
        }

        int[][] barred = new int[Terms.Length - 1][];
        long rows = 0;
        for (int i = 0; i < barred.Length; i++)
        {
            int start = Sizes[i].Start.Value;
            barred[i] = Terms[i].HasLevels ? [.. counted.LevelsOf(i).Barred] : [];
            rows = checked(rows + barred[i].Sum(level => counts[start + level]));
        }

        int levels = barred.Sum(ofTerm => ofTerm.Length);
        var next = Screening with { AreNearlyAllUsed = !Least.IsReachedBy(rows + counts[Incomplete], 1 + levels) };
        if (levels == 0 && (counts[AnyIncomplete] == 0 || !next.AreNearlyAllUsed))
        {
            return new RegressionPlan(Question, next with { Counts = counts });
        }

        var recount = next with { IsRecount = true, Barred = levels > 0 ? barred : [], BarredRows = Math.Max(0, rows) };
        return new RegressionPlan(Question, recount);
    }

    /// <summary>The categories of a term that get a coefficient.</summary>
    public RegressionLevels LevelsOf(int term)
    {
        var counts = Counts.AsSpan(Sizes[term]);
        int levels = counts.Length / 2;

        // At level strict, only a category whose rows were excluded is known to be empty.
        int[] excluded = Barred.ElementAtOrDefault(term) ?? [];
        var notExcluded = Enumerable.Range(0, levels).Select(level => excluded.Contains(level) ? 0L : 1);
        long[] any = Screening.Level == Protection.Strict ? [.. notExcluded] : [.. counts[levels..]];
        return RegressionLevels.Of(counts[..levels], any, Least, mayBar: !Screening.IsRecount && !Least.IsExact);
    }

    /// <summary>Whether a row is excluded because of a rare category.</summary>
    public bool IsBarred(OwnerTable table, int row)
    {
        for (int i = 0; i < Barred.Length; i++)
        {
            if (Barred[i].Length == 0)
            {
                continue;
            }

            var term = Terms[i];
            int level = (int)term.ValueOf(table[term.Field][row]);
            if (Barred[i].Contains(level))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A term's design columns; none if it is constant in all but a few rows.</summary>
    private IEnumerable<RegressionColumn> ColumnsOf(RegressionTerm term, int index)
    {
        if (term.HasLevels)
        {
            return RegressionColumn.Of(term, LevelsOf(index));
        }

        if (Least.IsReachedBy(Counts[Sizes[index].Start]))
        {
            return [new RegressionColumn(term, [], term.Name)];
        }

        return [];
    }
}
