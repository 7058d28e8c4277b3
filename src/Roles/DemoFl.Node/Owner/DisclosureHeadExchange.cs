using DemoFl.Learning;
using DemoFl.Node.Rounds;
using DemoFl.Privacy;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Node.Owner;

/// <summary>
/// Piggybacks disclosure log heads on announcements and acknowledgements, outside the state machines. A party sends its head, and each
/// leader replies with the one it saw before. Called only from the node's loop.
/// </summary>
internal sealed class DisclosureHeadExchange(OtherBooks others, RoundTasks rounds)
{
    private readonly Dictionary<NodeId, BookHead> _earlier = [];

    /// <summary>Adds the log head, if any, to a message before it is sealed.</summary>
    /// <param name="content">The message.</param>
    /// <param name="party">The receiving party; null if the receiver is a leader.</param>
    public void Tell(V1.PeerContent content, NodeId? party = null)
    {
        if (content.Announcement is { } announcement && rounds.Book is { } own)
        {
            announcement.Book = ToWire(own);
        }
        else if (content.Acknowledgement is { } acknowledgement && party is { } to && _earlier.Remove(to, out var earlier))
        {
            acknowledgement.Book = ToWire(earlier);
        }
    }

    /// <summary>Leader side: records a party's log head.</summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public void Keep(NodeId party, V1.Announcement announcement)
    {
        if (announcement.Book is not null && others.Exchange(FromWire(announcement.Book)) is { } earlier)
        {
            _earlier[party] = earlier;
        }
    }

    /// <summary>
    /// Party side: checks the disclosure log against the head that a leader saw. Returns why the answer must be withheld, or null.
    /// </summary>
    /// <exception cref="WireFormatException">It is malformed.</exception>
    public Decline? Refusal(V1.Acknowledgement acknowledgement)
    {
        try
        {
            string? reason = acknowledgement.Book is null ? null : rounds.RefusalAfter(FromWire(acknowledgement.Book));
            return reason is null ? null : new Decline(DeclineCause.Refused, reason);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            return DropReasons.Of(DeclineCause.Unrecorded);
        }
    }

    private static V1.BookState ToWire(BookHead head) =>
        new()
        {
            Key = UnsafeByteOperations.UnsafeWrap(head.Book),
            Entries = (uint)head.Entries,
            Mark = head.Mark,
            Signature = UnsafeByteOperations.UnsafeWrap(head.Signature),
        };

    private static BookHead FromWire(V1.BookState head)
    {
        var key = Field.Bytes(head.Key, "book.key", BookHead.BookBytes);
        int entries = Field.Int(head.Entries, "book.entries", int.MaxValue);
        var signature = Field.Bytes(head.Signature, "book.signature", BookHead.SignatureBytes);
        return new BookHead(key, entries, head.Mark, signature);
    }
}
