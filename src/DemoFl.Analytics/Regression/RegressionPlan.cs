using System.Collections.Immutable;
using System.Text;
using DemoFl.Privacy;
using DemoFl.Tables;

namespace DemoFl.Learning;

/// <summary>
/// The round request implied by a state of <see cref="RegressionRun"/>. The coordinator and each party derive it independently from the
/// same noisy counts, so cross products of rare categories cannot be requested.
/// </summary>
internal sealed class RegressionPlan
{
    /// <summary>The maximum number of coefficients.</summary>
    public const int MaxCoefficients = 200;

    /// <summary>The minimum rows per coefficient, so that the sums are too few to reconstruct rows.</summary>
    public const int RowsPerCoefficient = 10;

    /// <summary>
    /// Offsets in the first answer: complete rows, incomplete rows, whether any are incomplete, and rows excluded at random.
    /// </summary>
    public const int Complete = 0,
        Incomplete = 1,
        AnyIncomplete = 2,
        Spared = 3;

    /// <summary>Offsets in the second answer: rows used and, if that count may be revealed, incomplete rows.</summary>
    public const int Used = 0,
        Unused = 1;

    private const int SizesBegin = 4,
        ScalesBegin = 2;

    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public RegressionPlan(RegressionState state)
    {
        (State, Schema, Least) = (
            state,
            TableSchema.Parse(Encoding.UTF8.GetBytes(state.Schema)),
            new SmallestCount(state.Least, Math.Max(1, state.Parties.Length)) { IsExact = state.Level == ProtectionLevel.Audited }
        );
        int target =
            Schema.Target is { } field && state.Inputs.Length > 0 && Array.TrueForAll(state.Inputs, Schema.Inputs.Contains)
                ? field
                : throw Unfit();
        (Fields, Target) = ([.. state.Inputs, target], RegressionTerm.Of(Schema, target).Single());
        Terms = [.. state.Inputs.SelectMany(input => RegressionTerm.Of(Schema, input)), Target];
        if (state.Barred.Length > 0 && (state.Barred.Length != Terms.Length - 1 || Array.Exists(state.Barred, levels => levels is null)))
        {
            throw Unfit();
        }

        int[] ends = [.. Terms.Select(SizeOf)];
        for (int i = 1; i < ends.Length; i++)
        {
            ends[i] += ends[i - 1];
        }

        Sizes = [.. Terms.Select((term, i) => (SizesBegin + ends[i] - SizeOf(term))..(SizesBegin + ends[i]))];
        if (state.Stage > RegressionStage.Sizes)
        {
            Columns = state.Sizes.Length == SizesBegin + ends[^1] ? [.. Terms.SkipLast(1).SelectMany(ColumnsOf)] : throw Unfit();
        }

        Numbers = [.. Enumerable.Range(0, Columns.Length).Where(column => !Columns[column].Term.HasLevels)];
        int scales = ScalesBegin + ((Numbers.Length + 1) * ColumnMoments.Words) + ExactSum.Words;
        if (
            state.Stage == RegressionStage.Steps
            && (
                state.Scales.Length != scales
                || state.Coefficients.Length != Width
                || !Array.TrueForAll(state.Coefficients, double.IsFinite)
            )
        )
        {
            throw Unfit();
        }

        Length = state.Stage switch
        {
            RegressionStage.Sizes => SizesBegin + ends[^1],
            RegressionStage.Scales => scales,
            _ => ExactSum.Words * (1 + Width + (Width * (Width + 1) / 2)),
        };
    }

    public RegressionState State { get; }

    public TableSchema Schema { get; }

    public SmallestCount Least { get; }

    /// <summary>The fields that a row must have to be used.</summary>
    public ImmutableArray<int> Fields { get; }

    /// <summary>The terms counted in the first round: the inputs, then the target.</summary>
    public ImmutableArray<RegressionTerm> Terms { get; }

    public RegressionTerm Target { get; }

    /// <summary>
    /// The range of each of the <see cref="Terms"/> in the first answer. A categorical term has a count per category, then non-empty flags
    /// (zeros at level strict); a numeric term has the count of rows that differ from the mode.
    /// </summary>
    public ImmutableArray<Range> Sizes { get; }

    /// <summary>The columns of X, without the intercept.</summary>
    public ImmutableArray<RegressionColumn> Columns { get; } = [];

    /// <summary>The indices of the numeric columns.</summary>
    public ImmutableArray<int> Numbers { get; }

