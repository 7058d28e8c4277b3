namespace DemoFl.Coordinator.Sessions;

// The released views of a session's capabilities, and the messages that need one. A new capability needs no view.
public sealed partial class Session
{
    /// <summary>Whether the node is too old to know <see cref="RoundDetails"/>.</summary>
    public bool IsLegacy
    {
        get => !Capabilities.Has(Capabilities.RoundDetails);
        init => Capabilities = Capabilities.With(CapabilitySets.CurrentRounds, !value);
    }

    /// <summary>Whether the node takes keep-alive messages.</summary>
    public bool TakesKeepAlives
    {
        get => Capabilities.Has(Capabilities.KeepAlive);
        init => Capabilities = Capabilities.With(Capabilities.KeepAlive, value);
    }

    /// <summary>Whether it can be told that another process has its key.</summary>
    public bool HearsOfCopies
    {
        get => Capabilities.Has(Capabilities.HearsOfCopies);
        init => Capabilities = Capabilities.With(Capabilities.HearsOfCopies, value);
    }

    /// <summary>Whether it takes a round's parties as the changes since the last round.</summary>
    public bool HearsChanges
    {
        get => Capabilities.Has(Capabilities.HearsChanges);
        init => Capabilities = Capabilities.With(Capabilities.HearsChanges, value);
    }

    /// <inheritdoc cref="CoordinatorInput.NodeArrived.IsSgdOnly"/>
    public bool IsSgdOnly
    {
        get => Capabilities.Has(Capabilities.SgdOnly);
        init => Capabilities = Capabilities.With(Capabilities.SgdOnly, value);
    }

    /// <summary>Whether the node knows a <see cref="ContributorCount"/>, which came with the same release.</summary>
    internal bool KnowsContributors => Has(Capabilities.HearsOfExposure);

    /// <summary>Whether the node can verify the message. It may have joined as an older release before the machine saw it arrive.</summary>
    internal bool Understands(ServerMessage message) =>
        message switch
        {
            ServerMessage.PartiesExpected => Has(Capabilities.SignsEarly),
            ServerMessage.RoundOpened { Spec.HasChecksum: true } when !Has(Capabilities.Checksums) => false,
            ServerMessage.RoundOpened { Spec.LocksSums: true } when !Has(Capabilities.Locks) => false,
            ServerMessage.RoundOpened { Spec.HasFixedParties: true } when !Has(Capabilities.SiteSets) => false,
            ServerMessage.RoundOpened { Spec.CodeTerms: not null } when !Has(Capabilities.CodeTerms) => false,
            ServerMessage.SitesInvited => Has(Capabilities.SiteSets),
            ServerMessage.PartyExposed => Has(Capabilities.HearsOfExposure),
            ServerMessage.RoundOpened { Spec: SubjectOrder { Terms.Contributors.Withheld.Count: > 0 } } => KnowsContributors,
            ServerMessage.RoundOpened { Spec: RoundSpec { Details: not null } } => Has(Capabilities.RoundDetails),
            _ => true,
        };
}
