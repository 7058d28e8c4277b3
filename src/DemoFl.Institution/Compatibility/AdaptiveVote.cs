using System.Buffers.Binary;
using DemoFl.Ledger;
using DemoFl.Protocol;

namespace DemoFl.Institution.Ledgers;

/// <summary>
/// One institution's choice between terms with the adaptive step and those of earlier releases. An absent peer may run such a release,
/// so a quorum that has waited in vain begins with the earlier terms. Two phases keep a peer that arrives just then from splitting them.
/// </summary>
internal sealed class AdaptiveVote(LedgerTerms adaptive, LedgerTerms earlier)
{
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(20);

    /// <summary>An announcement's two low bits. The others identify the terms, which the greeting does not cover.</summary>
    private const uint Waiting = 0,
        HeardAll = 1,
        Chosen = 2,
        PhaseBits = 3;

    private readonly uint _tag = (BinaryPrimitives.ReadUInt32BigEndian(adaptive.Hash.ToArray()) | (1u << 31)) & ~PhaseBits;
    private uint _phase = Waiting;
    private TimeSpan? _deadline;

    /// <summary>The heartbeat's value until the terms are chosen.</summary>
    public uint Announcement => _tag | _phase;

    /// <summary>The heartbeat's value of a member that has the adaptive terms.</summary>
    public uint FinalAnnouncement => _tag | Chosen;

    /// <summary>The chosen terms, or null to keep waiting.</summary>
    /// <param name="heard">The latest announcement of each peer that has been heard.</param>
    /// <param name="now">The time on any monotonic clock.</param>
    public LedgerTerms? Hear(uint[] heard, TimeSpan now)
    {
        if (heard.Contains(FinalAnnouncement))
        {
            return adaptive;
        }

        if (heard.Any(value => (value & ~PhaseBits) != _tag))
        {
            return earlier;
        }

        int parties = adaptive.Holders.Length;
        if (_phase == Waiting && heard.Length + 1 == parties)
        {
            _phase = HeardAll;
            _deadline = null;
        }

        if (_phase == HeardAll && heard.All(value => value == Announcement))
        {
            return adaptive;
        }

        int quorum = adaptive.Writers is ProofOfWorkRule ? (parties / 2) + 1 : BlockRules.QuorumOf(parties);
        if (heard.Length + 1 >= Math.Max(quorum, adaptive.MinGradients))
        {
            _deadline ??= now + Patience;
        }

        return now >= _deadline ? earlier : null;
    }
}
