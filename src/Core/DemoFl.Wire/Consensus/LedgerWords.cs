using DemoFl.Protocol;
using DemoFl.V1;

namespace DemoFl.Wire;

/// <summary>Converts ledger consensus messages to and from the wire format.</summary>
internal static class LedgerWords
{
    /// <summary>Sanity limit on attempts per block.</summary>
    private const int MaxAttempt = 1_000_000;

    /// <summary>Maximum number of parties.</summary>
    private const int MaxParties = 1_000;

    /// <summary>Encodes a message.</summary>
    /// <param name="holder">The sender's index.</param>
    /// <param name="message">The message.</param>
    /// <param name="signature">Its signature; empty where it needs none.</param>
    public static LedgerWord ToWire(int holder, BlockMessage message, ReadOnlyMemory<byte> signature)
    {
        var word = new LedgerWord
        {
            Holder = (uint)holder,
            Signature = Field.Of(signature),
            Previous = Field.Of(message.Previous),
            Height = (ulong)message.Height,
            Attempt = (uint)message.Attempt,
        };
        switch (message)
        {
            case BlockMessage.Standing:
                word.Standing = new LedgerStanding();
                break;
            case BlockMessage.Proposal m:
                word.Proposal = new LedgerProposal { Block = Field.Of(m.Block) };
                if (m.Since is { } since)
                {
                    word.Proposal.Since = (uint)since;
                }

                break;
            case BlockMessage.Vote m:
                word.Vote = new LedgerVote
                {
                    Step = (uint)m.Step,
                    Block = m.Block is { } block ? Field.Of(block) : Google.Protobuf.ByteString.Empty,
                };
                break;
            case BlockMessage.Found m:
                word.Found = new LedgerFound
                {
                    Block = Field.Of(m.Block),
                    Difficulty = m.Difficulty,
                    Time = (ulong)m.Time,
                };
                break;
        }

        return word;
    }

    /// <summary>Decodes a message.</summary>
    /// <exception cref="WireFormatException">Malformed, or beyond a limit.</exception>
    public static (int Holder, BlockMessage Message, ReadOnlyMemory<byte> Signature) FromWire(LedgerWord word)
    {
        var previous = Field.Hash(word.Previous, "previous");
        long height = Field.Index(word.Height, "height");
        int attempt = Field.Int(word.Attempt, "attempt", MaxAttempt);
        BlockMessage message = word.WordCase switch
        {
            LedgerWord.WordOneofCase.Standing => new BlockMessage.Standing(previous, height, attempt),
            LedgerWord.WordOneofCase.Proposal => ReadProposal(word.Proposal),
            LedgerWord.WordOneofCase.Vote => ReadVote(word.Vote),
            LedgerWord.WordOneofCase.Found => new BlockMessage.Found(
                previous,
                height,
                Field.Hash(word.Found.Block, "found.block"),
                word.Found.Difficulty,
                Field.Index(word.Found.Time, "found.time")
            ),
            _ => throw new WireFormatException($"A ledger message of kind {word.WordCase} is not expected here."),
        };
        return (Field.Int(word.Holder, "holder", MaxParties - 1), message, Field.Bytes(word.Signature, "signature").ToArray());

        BlockMessage.Proposal ReadProposal(LedgerProposal proposal)
        {
            var block = Field.Hash(proposal.Block, "proposal.block");
            int? since = proposal.HasSince ? Field.Int(proposal.Since, "proposal.since", MaxAttempt) : null;
            return new BlockMessage.Proposal(previous, height, attempt, block, since);
        }

        BlockMessage.Vote ReadVote(LedgerVote vote)
        {
            if (vote.Step is not (1 or 2))
            {
                throw new WireFormatException($"vote.step must be 1 or 2, not {vote.Step}.");
            }

            Hash256? block = vote.Block.IsEmpty ? null : Field.Hash(vote.Block, "vote.block");
            return new BlockMessage.Vote(previous, height, attempt, (VoteStep)vote.Step, block);
        }
    }
}
