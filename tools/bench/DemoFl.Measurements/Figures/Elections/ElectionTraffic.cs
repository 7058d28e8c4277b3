using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>What is said in an election of leaders by votes.</summary>
internal enum ElectionWord
{
    /// <summary>An institution would lead, to each other one.</summary>
    Recommendation,

    /// <summary>Whom an institution has heard first, to the coordinator.</summary>
    Vote,

    /// <summary>The term's number and its leaders, as entries of the log to each other institution, and the answers.</summary>
    Agreement,

    /// <summary>The coordinator's: that the election is open, and who leads, to each institution.</summary>
    Notice,
}

/// <summary>Messages of one kind, and their bytes as gRPC messages; what HTTP/2, TLS and TCP add is not in them.</summary>
internal readonly record struct Tally(int Messages, int Bytes);

/// <summary>Sorts what institutions say by the election that it belongs to, which each message names. Thread-safe.</summary>
internal sealed class ElectionTraffic
{
    private readonly Lock _gate = new();
    private readonly Dictionary<(ulong Term, ElectionWord Word), Tally> _tallies = [];
    private readonly Dictionary<ulong, ulong> _termAt = [];
    private readonly HashSet<(object Call, ulong Index)> _answered = [];

    /// <summary>What was said in the election of a term.</summary>
    public Tally Of(ulong term, ElectionWord word)
    {
        lock (_gate)
        {
            return _tallies.GetValueOrDefault((term, word));
        }
    }

    /// <summary>Takes a message that was said in a call.</summary>
    public void Hear(object call, IMessage message, int bytes)
    {
        lock (_gate)
        {
            if (PlaceOf(call, message) is { } place)
            {
                var before = _tallies.GetValueOrDefault(place);
                _tallies[place] = new Tally(before.Messages + 1, before.Bytes + bytes);
            }
        }
    }

    private (ulong Term, ElectionWord Word)? PlaceOf(object call, IMessage message) => message switch
    {
        ServerFrame { ElectionOpened: { } m } => (m.Term, ElectionWord.Notice),
        ServerFrame { LeadersAnnounced: { } m } => (m.Leaders.Term, ElectionWord.Notice),
        NodeFrame { Voted: { } m } => (m.Term, ElectionWord.Vote),
        Word { Passage: { Refused: false } m } when PeerFrame.Parser.ParseFrom(m.Content) is { Candidacy: { } candidacy } => (candidacy.Term, ElectionWord.Recommendation),
        Word { Consensus.AppendRequest: { } m } => TermIn(m) is { } term ? (term, ElectionWord.Agreement) : null,

        // Heartbeats are answered with the same index again.
        Word { Consensus.AppendReply: { Matches: true } m } when _termAt.TryGetValue(m.Index, out ulong term) && _answered.Add((call, m.Index)) =>
            (term, ElectionWord.Agreement),
        _ => null,
    };

    /// <summary>The election that a request's entries are of, or null.</summary>
    private ulong? TermIn(AppendRequest request)
    {
        ulong? found = null;
        foreach (var entry in request.Entries)
        {
            if (TermOf(entry.Agreement) is { } term)
            {
                found = _termAt[entry.Position.Index] = term;
            }
        }

        return found;
    }

    private static ulong? TermOf(V1.Agreement agreement) => agreement.AgreementCase switch
    {
        V1.Agreement.AgreementOneofCase.TermOpened => agreement.TermOpened,
        V1.Agreement.AgreementOneofCase.LeadersSeated => agreement.LeadersSeated.Term,
        _ => null,
    };
}
