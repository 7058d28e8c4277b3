using System.Globalization;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Consensus mode of a ledger: how a proposer is chosen, and what proves that a block is committed.</summary>
internal abstract record WriterRule
{
    private const string TurnsName = "turns",
        WorkName = "work";

    private protected WriterRule() { }

    /// <summary>Round-robin proposers; a quorum must vote for each block.</summary>
    public static WriterRule InTurn { get; } = new RoundRobinRule();

    /// <summary>Accepted values, for help text.</summary>
    public static string Range => $"{TurnsName}, {WorkName}, {WorkName}:SECONDS";

    /// <summary>Unanchored regular expression of the accepted values, for editors.</summary>
    public static string Pattern => $"{TurnsName}|{WorkName}(:[1-9][0-9]{{0,3}})?";

    /// <summary>Parses a mode; null if it is unknown.</summary>
    public static WriterRule? Parse(string text) =>
        text.Split(':') switch
        {
            [TurnsName] => InTurn,
            [WorkName] => new ProofOfWorkRule(TimeSpan.FromSeconds(1)),
            [WorkName, var digits] when SecondsIn(digits) is { } seconds => new ProofOfWorkRule(TimeSpan.FromSeconds(seconds)),
            _ => null,
        };

    /// <summary>Formats the mode for <see cref="Parse"/>.</summary>
    public sealed override string ToString()
    {
        if (this is not ProofOfWorkRule { Interval: var interval })
        {
            return TurnsName;
        }

        if (interval == TimeSpan.FromSeconds(1))
        {
            return WorkName;
        }

        return string.Create(CultureInfo.InvariantCulture, $"{WorkName}:{interval.TotalSeconds}");
    }

    /// <summary>An integer from 1 to 9999 without leading zeros; null for any other text.</summary>
    private static int? SecondsIn(string digits)
    {
        if (digits.Length > 4 || digits.StartsWith('0'))
        {
            return null;
        }

        return int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out int seconds) ? seconds : null;
    }

    /// <summary>Creates the consensus state machine.</summary>
    /// <param name="rules">Party count, own index and timeouts.</param>
    /// <param name="chain">All blocks so far, in order, starting with genesis.</param>
    /// <param name="promise">This party's last saved voting state, or null.</param>
    internal abstract IBlockMachine Begin(BlockRules rules, IReadOnlyList<BlockMessage.Found> chain, BlockPromise? promise);

    /// <summary>Completes a header for publication, mining it if needed; null if aborted.</summary>
    internal abstract BlockHead? Finish(BlockHead head, LedgerState before, TimeProvider clock, Func<bool> isOver);

    /// <summary>Signatures to attach when proposing a block.</summary>
    internal abstract BlockSignature[] Vouch(BlockHead head, Holder writer);

    /// <summary>Attaches the commit signatures to a block for storage.</summary>
    internal abstract Block Agree(Block written, int attempt, SignedMessageStore words);

    /// <summary>Whether producing a block needs a dedicated thread.</summary>
    internal abstract bool IsLongWork { get; }

    /// <summary>Whether parties vote on a block of the next height. Otherwise each adopts the blocks that it accepts at once.</summary>
    internal abstract bool HasVotes { get; }

    /// <summary>Maximum reorganisation depth, in blocks.</summary>
    internal abstract int DeepestFork { get; }

    /// <summary>The reason why a proposal is not admissible; null if it is.</summary>
    internal abstract string? ObjectionToWritten(LedgerState before, Block block);

    /// <summary>The reason why a recomputed block lacks proof of consensus; null if it has it.</summary>
    internal abstract string? ObjectionTo(LedgerState before, Block block);
}
