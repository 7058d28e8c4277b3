using System.Collections.Immutable;
using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

// The terms of versions 3 to 5. A ledger is written in the lowest version that holds its terms, so that its hash never changes.
internal sealed partial record LedgerTerms
{
    private const int ExtendedVersion = 3,
        StepVersion = 4,
        AdaptiveVersion = 5;

    /// <summary>Units of each hidden layer; empty for a linear model.</summary>
    internal ImmutableArray<int> Hidden { get; init; } = [];

    /// <summary>Seeds the initial weights of a model with hidden layers.</summary>
    internal ulong Seed { get; init; }

    /// <summary>Examples that a data holder samples for each block; 0 for all.</summary>
    internal int Batch { get; init; }

    /// <summary>A total epsilon in place of <see cref="Epsilon"/>, or null.</summary>
    internal EpsilonSchedule? Schedule { get; init; }

    /// <summary>Ascending indices of the parties without data. They write and validate blocks, and contribute no vector.</summary>
    internal ImmutableArray<int> ComputingNodes { get; init; } = [];

    /// <summary>Raises <see cref="MinVectors"/>; 0 to leave it at the quorum.</summary>
    internal int MinGradients { get; init; }

    /// <summary>The amount that a block earns its writer.</summary>
    internal double Reward { get; init; } = 1;

    /// <summary>How <see cref="LearningRate"/> changes from block to block.</summary>
    internal LearningRateSchedule RateSchedule { get; init; } = LearningRateSchedule.Sqrt;

    /// <summary>The paper's lambda: the writer adds this multiple of the weights to the aggregated gradient (equation 7).</summary>
    internal double L2Penalty { get; init; }

    /// <summary>Ascending indices of the features that a schema's bounds scale. Only adaptive terms store and use them.</summary>
    internal ImmutableArray<int> BoundedColumns { get; init; } = [];

    internal bool IsAdaptive => RateSchedule == LearningRateSchedule.Adaptive;

    /// <summary>Whether the first block holds <see cref="ColumnScales"/>. Never with noise, as epsilon would not cover them.</summary>
    internal bool Standardises => IsAdaptive && !BoundedColumns.IsEmpty && Epsilon == 0 && Schedule is null;

    internal bool IsExtended =>
        !Hidden.IsEmpty
        || Batch != 0
        || Schedule is not null
        || !ComputingNodes.IsEmpty
        || MinGradients != 0
        || Reward != 1
        || NamesItsStep;

    internal int DataHolders => Holders.Length - ComputingNodes.Length;

    /// <summary>The fewest vectors in a block. Version 2 binds only honest writers to it.</summary>
    internal int MinVectors =>
        Math.Max(MinGradients, Writers is ProofOfWorkRule ? (DataHolders / 2) + 1 : BlockRules.QuorumOf(DataHolders));

    /// <summary>The model as a job names it.</summary>
    internal string ModelSpec => Hidden.IsEmpty ? "softmax" : $"mlp:{string.Join(',', Hidden)}";

    /// <summary>Values per layer, from the features to the outputs.</summary>
    internal int[] Widths => [Columns, .. Hidden, Rows];

    /// <summary><see cref="Length"/> before it is known to fit.</summary>
    internal long Parameters => Widths.Zip(Widths.Skip(1), (inputs, units) => (inputs + 1L) * units).Sum();

    private bool NamesItsStep => RateSchedule != LearningRateSchedule.Sqrt || L2Penalty != 0;

    private bool HasValidExtensions =>
        HasValidModel && Batch >= 0 && HasValidSchedule && HasValidRoles && Reward is >= 0 and <= 1e9 && HasValidStep;

    private bool HasValidModel =>
        Hidden.Length <= Models.MaxHiddenLayers
        && Hidden.All(units => units is > 0 and <= Models.MaxUnits)
        && BoundedColumns.All(column => column >= 0 && column < Columns);

    private bool HasValidSchedule =>
        Schedule is null || (Schedule is { Total: > 0 and < double.PositiveInfinity, Blocks: > 0 } && Epsilon == 0);