    /// <summary>The number of coefficients, including the intercept.</summary>
    public int Width => Columns.Length + 1;

    /// <summary>The current round's answer length in 64-bit words.</summary>
    public int Length { get; }

    /// <summary>The reason to refuse exact answers, or null.</summary>
    public string? Refusal =>
        State.Stage == RegressionStage.Sizes ? null
        : Least.IsExact && State.Sizes[Complete] < State.Least ? $"fewer than {State.Least} rows are complete; choose fewer columns"
        : !Least.IsReachedBy(State.Sizes[Complete])
            ? $"too few complete rows: the noisy count is {Math.Max(0, State.Sizes[Complete])}, and {Least.Threshold()} are needed for --min-rows {State.Least}; choose fewer columns"
        : !IsTargetSpread()
            ? $"'{Target.Name}' is nearly constant: fewer than {State.Least} rows may differ, and the sums would expose them; choose another target"
        : Columns.IsEmpty ? $"no column is left: each may be constant in all rows but fewer than {State.Least}; choose other columns"
        : Width > MaxCoefficients
            ? $"it would have {Width} coefficients, and the maximum is {MaxCoefficients}; choose fewer columns, or some with fewer categories"
        : State.Stage == RegressionStage.Steps && State.Scales[Used] < RowsPerCoefficient * Width
            ? $"it has {Width} coefficients and {State.Scales[Used]} rows, and needs {RowsPerCoefficient} rows for each; choose fewer columns"
        : State is { Level: not null, Stage: RegressionStage.Scales } && MostRows < RowsPerCoefficient * Width
            ? $"it has {Width} coefficients and at most {MostRows} rows, and needs {RowsPerCoefficient} rows for each; choose fewer columns"
        : null;

    /// <summary>An upper bound on the rows used, known before any exact sum.</summary>
    private long MostRows => State.Sizes[Complete] + Least.Threshold() - State.Least;

    /// <summary>Whether the exact number of incomplete rows is revealed.</summary>
    public bool HasUnused => Least.IsExact || State.Sizes[AnyIncomplete] == 0 || Least.IsReachedBy(State.Sizes[Incomplete]);

    /// <summary>The categories of a term that get a coefficient. Available from the second round on.</summary>
    public RegressionLevels LevelsOf(int term)
    {
        var counts = State.Sizes.AsSpan(Sizes[term]);
        int levels = counts.Length / 2;

        // At level strict, only a category whose rows were excluded is known to be empty.
        long[] any =
            State.Level == ProtectionLevel.Strict
                ? [.. Enumerable.Range(0, levels).Select(level => State.Barred.ElementAtOrDefault(term)?.Contains(level) == true ? 0L : 1)]
                : [.. counts[levels..]];
        return RegressionLevels.Of(counts[..levels], any, Least, mayBar: !State.IsRecount && !Least.IsExact);
    }

    /// <summary>Whether a row is excluded because of a rare category.</summary>
    public bool IsBarred(OwnerTable table, int row)
    {
        for (int i = 0; i < State.Barred.Length; i++)
        {
            if (State.Barred[i].Length > 0 && State.Barred[i].Contains((int)Terms[i].ValueOf(table[Terms[i].Field][row])))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// The offset of a numeric column's moments in the second answer. After all <see cref="Numbers"/> come the target's moments, then the
    /// saturated log-likelihood.
    /// </summary>
    public static int MomentsOf(int number) => ScalesBegin + (number * ColumnMoments.Words);

    private static int SizeOf(RegressionTerm term) => term.HasLevels ? 2 * term.Levels.Length : 1;

    private static InvalidDataException Unfit() => new("The regression query is invalid.");

    /// <summary>Whether enough rows differ from the target's mode, since X'y reveals their sums in all columns.</summary>
    private bool IsTargetSpread()
    {
        foreach (long rows in State.Sizes.AsSpan(Sizes[^1])[..(Target.HasLevels ? Target.Levels.Length : 1)])
        {
            if (!Least.IsReachedBy(rows))
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>A term's design columns; none if it is constant in all but a few rows.</summary>
    private IEnumerable<RegressionColumn> ColumnsOf(RegressionTerm term, int index) =>
        term.HasLevels ? RegressionColumn.Of(term, LevelsOf(index))
        : Least.IsReachedBy(State.Sizes[Sizes[index].Start]) ? [new RegressionColumn(term, [], term.Name)]
        : [];
}
