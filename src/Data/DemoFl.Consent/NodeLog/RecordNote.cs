using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>
/// What a line of the record says, beside its number, time and chain. Names, numbers, sizes and hashes of what left; never the content of an
/// update, key, mask or share.
/// </summary>
internal sealed record RecordNote(string Event, IReadOnlyList<(string Key, JsonNode? Value)> Fields)
{
    /// <summary>To whom, where it is not another node.</summary>
    public const string Coordinator = "coordinator";

    /// <summary>The receiver of a ledger's vector: every other party.</summary>
    public const string Peers = "peers";

    /// <summary>Reasons are cut to this many characters.</summary>
    private const int MaxText = 1024;

    /// <summary>A process begins; a line that was not whole when the one before it died was never acted on, and is gone.</summary>
    public static RecordNote Start(string name, int torn) => new(LogKind.Start, [(LogField.Name, name), (LogField.Torn, torn)]);

    /// <summary>The node's name, key and certificate go to a server, to prove who it is.</summary>
    public static RecordNote Join(Uri server, NodeId self) =>
        new(LogKind.Join, [(LogField.Server, server.ToString()), (LogField.Id, Whole(self))]);

    /// <summary>The server has admitted the node.</summary>
    public static RecordNote Joined(RunId run, string server, Hash256 serverKey) =>
        new(LogKind.Joined, [(LogField.Run, run.ToString()), (LogField.Name, Short(server)), (LogField.Key, serverKey.ToString())]);

    /// <summary>Likewise, with the job as the server describes it, and its row filter. The parser bounds the filter's length.</summary>
    public static RecordNote Joined(RunId run, string server, Hash256 serverKey, uint job, string name, string author, string? filter)
    {
        List<(string Key, JsonNode? Value)> fields = [.. Joined(run, server, serverKey).Fields];
        fields.Add((LogField.Job, job));
        fields.Add((LogField.JobName, Short(name)));
        fields.Add((LogField.Author, Short(author)));
        if (filter is not null)
        {
            fields.Add((LogField.Where, filter));
        }

        return new(LogKind.Joined, fields);
    }

    /// <summary>The owner does not accept the server or its job.</summary>
    public static RecordNote Refused(string reason) => new(LogKind.Refused, [(LogField.Reason, Short(reason))]);

    /// <summary>The owner has approved or denied a request, or revoked a decision.</summary>
    public static RecordNote Decision(string id, string title, string outcome, string by, string note, DateTimeOffset decided) =>
        new(LogKind.Decision,
        [
            (LogField.Id, id), (LogField.Name, Short(title)), (LogField.Outcome, outcome), (LogField.By, Short(by)),
            (LogField.Told, Short(note)), (LogField.Decided, decided),
        ]);

    /// <summary>A job's code is about to start on a dataset.</summary>
    public static RecordNote Code(RunId run, string hash, string data, string sandbox) => new(LogKind.Code,
        [(LogField.Run, run.ToString()), (LogField.Sha256, hash), (LogField.Name, Short(data)), (LogField.Sandbox, sandbox)]);

    /// <summary>A public key for the slot this node took, for every node to answer.</summary>
    public static RecordNote Offer(LeaderSet leaders, Slot slot) =>
        new(LogKind.Offer, [(LogField.Term, Number(leaders.Term.Value)), (LogField.Slot, slot.Index), (LogField.To, Coordinator)]);

    /// <summary>A public key for one leader.</summary>
    public static RecordNote Answer(KeyOffer offer) =>
        new(LogKind.Answer, [(LogField.Term, Number(offer.Term.Value)), (LogField.Slot, offer.Slot.Index),
            (LogField.To, Whole(offer.Holder))]);

    /// <summary>Sealed for a leader: the nonce from which its mask follows.</summary>
    public static RecordNote Announcement(Round round, Seat seat) =>
        new(LogKind.Announcement, [(LogField.Round, Number(round.Value)), (LogField.Slot, seat.Slot.Index),
            (LogField.To, Whole(seat.Holder))]);

    /// <summary>Sealed for the leader that took a lost one's slot: the seed of its mask, or where that leader keeps the vector, the nonce.</summary>
    public static RecordNote Reseal(Round round, Seat seat) =>
        new(LogKind.Reseal, [(LogField.Round, Number(round.Value)), (LogField.Slot, seat.Slot.Index), (LogField.To, Whole(seat.Holder))]);

