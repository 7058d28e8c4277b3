using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Ledger state after a block: the model and the chain tip. Reproducible from the blocks alone. Immutable.</summary>
internal sealed class LedgerState
{
    private readonly long[] _parameters;
    private DenseNetwork? _network;

    private LedgerState(LedgerTerms terms, BlockMessage.Found title, long[] parameters)
    {
        Terms = terms;
        Title = title;
        _parameters = parameters;
    }

    /// <summary>The ledger's configuration.</summary>
    public LedgerTerms Terms { get; }

    /// <summary>Height of the last block; 0 at genesis.</summary>
    public long Height => Title.Height;

    /// <summary>Hash of the last block, or of the terms at genesis.</summary>
    public Hash256 Last => Title.Block;

    /// <summary>Announcement of the last block.</summary>
    public BlockMessage.Found Title { get; }

    /// <summary>Names of the parties whose vectors the aggregation rule excluded in the last block.</summary>
    public ImmutableArray<string> LeftOut { get; private init; } = [];

    /// <summary>Total epsilon per example over all blocks, by basic composition; null without noise, which gives no guarantee.</summary>
    public double? Spent => Terms.SpentAfter(Height);

    internal DenseNetwork Network => _network ??= new DenseNetwork(Terms, _parameters) { Scales = Scales };

    internal ColumnScales Scales { get; private init; } = ColumnScales.None;

    /// <summary>Whether the next block's vectors are column statistics in place of gradients.</summary>
    internal bool AwaitsScales => Height == 0 && Terms.Standardises;

    /// <summary>Party index of the last block's writer.</summary>
    internal int Writer { get; private init; }

    /// <summary>Number of vectors in the last block.</summary>
    internal int Vectors { get; private init; }

    /// <summary>Indices of the data holders without a vector in the last block; empty under pseudonyms.</summary>
    internal ImmutableArray<int> Omitted { get; private init; } = [];

    /// <summary>The adaptive step's averages; null at genesis and under other schedules.</summary>
    private AdaptiveStep? Averages { get; init; }

    /// <summary>The genesis state, with the initial model.</summary>
    public static LedgerState Begin(LedgerTerms terms) =>
        new(terms, new BlockMessage.Found(default, 0, terms.Hash, 0, 0), DenseNetwork.Initial(terms));

    /// <summary>Builds the next block's header from these contributions.</summary>
    /// <param name="contributions">At least one, in party order.</param>
    /// <param name="writer">Party index of the proposer.</param>
    public BlockHead Next(IReadOnlyList<Contribution> contributions, int writer) =>
        HeadOf(contributions, writer, Step(contributions).Parameters);

    /// <summary>
    /// Validates a block by recomputing it. Returns the next state or a readable reason for rejection. Consensus signatures are not
    /// checked.
    /// </summary>
    public (LedgerState? Next, string? Objection) Judge(BlockHead head, IReadOnlyList<Contribution> contributions)
    {
        if (ObjectionTo(head, contributions) is { } objection)
        {
            return (null, objection);
        }

        var (leftOut, parameters, averages, scales) = Step(contributions);
        if (HeadOf(contributions, head.Writer, parameters) != head with { Time = 0, Difficulty = 0, Nonce = 0 })
        {
            return (null, "its model does not match the one recomputed from its vectors");
        }

        var named = Terms.HasPseudonyms ? [] : Enumerable.Range(0, Terms.Holders.Length).Where(Terms.HasData);
        var next = new LedgerState(Terms, head.Title, parameters)
        {
            Averages = averages,
            Scales = scales,
            Writer = head.Writer,
            Vectors = contributions.Count,
            LeftOut = [.. leftOut.Select(i => NameOf(contributions[i]))],
            Omitted = [.. named.Except(contributions.Select(c => c.Holder))],
        };
        return (next, null);
    }

