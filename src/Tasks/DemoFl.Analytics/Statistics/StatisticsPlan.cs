using System.Collections.Immutable;
using System.Text;
using DemoFl.Privacy;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics;

/// <summary>
/// The round request and cell suppression implied by a state of <see cref="TableStatisticsRun"/>. The coordinator and each party derive
/// them independently from the same noisy counts, so nothing more can be requested.
/// </summary>
internal sealed class StatisticsPlan
{
    /// <summary>The maximum number of columns in the correlation matrix.</summary>
    public const int MaxCorrelated = 100;

    /// <summary>The minimum fraction of non-missing values for a column to enter the correlation matrix.</summary>
    private const double ComparedShare = 0.8;

    /// <exception cref="InvalidDataException">The state is inconsistent.</exception>
    public StatisticsPlan(StatisticsState state)
    {
        State = state;
        Schema = TableSchema.Parse(Encoding.UTF8.GetBytes(state.Schema));
        Least = new SmallestCount(state.Least, Math.Max(1, state.Parties.Length));
        Fields = FieldsOf(Schema);
        Numbers = [.. Fields.Where(f => !Schema.Fields[f].HasLevels)];
        bool needsGrids = state.Stage is StatisticsStage.Look or StatisticsStage.Fine or StatisticsStage.Exact;
        if (!state.Crossed.All(IsPairOfFactors) || (needsGrids && state.Grids.Length != Numbers.Length))
        {
            throw new InvalidDataException("The statistics query is invalid.");
        }

        Sizes = SizesOf();
        Compared = state.Stage < StatisticsStage.Fine || state.IsNoised ? [] : [.. Numbers.Where(IsCompared).Take(MaxCorrelated)];
        Fine = state.Stage < StatisticsStage.Fine ? new AnswerParts() : FineOf();
        Open = state.Stage < StatisticsStage.Exact || state.IsNoised ? null : new CellSuppression(this);
        Parts = state.Stage switch
        {
            StatisticsStage.Sizes => Sizes,
            StatisticsStage.Look => LookOf(),
            StatisticsStage.Fine => Fine,
            _ => Open?.Parts ?? new AnswerParts(),
        };
    }

    public StatisticsState State { get; }

    public TableSchema Schema { get; }

    public SmallestCount Least { get; }

    /// <summary>The queried fields.</summary>
    public ImmutableArray<int> Fields { get; }

    /// <summary>The numeric and date fields.</summary>
    public ImmutableArray<int> Numbers { get; }

    /// <summary>The fields whose correlations are requested.</summary>
    public ImmutableArray<int> Compared { get; }

    /// <summary>The cell suppression; null unless the query has reached its exact round.</summary>
    public CellSuppression? Open { get; }

    /// <summary>The layout of the current round's answer.</summary>
    public AnswerParts Parts { get; }

    /// <summary>A hash of the noisy query, independent of earlier answers.</summary>
    public ulong Question
    {
        get
        {
            var asked = new StatisticsState(State.Schema, Least: 1, [.. State.Crossed, [.. Compared]], State.IsNoised)
            {
                Stage = State.Stage,
                Grids = State.Grids,
            };
            return BitConverter.ToUInt64(asked.ToState().Hash.ToArray());
        }
    }

    private AnswerParts Sizes { get; }

    private AnswerParts Fine { get; }

    /// <summary>All fields except free text and the identifier.</summary>
    public static ImmutableArray<int> FieldsOf(TableSchema schema)
    {
        var all = Enumerable.Range(0, schema.Fields.Length);
        return [.. all.Where(field => field != schema.Identifier && schema.Fields[field].Type != FieldType.Text)];
    }

    /// <summary>The cell count of a contingency table, including a row and a column for missing values.</summary>
    public static int CellsOf(TableSchema schema, int[] pair) =>
        checked((schema.Fields[pair[0]].Levels.Length + 1) * (schema.Fields[pair[1]].Levels.Length + 1));

