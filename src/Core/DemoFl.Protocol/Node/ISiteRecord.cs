namespace DemoFl.Protocol;

/// <summary>A dataset's record of the sites with which it was summed, as one connection sees it, and its owner's consent.</summary>
internal interface ISiteRecord
{
    /// <summary>The logged sets when the connection began, those of each run oldest first.</summary>
    IReadOnlyList<SiteSet> Entries { get; }

    /// <summary>The digests of fixed sets that were stored without their sites.</summary>
    IReadOnlyList<StoredDigest> Digests { get; }

    /// <summary>The job's k_min. The request of a round with fixed parties has their number instead.</summary>
    int KMin { get; }

    /// <summary>Whether a round may have only some of the job's sites.</summary>
    bool SamplesParties { get; }

    /// <summary>Whether the owner's policy has <c>fixed-parties</c>.</summary>
    bool DemandsFixedParties { get; }

    /// <summary>Whether a site counts only once it has been in a round, as for code on a table at level strict.</summary>
    bool IsStrict { get; }

    /// <summary>Leaves a request for the owner, and returns the refusal; null if these sites are approved.</summary>
    /// <param name="sites">The job's sites.</param>
    /// <param name="exposed">The sites by which they differ from earlier sets; empty if only a digest differs.</param>
    string? Ask(ValueList<NodeId> sites, ValueList<NodeId> exposed);

    /// <summary>The same for a job whose sums go on without single sites; null if the owner has approved that for these sites.</summary>
    string? AskToContinue(ValueList<NodeId> sites);

    /// <summary>The same for sites that need no new approval; null unless the owner has revoked an earlier one of them.</summary>
    string? AskAgain(ValueList<NodeId> sites);
}
