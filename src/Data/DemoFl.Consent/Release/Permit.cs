using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>The things that a <see cref="Permit"/> lets leave a node.</summary>
internal enum Payload
{
    /// <summary>The seeds of an answer's masks. In a ledger, nothing yet: the gradient may be computed.</summary>
    Charged,

    /// <summary>A party's vector, which holds any table or figure that it releases; or a ledger's gradient.</summary>
    Vector,

    /// <summary>A leader's sum or key, and its messages in a three-party computation.</summary>
    Sum,

    /// <summary>The reason for which a party declines a round or stays out of a job. It can depend on the rows.</summary>
    Reason,
}

/// <summary>
/// Proof that one answer, sum or reason has passed the <see cref="AnswerGate"/>. Every method that sends those takes one, and calls
/// <see cref="Require"/>. The constructor is private, and each factory runs the gate's checks first.
/// </summary>
internal sealed class Permit
{
    private readonly AnswerGate _gate;
    private readonly Payload _payload;
    private readonly RunId _run;
    private readonly Round _round;

    /// <summary>Whether the owner's count of rounds lacks this answer. A blank answer is free.</summary>
    private volatile bool _owesRound;

    private Permit(AnswerGate gate, Payload payload, RunId run, Round round)
    {
        _gate = gate;
        _payload = payload;
        _run = run;
        _round = round;
    }

    /// <summary>The disclosure log that has the answer, or null.</summary>
    public OwnerBook? Book { get; private init; }

    /// <summary>The form in which the answer reaches its readers.</summary>
    public AnswerForm Form { get; private init; }

    /// <summary>The text that a permit for a <see cref="Payload.Reason"/> lets leave; empty for the others.</summary>
    public string Reason { get; private init; } = "";

    /// <summary>Judges the round by the policy, reads the owner's approvals again, and charges the answer.</summary>
    /// <exception cref="NoAnswerException">The gate refuses.</exception>
    public static Permit ForAnswer(AnswerGate gate, RoundOrder order, LeaderSet? leaders, PartyAnswer answer)
    {
        RequireNone(gate.Objection(order) ?? gate.AsParty(order, leaders)?.Told);
        var book = gate.Charge(order, answer);
        return new Permit(gate, Payload.Charged, order.Run, order.Round)
        {
            Book = book,
            Form = answer.Form,
            _owesRound = answer is not BlankAnswer,
        };
    }

    /// <summary>Judges the round, and records a leader's sum.</summary>
    /// <exception cref="NoAnswerException">The gate refuses.</exception>
    /// <exception cref="RecordException">The sum cannot be recorded.</exception>
    public static Permit ForSum(AnswerGate gate, RoundOrder order, Attempt attempt, int parties, long byteLength)
    {
        RequireNone(gate.Objection(order));
        gate.Record(RecordNote.Sum(order, attempt, parties, byteLength));
        return new Permit(gate, Payload.Sum, order.Run, order.Round);
    }

    /// <summary>Charges a ledger's block. A ledger has no run id, and its blocks are its rounds.</summary>
    /// <inheritdoc cref="AnswerGate.ChargeBlock" path="/exception"/>
    public static Permit ForBlock(AnswerGate gate, long block, double epsilon, long blocks)
    {
        gate.ChargeBlock(epsilon, blocks);
        return new Permit(gate, Payload.Charged, default, new Round((ulong)block));
    }

    /// <summary>Records a gradient that was charged when it was computed. That may have been before a restart.</summary>
    /// <exception cref="RecordException">The gradient cannot be recorded.</exception>
    public static Permit ForGradient(AnswerGate gate, long block, ReadOnlySpan<byte> vector)
    {
        gate.Record(RecordNote.LedgerVector(block, vector.Length, Hash256.Of(vector)));
        return new Permit(gate, Payload.Vector, default, new Round((ulong)block));
    }

    /// <summary>Records why the party declines a round.</summary>
    public static Permit ForDecline(AnswerGate gate, RunId run, Round round, string reason) =>
        ForReason(gate, RecordNote.Told(round, asLeader: false, reason), run, round, reason);

    /// <summary>Records why the party stays out of a job. The permit names no round.</summary>
    public static Permit ForHold(AnswerGate gate, RunId run, uint job, string reason) =>
        ForReason(gate, RecordNote.ToldOfJob(job, reason), run, default, reason);

    /// <summary>Records this answer's vector for one receiver. The round is counted once, also if a leader is replaced.</summary>
    /// <param name="order">The round request.</param>
    /// <param name="notes">Describe the vector, and any key that ends its upload.</param>
    /// <exception cref="NoAnswerException">The owner has stopped the node.</exception>
    /// <exception cref="RecordException">The vector cannot be recorded.</exception>
    public Permit ForVector(RoundOrder order, params RecordNote[] notes)
    {
        Require(Payload.Charged, order.Run, order.Round);
        _gate.ChargeVector(order, countsRound: _owesRound);
        _owesRound = false;
        _gate.Record(notes);
        return new Permit(_gate, Payload.Vector, _run, _round);
    }

    /// <exception cref="InvalidOperationException">The permit is for something else, which is a bug.</exception>
    public void Require(Payload payload, RunId run, Round round)
    {
        if (payload != _payload || run != _run || round != _round)
        {
            throw new InvalidOperationException($"A permit for {_payload} of round {_round} does not cover {payload} of round {round}.");
        }
    }

    /// <summary>The server must hear that the party is missing, so a reason that cannot be recorded gives way to a fixed one.</summary>
    private static Permit ForReason(AnswerGate gate, RecordNote note, RunId run, Round round, string reason)
    {
        try
        {
            gate.Record(note);
        }
        catch (RecordException)
        {
            reason = DropReasons.Unrecorded;
        }

        return new Permit(gate, Payload.Reason, run, round) { Reason = reason };
    }

    private static void RequireNone(string? refusal)
    {
        if (refusal is not null)
        {
            throw new NoAnswerException(refusal);
        }
    }
}