    public NumberGrid GridOf(int field) => new(State.Grids[Numbers.IndexOf(field)]);

    /// <summary>A section of the first round's aggregate.</summary>
    public ReadOnlySpan<long> SizesOf(AnswerPart part, int index = 0) => State.Sizes.AsSpan(Sizes[part, index]);

    /// <summary>A section of the final-grid round's aggregate.</summary>
    public ReadOnlySpan<long> FineOf(AnswerPart part, int index = 0) => State.Fine.AsSpan(Fine[part, index]);

    /// <summary>A single word of the exact round's aggregate; 0 if the level lacks that section.</summary>
    public long ExactWord(AnswerPart part, int index = 0) => Parts.Has(part, index) ? State.Exact[Parts[part, index].Start] : 0;

    /// <summary>The number of sites with values in a column; all of them if they were not counted.</summary>
    public long SitesWith(int field) =>
        State.Parties.Length - (Fine.Has(AnswerPart.EmptySites, field) ? FineOf(AnswerPart.EmptySites, field)[0] : 0);

    /// <summary>Whether a column's exact figures would show a site's own numbers, which level strict forbids.</summary>
    public bool HasTooFewSites(int field) => State.Protection == Protection.Strict && SitesWith(field) < State.MinSites;

    private bool IsPairOfFactors(int[] pair) => pair.Length == 2 && pair.All(IsFactor);

    private bool IsFactor(int field) => field >= 0 && field < Schema.Fields.Length && Schema.Fields[field].HasLevels;

    private bool IsCompared(int field) =>
        Schema.Fields[field].IsNumeric && SizesOf(AnswerPart.Values, field)[0] >= ComparedShare * SizesOf(AnswerPart.Rows)[0];

    private AnswerParts SizesOf()
    {
        var parts = new AnswerParts();
        parts.Add(AnswerPart.Rows, 0, 1);
        foreach (int field in Fields)
        {
            parts.Add(AnswerPart.Values, field, 1);
            var (part, length) = Schema.Fields[field].HasLevels
                ? (AnswerPart.Levels, Schema.Fields[field].Levels.Length)
                : (AnswerPart.Numbers, PowerOfTwoBins.Count);
            parts.Add(part, field, length);
        }

        foreach (var (index, pair) in State.Crossed.Index())
        {
            parts.Add(AnswerPart.Crossed, index, CellsOf(Schema, pair));
        }

        return parts;
    }

    private AnswerParts LookOf()
    {
        var parts = new AnswerParts();
        AddGrids(parts);
        return parts;
    }

    private AnswerParts FineOf()
    {
        var parts = new AnswerParts();
        AddGrids(parts);
        if (State.IsNoised)
        {
            return parts;
        }

        // For a nearly empty column, the count would show that a single person has a value.
        foreach (int field in Fields.Where(f => Least.IsReachedBy(SizesOf(AnswerPart.Values, f)[0])))
        {
            parts.Add(AnswerPart.EmptySites, field, 1);
        }

        if (State.Level == ProtectionLevel.Audited)
        {
            ExactScreening.AddParts(this, parts);
            return parts;
        }

        // Level strict does not ask which cells are empty: the only non-empty cell of a rare category is one person's.
        foreach (int field in State.Crossed.SelectMany(pair => pair).Distinct())
        {
            parts.Add(AnswerPart.AnyMissing, field, 1);
        }

        parts.Add(AnswerPart.Complete, 0, 1);
        foreach (int field in Compared)
        {
            parts.Add(AnswerPart.Incomplete, field, 1);
            parts.Add(AnswerPart.AnyIncomplete, field, 1);
        }

        return parts;
    }

    /// <summary>Adds one word per bin, plus the row count so that the answer is never empty.</summary>
    private void AddGrids(AnswerParts parts)
    {
        parts.Add(AnswerPart.Rows, 0, 1);
        foreach (int field in Numbers)
        {
            parts.Add(AnswerPart.Numbers, field, GridOf(field).Count);
        }
    }
}
