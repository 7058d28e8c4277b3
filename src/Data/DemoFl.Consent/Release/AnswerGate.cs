using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Consent;

/// <summary>
/// The one check that a party's answers and a leader's sums pass before they leave a node. It compares each round's
/// <see cref="Declaration"/> with the owner's policy, requires the entry in the disclosure log, charges the budgets and writes the
/// owner's record. Senders get its verdict as a <see cref="Permit"/>. Thread-safe.
/// </summary>
/// <param name="rules">The owner's policy and count of rounds; null without a policy file.</param>
/// <param name="record">The owner's record, or null.</param>
/// <param name="spending">The dataset's privacy budget; null if it is not tracked.</param>
internal sealed partial class AnswerGate(OwnerRules? rules, OwnerRecord? record, SpendingRule? spending)
{
    private static readonly OwnerRules NoRules = new(new OwnerPolicy());

    private readonly OwnerRules _rules = rules ?? NoRules;

    /// <summary>For a ledger party that has no dataset, or whose user holds all of them.</summary>
    public static AnswerGate WithoutOwner => new(rules: null, record: null, spending: null);

    public NodeId Self { get; init; }

    public string? Dataset { get; init; }

    /// <summary>Null if the job needs no decision of the owner's.</summary>
    public IJobGrant? Grant { get; init; }

    /// <summary>The reason that the owner has paused the node or left a run, or null. The node's loop may not have noticed yet.</summary>
    public Func<RunId, string?>? StopOf { get; init; }

    public ITrustPolicy? Trust { get; init; }

    public NodePolicy Floors { get; init; } = new();

    public EpsilonLatch Latch { get; init; } = new();

    /// <summary>Whether the handlers may be those of a program that embeds the node.</summary>
    public bool IsEmbedded { get; init; }

    public bool HasData { get; init; } = true;

    public string[] AllowedByName { get; init; } = [];

    public IReadOnlyDictionary<string, IPartySubject> Allowed { get; init; } = new Dictionary<string, IPartySubject>();

    /// <summary>Why the node takes no role in a job, not even a leader's; or null.</summary>
    public PartyRefusal? AtJoin(string server, Hash256 serverKey, RunId run, JobFacts job)
    {
        var declared = job.Declaration;
        var facts = FactsOf(job);

        // A query's level is refused in its first round, so that the analyst hears the cause and does not wait for parties.
        var refusals = declared.TrainsWeights ? _rules.Policy.Refuses(facts) : _rules.Policy.RefusesTerms(facts);
        var unbound = LeaderNames.Unbound(_rules.Policy, Trust);
        var byPolicy = OwnerRules.Refusal([.. _rules.Policy.Refuses(server, serverKey, run), .. refusals, .. unbound]);
        if ((byPolicy ?? BelowFloors(facts) ?? Downgrade(declared)) is { } refusal)
        {
            return refusal;
        }

        return declared.SumsStaySecret ? NotAllowed(declared) : null;
    }

    /// <summary>Why the node would decline the rounds of a job that it may join, or null.</summary>
    public PartyRefusal? AsParty(JobFacts job) =>
        NotAllowed(job.Declaration) ?? OwnerRules.Refusal([.. _rules.Policy.Refuses(FactsOf(job))]);

    /// <summary>Notes that the node has joined a job.</summary>
    /// <exception cref="RecordException">The note cannot be stored.</exception>
    public void Enter(JobFacts job)
    {
        if (HasData && job.HasNoise && AsParty(job) is null)
        {
            Latch.Set(Dataset);
        }
    }

    /// <summary>Why the node neither answers nor leads a round, or null.</summary>
    public string? Objection(RoundOrder order)
    {
        if (SpareAmongParties(order) is { } spare)
        {
            return $"'{spare.Name}' is a party of the round, but this node's roster lists it as a spare; "
                + "if it has become a site, update the roster";
        }

        var declared = Declarations.Of(order);
        if (declared.Protection == Protection.Dp)
        {
            if (order.Noise is not { } noise || !order.Delivery.HasLeaders)
            {
                return "differential privacy needs leaders that add noise, and the round has none";
            }

            // Otherwise the round would be charged for an amplification that does not happen.
            if (noise.SampleRate < 1 && (!declared.SamplesRows || noise.Unit != PrivacyUnit.Record))
            {
                return "the round has a sampling rate, but its task does not sample rows";
            }

            if (order.Round.Value > (ulong)noise.Rounds)
            {
                return $"the noise was calibrated for {noise.Rounds} rounds, and they are used up";
            }
        }
        else if (order.Noise is not null)
        {
            return $"the round has noise, but {declared.Subject} is not a differentially private task";
        }

        bool hasHandler = Allowed.TryGetValue(declared.Subject, out var handler);
        bool staysSecret = declared.SumsStaySecret || handler is IJointSubject;
        if (!order.HasChecksum && !staysSecret)
        {
            return "the round has no checksum, so a damaged sum would go unnoticed";
        }

        if (order.HasChecksum && staysSecret)
        {
            return "the round has a checksum, which would describe a sum that must stay secret";
        }

        if (order.LocksSums && staysSecret)
        {
            return "the round has locked sums, whose keys would reveal a sum that must stay secret";
        }

        // An unknown task whose vectors go to the leaders may also be one whose sums must stay secret.
        bool cannotLead = declared.SumsStaySecret
            ? handler is not IJointSubject
            : !hasHandler && order.Delivery.ToLeaders && Declarations.Find(declared.Subject) is null;
        return cannotLead ? $"its owner has not allowed '{declared.Task}', so it releases no share of the sum" : null;
    }