    /// <summary>Sealed for a leader: which leaders the party has resealed to.</summary>
    public static RecordNote Affirmation(Round round, Term term, Seat seat) => new(LogKind.Affirmation,
        [(LogField.Round, Number(round.Value)), (LogField.Term, Number(term.Value)), (LogField.Slot, seat.Slot.Index),
            (LogField.To, Whole(seat.Holder))]);

    /// <summary>
    /// The party's vector, masked, or as it is in the plain layout, with the hash of the model or request that it answers. The vector
    /// itself is not hashed. Its field is empty.
    /// </summary>
    public static RecordNote Vector(RoundOrder spec, string to, long byteLength, AnswerForm form = AnswerForm.Summed) => new(
        spec.Round == default ? LogKind.Calibration : LogKind.Vector,
    [
        (LogField.Run, spec.Run.ToString()), (LogField.Round, Number(spec.Round.Value)), (LogField.Layout, spec.Delivery.Name),
        (LogField.To, to),
        (LogField.Length, byteLength), (LogField.Sha256, ""), (LogField.Input, spec.Content.ToString()),
        (LogField.Purpose, spec.Measurement() is { } purpose ? $"{purpose}".ToLowerInvariant() : null),
        (LogField.Task, spec.Handler()), (LogField.Form, $"{form}".ToLowerInvariant()),
    ]);

    /// <summary>The party's gradient for a block of a ledger.</summary>
    public static RecordNote LedgerVector(long block, long byteLength, Hash256 hash) => new(LogKind.Vector,
        [(LogField.Round, block), (LogField.Layout, "ledger"), (LogField.To, Peers), (LogField.Length, byteLength),
            (LogField.Sha256, hash.ToString())]);

    /// <summary>As a leader: the sum of the masks of |B| parties.</summary>
    public static RecordNote Sum(RoundOrder spec, Attempt attempt, int parties, long byteLength) => new(LogKind.Sum,
    [
        (LogField.Run, spec.Run.ToString()), (LogField.Round, Number(spec.Round.Value)), (LogField.Attempt, attempt.Number),
        (LogField.Parties, parties), (LogField.To, Coordinator),
        (LogField.Length, byteLength),
    ]);

    /// <summary>A round that this node sits out, and why.</summary>
    public static RecordNote Declined(Round round, string reason) =>
        new(LogKind.Declined, [(LogField.Round, Number(round.Value)), (LogField.Reason, Short(reason))]);

    /// <summary>What the coordinator was told of it.</summary>
    public static RecordNote Told(Round round, bool asLeader, string told) =>
        new(LogKind.Refusal, [(LogField.Round, Number(round.Value)), (LogField.As, asLeader ? "leader" : "party"),
            (LogField.Told, Short(told))]);

    /// <summary>What the coordinator was told of a job that this node stays out of.</summary>
    public static RecordNote ToldOfJob(uint job, string told) => new(LogKind.Refusal, [(LogField.Job, job), (LogField.Told, Short(told))]);

    /// <summary>How a round ended; |B| where it committed.</summary>
    public static RecordNote Ended(Round round, int? parties, string? abortReason) => new(LogKind.Ended,
    [
        (LogField.Round, Number(round.Value)), (LogField.Outcome, abortReason is null ? "committed" : "aborted"),
        (LogField.Parties, parties),
        (LogField.Reason, abortReason is null ? null : Short(abortReason)),
    ]);

    /// <summary>The server says that the run is over.</summary>
    public static RecordNote Finished(bool succeeded, string reason) =>
        new(LogKind.Finished, [(LogField.Succeeded, succeeded), (LogField.Reason, Short(reason))]);

    /// <summary>All messages since the last such line, whatever they were, by their size on the wire.</summary>
    public static RecordNote Sent(long messages, long bytes, long unrecorded) =>
        new(LogKind.Sent, [(LogField.Messages, messages), (LogField.Bytes, bytes),
            (LogField.Unrecorded, unrecorded == 0 ? null : unrecorded)]);

    private static JsonValue Number(ulong value) => JsonValue.Create(value);

    private static string Whole(NodeId node) => node.Value.ToString();

    private static string Short(string text) => text.Length <= MaxText ? text : text[..MaxText];
}
