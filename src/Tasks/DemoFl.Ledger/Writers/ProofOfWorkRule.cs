using System.Buffers.Binary;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Proof of work: the chain with the most cumulative work wins (<see cref="BlockWork"/>).</summary>
/// <param name="Interval">Target mean block interval.</param>
internal sealed record ProofOfWorkRule(TimeSpan Interval) : WriterRule
{
    /// <summary>Hashes between clock checks.</summary>
    private const int HashesPerBatch = 1 << 14;

    /// <summary>Time after which mining restarts with a new timestamp and lower difficulty.</summary>
    private TimeSpan RetargetAfter => 2 * Interval;

    internal override bool IsLongWork => true;

    internal override bool HasVotes => false;

    internal override int DeepestFork => 100;

    internal override IBlockMachine Begin(BlockRules rules, IReadOnlyList<BlockMessage.Found> chain, BlockPromise? promise) =>
        new BlockWork(rules, new WorkTarget(Interval), chain[0].Block, chain.Skip(1), TimeSpan.Zero);

    internal override BlockHead? Finish(BlockHead head, LedgerState before, TimeProvider clock, Func<bool> isOver)
    {
        while (!isOver())
        {
            long time = Math.Max(before.Title.Time + 1, clock.GetUtcNow().ToUnixTimeMilliseconds());
            var timed = head with { Time = time, Difficulty = new WorkTarget(Interval).After(before.Title, time) };
            if (Search(timed, clock, isOver) is { } found)
            {
                return found;
            }
        }

        return null;
    }

    internal override BlockSignature[] Vouch(BlockHead head, Holder writer) =>
        [new BlockSignature(writer.Place, writer.Sign(head.Title).Signature)];

    internal override Block Agree(Block written, int attempt, SignedMessageStore words) => written;

    internal override string? ObjectionToWritten(LedgerState before, Block block) => ObjectionTo(before, block);

    internal override string? ObjectionTo(LedgerState before, Block block)
    {
        var head = block.Head;
        bool followsPrevious = head.Time > before.Title.Time && head.Difficulty == new WorkTarget(Interval).After(before.Title, head.Time);
        if (!followsPrevious)
        {
            return "its timestamp or difficulty is inconsistent with the previous block";
        }

        if (!WorkTarget.IsReached(head.Hash, head.Difficulty))
        {
            return "its proof of work is invalid";
        }

        if (block.Contributions.Length <= before.Terms.DataHolders / 2)
        {
            return "it lacks the vectors of a majority of the parties";
        }

        // No hash or signature covers this field.
        if (block.Attempt != 0)
        {
            return "it names an attempt at voting, which proof of work does not have";
        }

        bool isSignedByWriter =
            block.Signatures is [var writer]
            && writer.Holder == head.Writer
            && new SignedWord(writer.Holder, head.Title, writer.Signature).IsGenuine(before.Terms);
        return isSignedByWriter ? null : "its writer has not signed it";
    }

    private BlockHead? Search(BlockHead head, TimeProvider clock, Func<bool> isOver)
    {
        byte[] bytes = head.ToBytes();
        long began = clock.GetTimestamp();
        ulong nonce = BitConverter.ToUInt64(System.Security.Cryptography.RandomNumberGenerator.GetBytes(sizeof(ulong)));
        while (clock.GetElapsedTime(began) < RetargetAfter && !isOver())
        {
            for (int i = 0; i < HashesPerBatch; i++, nonce++)
            {
                BinaryPrimitives.WriteUInt64LittleEndian(bytes.AsSpan(BlockHead.Size - sizeof(ulong)), nonce);
                if (WorkTarget.IsReached(Hash256.Of(bytes), head.Difficulty))
                {
                    return head with { Nonce = nonce };
                }
            }
        }

        return null;
    }
}