    /// <summary>Why the node does not answer a round, or null. It may still lead.</summary>
    public PartyRefusal? AsParty(RoundOrder order, LeaderSet? leaders)
    {
        var declared = Declarations.Of(order);
        var resolved = _rules with { Policy = LeaderNames.Resolve(_rules.Policy, Trust) };
        return NotAllowed(declared)
            ?? OutsideProject(order)
            ?? resolved.OfRound(order, leaders, Self, Dataset)
            ?? (declared.SumsStaySecret ? OutsideLeaders(order, leaders) : null);
    }

    /// <summary>Checks that an answer is logged and charges the privacy budget, before it is announced. There are no refunds.</summary>
    /// <returns>The disclosure log that has the answer, or null.</returns>
    /// <exception cref="NoAnswerException">The owner has withdrawn, the answer is not logged, or the budget is too small.</exception>
    public OwnerBook? Charge(RoundOrder order, PartyAnswer answer)
    {
        RequireNotStopped(order.Run);
        RequireEntry(Declarations.Of(order), answer);
        var ofProject = Grant?.Charge(order, answer);
        if (order.Noise is not { } noise || spending is null)
        {
            return answer.Book ?? ofProject;
        }

        var book = OwnerBook.Open(spending.Book);
        var cost = GaussianRounds.Cost(noise, answer is BlankAnswer ? 0 : 1);
        long roundsLeft = noise.Rounds - (long)order.Round.Value;
        var remainingCost = GaussianRounds.Cost(noise, roundsLeft);
        ExactGroup.Enter(() => book.Spend(cost, spending.Cap, remainingCost));
        return book;
    }

    /// <summary>The last check before the first byte of a party's vector leaves.</summary>
    /// <exception cref="RecordException">Nothing can be written, so the vector must not leave.</exception>
    public void ChargeVector(RoundOrder order, bool countsRound)
    {
        RequireNotStopped(order.Run);
        Grant?.BeforeVector();
        if (countsRound)
        {
            _rules.Budget?.Take(isRoundZero: order.Round == default);
        }
    }

    /// <inheritdoc cref="OwnerRecord.Require"/>
    public void Record(params RecordNote[] notes) => record?.Require(notes);

    /// <summary>Tries the writes of <see cref="Permit.ForVector"/>, without counting a round. The record gets its pending counts.</summary>
    public bool CanRecord()
    {
        try
        {
            _rules.Budget?.Rewrite();
            record?.Require();
            return true;
        }
        catch (RecordException)
        {
            return false;
        }
    }

    private void RequireNotStopped(RunId run)
    {
        if (StopOf?.Invoke(run) is { } reason)
        {
            throw new NoAnswerException(reason);
        }
    }

    private void RequireEntry(Declaration declared, PartyAnswer answer)
    {
        // A program's own task may share a plain name, such as "trees", with one of ours. Only a level's name claims a protection.
        bool isBinding = declared.ProtectionNeedsLog || !IsEmbedded;
        if (isBinding && declared.LacksEntry(answer))
        {
            throw new NoAnswerException(
                $"its task did not enter the answer in the disclosure log, which '{declared.Subject}' requires; "
                    + "the task must record it there and set PartyAnswer.Book"
            );
        }
    }

    /// <summary>A spare would count towards k_min and hide nobody. Only a roster fixes that role.</summary>
    private RosterEntry? SpareAmongParties(RoundOrder order) =>
        (Trust as RosterTrust)?.Roster.Spares.FirstOrDefault(spare =>
            order.Participants.Contains(new NodeId(Hash256.Of(spare.PublicKey.Span)))
        );

    private PartyRefusal? OutsideProject(RoundOrder order) =>
        Grant?.ObjectionToParties(order) is { } reason ? new PartyRefusal(reason, reason) : null;

    private JobFacts FactsOf(JobFacts job) => job with { Dataset = Dataset };

    private PartyRefusal? NotAllowed(Declaration declared) =>
        declared.IsAllowedByDefault || Allowed.ContainsKey(declared.Subject)
            ? null
            : new PartyRefusal(
                $"the job's task is {declared.Task}, which the owner has not allowed; start the node with --allow {declared.Task} to "
                    + $"accept that the server learns {declared.Server}",
                $"its owner has not allowed '{declared.Task}'"
            );

    /// <summary>Every other exact task already needs the owner's consent by name.</summary>
    private PartyRefusal? Downgrade(Declaration declared) =>
        declared is { IsAllowedByDefault: true, Protection: not Protection.Dp }
        && HasData
        && !AllowedByName.Contains(declared.Task)
        && Latch.IsSet(Dataset)
            ? new PartyRefusal(
                $"this node joined a job with an epsilon, and the server now {(declared.TrainsWeights ? "trains" : "evaluates")} "
                    + $"without noise; start the node with --allow {declared.Task} to accept that",
                $"it joined a job with an epsilon, and its owner has not allowed '{declared.Task}' without one"
            )
            : null;

    private static PartyRefusal? OutsideLeaders(RoundOrder order, LeaderSet? leaders)
    {
        const string Outsider = "a leader is not a party of this coopetitive job; stop the nodes that are not parties";
        bool areParties = leaders?.Seats.All(seat => order.Participants.Contains(seat.Holder)) == true;
        return areParties ? null : new PartyRefusal(Outsider, Outsider);
    }

    /// <summary>The node's state machine checks these floors again in every round.</summary>
    private PartyRefusal? BelowFloors(JobFacts job)
    {
        const string Plain = "the layout is plain, which shows updates to the server; start the node with --allow-plain to accept that";
        bool isExposed = !Delivery.Of(job.Layout).HasLeaders && !Floors.AllowPlain;
        string? reason = isExposed ? Plain : job.Below(Floors).FirstOrDefault()?.Reason;
        return reason is null ? null : new PartyRefusal(reason, reason);
    }
}