    /// <summary>Fully validates a block and returns the state after it.</summary>
    /// <exception cref="InvalidDataException">The block is invalid or lacks proof of consensus.</exception>
    public LedgerState And(Block block)
    {
        var (next, objection) = Judge(block.Head, block.Contributions);
        return (objection ?? Terms.Writers.ObjectionTo(this, block)) is { } complaint ? throw new InvalidDataException(complaint) : next!;
    }

    private StepResult Step(IReadOnlyList<Contribution> contributions)
    {
        ImmutableArray<long>[] vectors = [.. contributions.Select(c => c.Vector)];
        if (AwaitsScales)
        {
            var (scales, leftOut) = ColumnScales.Of(Terms, vectors);
            return new(leftOut, _parameters, Averages, scales);
        }

        if (Terms.IsAdaptive)
        {
            var outcome = AdaptiveStep.Aggregate(Terms.Rule, vectors);
            var (averages, parameters) = (Averages ?? AdaptiveStep.Begin(Terms)).Next(Terms, Height + 1, _parameters, outcome);
            return new(outcome.LeftOut, parameters, averages, Scales);
        }

        var aggregate = Terms.Rule.Of(vectors);
        double rate = Terms.RateSchedule.At(Height + 1, Terms.LearningRate),
            step = rate / aggregate.Count * (VectorUnits.OfParameter / VectorUnits.OfGradient),
            decay = rate * Terms.L2Penalty;
        long[] next = new long[_parameters.Length];
        for (int i = 0; i < next.Length; i++)
        {
            long descent = (long)Math.Round(step * aggregate.Sum[i]);
            long shrinkage = (long)Math.Round(decay * _parameters[i]);
            next[i] = _parameters[i] - descent - shrinkage;
        }

        return new(aggregate.LeftOut, next, Averages, Scales);
    }

    private BlockHead HeadOf(IReadOnlyList<Contribution> contributions, int writer, long[] parameters) =>
        new(Height + 1, Last, writer, BlockHead.HashOf(contributions), Contribution.HashOf(parameters));

    private string NameOf(Contribution contribution) =>
        contribution.By?.Name
        ?? (contribution.Holder >= 0 && contribution.Holder < Terms.Holders.Length ? Terms.Holders[contribution.Holder].Name : "nobody");

    private string? ObjectionTo(BlockHead head, IReadOnlyList<Contribution> contributions)
    {
        bool isNext = head.Height == Height + 1 && head.Previous == Last;
        bool isWriterKnown = head.Writer >= 0 && head.Writer < Terms.Holders.Length;
        if (!isNext || !isWriterKnown)
        {
            return "it does not extend the previous block";
        }

        if (head.Height > Terms.Schedule?.Blocks)
        {
            return "the total epsilon is spent";
        }

        if (Terms.IsExtended && contributions.Count < Terms.MinVectors)
        {
            return $"it has {contributions.Count} gradients, and a block needs {Terms.MinVectors}";
        }

        if (contributions.Count == 0 || contributions.Count > Terms.DataHolders || !AreAuthorsAscending(contributions))
        {
            return "its vectors are missing, duplicated or out of order";
        }

        var admissionKeys = contributions.Select(c => c.By is { } by ? Convert.ToHexString(by.Round.PublicKey.Span) : "");
        if (admissionKeys.Distinct().Count() > 1)
        {
            return "its pseudonyms were admitted by more than one key";
        }

        if (contributions.FirstOrDefault(c => c.Vector.Length != Terms.Length || !c.IsInRange) is { } malformed)
        {
            return $"the vector of {NameOf(malformed)} has the wrong length or is out of range";
        }

        if (contributions.FirstOrDefault(c => !c.IsSigned(Terms, Last)) is { } forged)
        {
            return $"the vector of {NameOf(forged)} has an invalid signature";
        }

        return null;
    }

    private static bool AreAuthorsAscending(IReadOnlyList<Contribution> contributions) =>
        contributions.Zip(contributions.Skip(1)).All(pair => string.CompareOrdinal(pair.First.Author, pair.Second.Author) < 0);

    private sealed record StepResult(int[] LeftOut, long[] Parameters, AdaptiveStep? Averages, ColumnScales Scales);
}
