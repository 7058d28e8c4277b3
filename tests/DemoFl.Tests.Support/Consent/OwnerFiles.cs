using DemoFl.Analytics;
using DemoFl.Consent;

namespace DemoFl.Tests;

/// <summary>The decisions of one place, for a test that plays a node and its owner without a command.</summary>
internal sealed class OwnerFiles(ConsentPlace place)
{
    public Consent.Gate NodeGate { get; init; } = Consent.Gate.Silent;

    public Decision[] All => [.. new DecisionStore(place).All];

    public static OwnerFiles Beside(string disclosureLog) => new(ConsentPlace.Beside(disclosureLog));

    public Decision[] OfKind(string kind) => [.. Consent.Gate.Decisions(place, kind)];

    public Decision? Find(Ask ask) => Consent.Gate.LastDecision(place, ask.Id);

    public RequestState? StateOf(string id) => Consent.Gate.LastDecision(place, id)?.State;

    /// <summary>Puts an ask to the gate, and returns the state in which it is afterwards.</summary>
    public RequestState Submit(Ask ask)
    {
        NodeGate.Decide(new Section(place, ask));
        return Find(ask)!.State;
    }

    public bool Decide(Decision seen, RequestState state, string note = "") => new FiledSection(place, seen).Decide(state, note);

    public bool Decide(Ask seen, RequestState state, string note = "") =>
        Decide(new Decision(seen, RequestState.Pending, default), state, note);

    public void RevokeAll() => Desk.RevokeAll(place.Book);

    public void RemoveAll() => Consent.Gate.Forget(place, _ => true);
}

internal static class OwnerFilesOf
{
    extension(ConsentPlace place)
    {
        public OwnerFiles Approvals => new(place);
    }

    extension(OwnerTableSource source)
    {
        public OwnerFiles Approvals => new(source.Place) { NodeGate = source.Gate };
    }
}
