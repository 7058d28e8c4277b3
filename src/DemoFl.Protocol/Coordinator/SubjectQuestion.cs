using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>Asks every party for a ring vector, which is summed without further encoding.</summary>
public sealed record SubjectQuestion(SubjectTerms Terms) : Question
{
    /// <summary>Whether every selected party must be in the sum, even without a fixed party list.</summary>
    public bool TakesAll { get; init; }

    /// <summary>The last round in which every selected party must be in the sum; later attempts tolerate dropouts. Null for none.</summary>
    public Round? TakesAllUntil { get; init; }

    /// <summary>Whether leaders are to be elected among the named parties.</summary>
    public bool PartiesLead { get; init; }

    /// <summary>The terms to use instead while a node older than version 0.3 is connected; null for the same.</summary>
    public SubjectTerms? LegacyTerms { get; init; }

    /// <summary>The terms to use instead while a node of release 3 or earlier is connected; null for the same.</summary>
    public SubjectTerms? Release3Terms { get; init; }

    /// <summary>The drawback of <see cref="Release3Terms"/>, as a clause of the warning.</summary>
    public string Release3Drawback { get; init; } = "";

    /// <inheritdoc/>
    public override int PartiesOf(int eligible, CoordinatorRules rules) => Math.Min(eligible, RoundSpec.MaxParticipants);

    /// <inheritdoc/>
    public override RoundOrder Order(CoordinatorRules rules, Round round, ImmutableArray<NodeId> parties) =>
        new SubjectOrder(
            rules.Run,
            round,
            Terms,
            rules.Layout,
            parties,
            Exactly.IsEmpty && !TakesAll && !(round <= TakesAllUntil) ? rules.KMin : parties.Length,
            rules.UploadDeadline,
            rules.CloseDeadline
        );
}
