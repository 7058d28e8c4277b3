using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>
/// The slots that one term's election is to fill. The <paramref name="Kept"/> seats stay as they are; the others are open to members that
/// <paramref name="MayLead"/>, one per process (promise P3).
/// </summary>
internal sealed record Vacancies(CoordinatorRules Rules, Term Term, ImmutableArray<Seat> Kept, Func<Member, bool> MayLead)
{
    public int Count => Rules.EffectiveLeaders - Kept.Length;

    public required Func<Member, bool> IsSpare { get; init; }

    /// <summary>The number of these slots that spares may take.</summary>
    public required int ForSpares { get; init; }

    /// <summary>What those are told who are to come forward.</summary>
    public ServerMessage.ElectionOpened Opening => new(Term, Rules.ElectionWindow, Count);

    /// <summary>Whether the candidate could take one: neither it nor another node of its process holds a slot already.</summary>
    public bool AreOpenTo(Member candidate) => candidate.CanLead && MayLead(candidate)
        && Kept.All(s => s.Holder != candidate.Node && s.Incarnation != candidate.Incarnation);

    /// <summary>L, with as many winners as there are vacancies.</summary>
    public LeaderSet Fill(IEnumerable<Member> winners)
    {
        var next = new Queue<Member>(winners);
        var slots = Enumerable.Range(0, Rules.EffectiveLeaders).Select(i => new Slot(i));
        return new LeaderSet(Rules.Run, Term, [.. slots.Select(slot => Kept.FirstOrDefault(s => s.Slot == slot) ?? Seat(slot))]);

        Seat Seat(Slot slot)
        {
            var winner = next.Dequeue();
            return new Seat(slot, winner.Node, winner.Incarnation, Term);
        }
    }
}
