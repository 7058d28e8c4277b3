using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Where a ledger stands behind a block: the model, and what the next block must be. Whoever has the blocks can make it. Immutable.</summary>
public sealed class LedgerState
{
    private readonly long[] _parameters;
    private LinearModel? _model;

    private LedgerState(LedgerTerms terms, BlockMessage.Found title, long[] parameters) => (Terms, Title, _parameters) = (terms, title, parameters);

    /// <summary>That all agree on.</summary>
    public LedgerTerms Terms { get; }

    /// <summary>The last block's number; 0 before the first.</summary>
    public long Height => Title.Height;

    /// <summary>The last block's hash; before the first, that of the terms.</summary>
    public Hash256 Last => Title.Block;

    /// <summary>What is said of the last block.</summary>
    public BlockMessage.Found Title { get; }

    /// <summary>Whose vectors in the last block do not count, by name.</summary>
    public ImmutableArray<string> LeftOut { get; private init; } = [];

    /// <summary>As it is now.</summary>
    public LinearModel Model => _model ??= new LinearModel(Terms, _parameters);

    /// <summary>The epsilon of all blocks together, for every example of a holder; null where there is no noise, and so no promise.</summary>
    public double? Spent => Terms.Epsilon > 0 ? Height * Terms.Epsilon : null;

    /// <summary>Before the first block; the model knows nothing.</summary>
    public static LedgerState Begin(LedgerTerms terms) => new(terms, new BlockMessage.Found(default, 0, terms.Hash, 0, 0), new long[terms.Length]);

    /// <summary>The next block, made of these vectors.</summary>
    /// <param name="contributions">At least one, in the order of their holders.</param>
    /// <param name="writer">Its place in the terms.</param>
    public BlockHead Next(IReadOnlyList<Contribution> contributions, int writer) => HeadOf(contributions, writer, Step(contributions).Parameters);

    /// <summary>Recomputes a block: the state behind it, or what is wrong with it, for people. Who vouches for it is not looked at.</summary>
    public (LedgerState? Next, string? Objection) Judge(BlockHead head, IReadOnlyList<Contribution> contributions)
    {
        string? objection = head.Height != Height + 1 || head.Previous != Last || head.Writer < 0 || head.Writer >= Terms.Holders.Length ? "it does not follow on the block before"
            : contributions.Count == 0 || contributions.Count > Terms.Holders.Length || contributions.Where((c, i) => i > 0 && string.CompareOrdinal(c.Author, contributions[i - 1].Author) <= 0).Any()
                ? "it has not one vector of each holder at most"
            : contributions.Select(c => c.By is { } by ? Convert.ToHexString(by.Round.PublicKey.Span) : "").Distinct().Count() > 1 ? "its pseudonyms were admitted by more than one key"
            : contributions.FirstOrDefault(c => c.Vector.Length != Terms.Length || !c.IsInRange) is { } odd ? $"the vector of {NameOf(odd)} is none"
            : contributions.FirstOrDefault(c => !c.IsSigned(Terms, Last)) is { } forged ? $"the vector of {NameOf(forged)} is not signed by it"
            : null;
        if (objection is not null)
        {
            return (null, objection);
        }

        var (leftOut, parameters) = Step(contributions);
        return HeadOf(contributions, head.Writer, parameters) == head with { Time = 0, Difficulty = 0, Nonce = 0 }
            ? (new LedgerState(Terms, head.Title, parameters) { LeftOut = [.. leftOut.Select(i => NameOf(contributions[i]))] }, null)
            : (null, "its model is not what its vectors make");
    }

    /// <summary>The state behind a block.</summary>
    /// <exception cref="InvalidDataException">It may not follow, or too few vouch for it.</exception>
    public LedgerState And(Block block)
    {
        var (next, objection) = Judge(block.Head, block.Contributions);
        return (objection ?? Terms.Writers.ObjectionTo(this, block)) is { } complaint ? throw new InvalidDataException(complaint) : next!;
    }

    private (int[] LeftOut, long[] Parameters) Step(IReadOnlyList<Contribution> contributions)
    {
        var aggregate = Terms.Rule.Of([.. contributions.Select(c => c.Vector)]);
        double step = Terms.LearningRate / Math.Sqrt(Height + 1) / aggregate.Count * (VectorUnits.OfParameter / VectorUnits.OfGradient);
        return (aggregate.LeftOut, [.. _parameters.Select((parameter, i) => parameter - (long)Math.Round(step * aggregate.Sum[i]))]);
    }

    private BlockHead HeadOf(IReadOnlyList<Contribution> contributions, int writer, long[] parameters) =>
        new(Height + 1, Last, writer, BlockHead.HashOf(contributions), Contribution.HashOf(parameters));

    private string NameOf(Contribution contribution) =>
        contribution.By?.Name ?? (contribution.Holder >= 0 && contribution.Holder < Terms.Holders.Length ? Terms.Holders[contribution.Holder].Name : "nobody");
}
