using System.Collections.Immutable;

namespace DemoFl.Protocol;

/// <summary>Asks every party for a ring vector, which is summed without further encoding.</summary>
internal sealed record SubjectQuestion(SubjectTerms Terms) : Question
{
    /// <summary>Whether every selected party must be in the sum, even without a fixed party list.</summary>
    public bool TakesAll { get; init; }

    /// <summary>The last round in which every selected party must be in the sum; later attempts tolerate dropouts. Null for none.</summary>
    public Round? TakesAllUntil { get; init; }

    /// <summary>The run's outcome if this round is refused or keeps failing; null if the run cannot do without it.</summary>
    public NextStep.End? IfSkipped { get; init; }

    /// <summary>Whether leaders are to be elected among the named parties.</summary>
    public bool PartiesLead { get; init; }

    /// <summary>Whether this only stands for the question that the host will pose. No round opens for it, and no deadline runs.</summary>
    internal bool IsAwaited { get; init; }

    /// <summary>For a posed question: the awaited one that replaces it if a party's function fails, or if the host withdraws it.</summary>
    internal NextStep.Ask? IfFailed { get; init; }

    /// <summary>Whether the length of <see cref="Terms"/> is that of one party's place, and the vector has one for each.</summary>
    internal bool HasPlaceForEachParty { get; init; }

    /// <inheritdoc/>
    public override int PartiesOf(int eligible, CoordinatorRules rules) => Math.Min(eligible, RoundSpec.MaxParticipants);

    /// <inheritdoc/>
    public override RoundOrder Order(CoordinatorRules rules, Round round, ImmutableArray<NodeId> parties)
    {
        var terms = Terms;
        if (HasPlaceForEachParty)
        {
            terms = terms with { Length = int.CreateSaturating((long)terms.Length * parties.Length) };
        }

        bool needsAll = !Exactly.IsEmpty || TakesAll || round <= TakesAllUntil;
        int kMin = needsAll ? parties.Length : rules.KMin;
        return new SubjectOrder(rules.Run, round, terms, rules.Layout, parties, kMin, rules.LatestUpload, rules.CloseDeadline);
    }

    internal override Question Counted(ContributorCount count) =>
        this with
        {
            Terms = Terms with { Contributors = count },
            TakesAllUntil = TakesAllUntil?.Next,
        };
}
