using System.Net;
using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Protocol;
using DemoFl.Relay;

namespace DemoFl.Institution;

/// <summary>Who an institution is, with whom it trains, what it brings and what it accepts.</summary>
internal sealed record InstitutionSettings
{
    /// <summary>All of them, this one among them.</summary>
    public required PeerList Peers { get; init; }

    /// <summary>The way to the others; what the environment says by default.</summary>
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;

    /// <summary>This institution's identity; owned by the caller.</summary>
    public required IdentityKey Key { get; init; }

    /// <summary>The address to listen on; every one of this machine's by default, for the others are elsewhere.</summary>
    public IPAddress Address { get; init; } = IPAddress.Any;

    /// <summary>The port to listen on; 0 takes a free one.</summary>
    public int Port { get; init; }

    /// <summary>The port of the HTTP/1.1 pages, a port of their own; 0 takes a free one, null has none.</summary>
    public int? HttpPort { get; init; }

    /// <summary>Whether those pages show results to everybody, and not only to this process's user.</summary>
    public bool IsHttpTrusted { get; init; }

    /// <summary>Where what was agreed on and the models are kept. An institution that is started again goes on from there.</summary>
    public required string Folder { get; init; }

    /// <summary>Checkpoints kept besides the newest, 2 by default; null keeps every one.</summary>
    public int? OlderCheckpoints { get; init; } = ServerSettings.DefaultOlderCheckpoints;

    /// <summary>The training of this institution's updates; owned by the caller.</summary>
    public required ITrainer Trainer { get; init; }

    /// <summary>The party's handlers for tasks other than training, by the name in round requests. Other tasks are refused.</summary>
    public IReadOnlyDictionary<string, IPartySubject> Subjects { get; init; } = new Dictionary<string, IPartySubject>();

    /// <summary>The heads of other owners' disclosure logs, which a leader keeps; in memory by default. Owned by the caller.</summary>
    public OtherBooks Books { get; init; } = new();

    /// <inheritdoc cref="NodeOptions.SealedModels"/>
    internal (string Folder, Action<string> Saved)? SealedModels { get; init; }

    /// <inheritdoc cref="NodeOptions.AllowedByName"/>
    internal IReadOnlyCollection<string> AllowedByName { get; init; } = [];

    /// <summary>What the owner accepts, whoever coordinates.</summary>
    public NodePolicy Policy { get; init; } = new();

    /// <summary>What the owner's policy file says beyond that, or null without one.</summary>
    public OwnerRules? Owner { get; init; }

    /// <summary>Where everything that leaves this institution's node is written down; null for nowhere. Owned by the caller.</summary>
    public OwnerRecord? Record { get; init; }

    /// <summary>How long an institution that has finished stays for others that have not, 30 s by default.</summary>
    public TimeSpan Farewell { get; init; } = TimeSpan.FromSeconds(30);

    /// <summary>Receives a sentence that names the peers for which this one stays.</summary>
    internal Action<string>? Stays { get; init; }

    /// <summary>How long the first coordinator waits for institutions that are not there yet, once a majority is, 10 s by default.</summary>
    /// <remarks>Tasks with a fixed set of parties wait for all, unless <see cref="BeginsWithMajority"/> is set.</remarks>
    public TimeSpan GatheringPatience { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>This institution as the list has it, or null.</summary>
    public Peer? Self => Peers.Members.FirstOrDefault(m => m.PublicKey.Span.SequenceEqual(Key.PublicKey.Span));

    /// <summary>
    /// The operator's word that nothing was ever agreed on: a majority may begin without the others. Said later, when a disk was lost and another institution is away, it can
    /// lose what was agreed.
    /// </summary>
    public bool BeginsWithMajority { get; init; }

    /// <summary>What is wrong with these settings, one line each.</summary>
    public IReadOnlyList<string> Errors() =>
    [
        .. Peers.Errors(),
        .. Peers.Members.Where(m => m != Self).Select(m => Proxy.ErrorFor(m.Address)).OfType<string>().Distinct(),
        .. Self is null ? ["This institution's key is not in the list of institutions. Name the key that is, by --keys and --name, or have the list made again."] : Array.Empty<string>(),
        .. Port is < 0 or > 65535 ? [$"--port is {Port}; it must be 0 to 65535."] : Array.Empty<string>(),
    ];
}
