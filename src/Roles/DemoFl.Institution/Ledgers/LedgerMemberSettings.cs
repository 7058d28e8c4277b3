using System.Collections.Immutable;
using DemoFl.Consent;
using DemoFl.Ledger;
using DemoFl.Relay.Members;

namespace DemoFl.Institution.Ledgers;

/// <summary>Settings of an institution that takes part in a ledger.</summary>
internal sealed record LedgerMemberSettings : PeerPlace
{
    /// <summary>The terms that all parties share. Their party list is <see cref="HoldersOf"/> the peers.</summary>
    public required LedgerTerms Terms { get; init; }

    /// <summary>This institution's ledger party, with the same identity key.</summary>
    public required Holder Holder { get; init; }

    /// <summary>Total number of blocks.</summary>
    public required long Blocks { get; init; }

    /// <summary>How long an institution that has finished stays for others that have not, 30 s by default.</summary>
    public TimeSpan Farewell { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Receives a sentence that names the peers for which this one stays.</summary>
    internal Action<string>? Stays { get; init; }

    /// <summary>Charges and records each gradient before it leaves.</summary>
    public required AnswerGate Gate { get; init; }

    /// <inheritdoc cref="LedgerNodeSettings.LostVotes"/>
    internal Action<long>? LostVotes { get; init; }

    /// <inheritdoc cref="LedgerNodeSettings.Stop"/>
    internal StopCriterion? Stop { get; init; }

    /// <summary>Optional callback with the names of the reachable peers, whenever they change.</summary>
    public Action<IReadOnlyList<string>>? Reaches { get; init; }

    /// <summary>The peers as ledger parties, in canonical order (by id).</summary>
    public static ImmutableArray<LedgerHolder> HoldersOf(PeerList peers)
    {
        var byId = peers.Members.OrderBy(peer => peer.Id.Value);
        return [.. byId.Select(peer => new LedgerHolder(peer.Name, [.. peer.PublicKey.Span]))];
    }
}