    private bool HasValidRoles =>
        ComputingNodes.SequenceEqual(Enumerable.Range(0, Holders.Length).Intersect(ComputingNodes))
        && DataHolders > 0
        && MinGradients >= 0
        && MinGradients <= DataHolders;

    private bool HasValidStep =>
        (RateSchedule != LearningRateSchedule.EpsilonSquared || Schedule is { Decays: true })
        && L2Penalty is >= 0 and < double.PositiveInfinity
        && (IsAdaptive || L2Penalty * LearningRate <= 1);

    /// <summary>
    /// The adaptive step's default penalty on the pooled rows. A logistic regression has scikit-learn's, with which a network overfits
    /// tables of up to a few thousand rows.
    /// </summary>
    internal static double DefaultPenalty(bool isLinear) => isLinear ? 1 : 5;

    internal bool HasData(int party) => party >= 0 && party < Holders.Length && !ComputingNodes.Contains(party);

    /// <summary>The epsilon of a block, from 1; 0 without noise.</summary>
    internal double EpsilonAt(long block) => Schedule?.At(block) ?? Epsilon;

    /// <summary>The total epsilon up to a block; null without noise.</summary>
    internal double? SpentAfter(long block) => Schedule?.SpentAfter(block) ?? (Epsilon > 0 ? block * Epsilon : null);

    private JsonObject WithExtensions(JsonObject json)
    {
        if (IsExtended)
        {
            json["version"] = ExtendedVersion;
            json["hidden"] = new JsonArray([.. Hidden.Select(units => (JsonNode)units)]);
            json["seed"] = Seed;
            json["batch"] = Batch;
            json["schedule"] = Schedule is var (total, blocks, decays)
                ? new JsonObject
                {
                    ["epsilon"] = total,
                    ["blocks"] = blocks,
                    ["decays"] = decays,
                }
                : null;
            json["computingNodes"] = new JsonArray([.. ComputingNodes.Select(party => (JsonNode)party)]);
            json["minGradients"] = MinGradients;
            json["reward"] = Reward;
        }

        if (NamesItsStep)
        {
            json["version"] = StepVersion;
            json["learningRateSchedule"] = RateSchedule.Name;
            json["l2Penalty"] = L2Penalty;
        }

        if (IsAdaptive)
        {
            json["version"] = AdaptiveVersion;
            json["boundedColumns"] = new JsonArray([.. BoundedColumns.Select(column => (JsonNode)column)]);
        }

        return json;
    }

    private LedgerTerms ReadExtensions(JsonNode json) =>
        (int)json["version"]! < ExtendedVersion
            ? this
            : this with
            {
                Hidden = [.. json["hidden"]!.AsArray().Select(units => (int)units!)],
                Seed = (ulong)json["seed"]!,
                Batch = (int)json["batch"]!,
                Schedule = json["schedule"] is { } schedule
                    ? new EpsilonSchedule((double)schedule["epsilon"]!, (long)schedule["blocks"]!, (bool)schedule["decays"]!)
                    : null,
                ComputingNodes = [.. json["computingNodes"]!.AsArray().Select(party => (int)party!)],
                MinGradients = (int)json["minGradients"]!,
                Reward = (double)json["reward"]!,
            };

    private LedgerTerms ReadStep(JsonNode json) =>
        (int)json["version"]! < StepVersion
            ? this
            : this with
            {
                RateSchedule = LearningRateSchedule.Parse((string)json["learningRateSchedule"]!)
                    ?? throw new InvalidDataException(
                        $"its lr-schedule is '{json["learningRateSchedule"]}', which this program does not know; a newer one may"
                    ),
                L2Penalty = (double)json["l2Penalty"]!,
                BoundedColumns = ReadBoundedColumns(json),
            };

    private static ImmutableArray<int> ReadBoundedColumns(JsonNode json)
    {
        if ((int)json["version"]! < AdaptiveVersion)
        {
            return [];
        }

        var columns = json["boundedColumns"]!.AsArray();
        return [.. columns.Select(column => (int)column!)];
    }
}
