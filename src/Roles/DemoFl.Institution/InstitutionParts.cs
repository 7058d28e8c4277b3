using System.Buffers.Binary;
using System.Net;
using System.Security.Cryptography;
using DemoFl.Coordinator.Storage;
using DemoFl.Identity;
using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Mesh.Models;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using DemoFl.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution;

/// <summary>The parts of an institution, put together and not yet running.</summary>
internal sealed class InstitutionParts : IAsyncDisposable
{
    private readonly CancellationTokenSource _closed = new();
    private readonly NodeMailbox _post = new();
    private readonly TaskCompletionSource<Exception> _fatal = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CurrentCoordinator _currentCoordinator = new();
    private readonly ILoggerFactory _loggers;
    private readonly IInstitutionObserver _observer;
    private readonly OwnCertificate _certificate;
    private readonly ConsensusJournal _journal;
    private readonly ModelSnapshot _start;
    private readonly Peer _self;
    private readonly Job _job;
    private ServerConnection? _own;

    private InstitutionParts(InstitutionSettings settings, Job job, IInstitutionObserver observer, ILoggerFactory loggers, TimeProvider clock)
    {
        (Settings, Clock, _observer, _loggers, _self, _start) = (settings, clock, observer, loggers, settings.Self!, ModelSnapshot.StartOf(job));
        _certificate = new OwnCertificate(settings.Key.CertifySelf(_self.Name, clock.GetUtcNow()));
        Run = RunOf(settings.Peers, job, _start);
        _job = job with
        {
            Start = default,

            // The first start of the consensus needs every institution already, unless their operators have waived that.
            Description = job.Description with { HasFixedMembers = true, Demand = Coordinator.Definitions.SiteDemand.Enough },

            // Only the one that coordinates would learn what came of it.
            IsJudgedByOwners = false,
            Rules = job.Rules with
            {
                Run = Run, Election = ElectionMode.Voted, MinimumNodes = settings.Peers.Members.Length,
                GatheringPatience = job.Definition.TakesLatecomers || settings.BeginsWithMajority ? settings.GatheringPatience : null,
            },
        };
        (_journal, var progress) = OpenJournal();
        var care = job.Rules.Care;
        Others = new PeerNetwork(
            _self.Id, settings.Peers.Members.Where(m => m != _self), Link, ReportReached, _post, 2 * PeerLink.MissedBeats * care.Heartbeat, clock);
        Models = new ModelShelf(settings.Folder, _job, _start, settings.OlderCheckpoints);
        Models.Load([.. new[] { progress.Snapshot.Round }.OfType<Agreement.RoundCommitted>(), .. progress.Entries.Select(e => e.Agreement).OfType<Agreement.RoundCommitted>()]);
        Supply = new ModelSupply(Models, Others, _fatal, loggers.CreateLogger<ModelSupply>(), _closed.Token);
        ModelEvaluation = new ModelEvaluation(_job, _start, Models, BestModel.Open(settings.Folder, Run), observer);
        var rules = new ConsensusRules(_self.Id, [.. settings.Peers.Members.Select(m => m.Id)], care.Heartbeat * care.MissedBeats, care.Heartbeat)
        {
            BeginsWithMajority = settings.BeginsWithMajority,
        };
        Loop = new ConsensusLoop(rules, progress, _journal, Others, Supply, clock);
    }

    /// <summary>Completes with what makes it impossible to go on.</summary>
    public Task<Exception> Fatal => _fatal.Task;

    public InstitutionSettings Settings { get; }

    public TimeProvider Clock { get; }

    public RunId Run { get; }

    public bool HasModel => _job.Definition.Task.HasModel;

    public PeerNetwork Others { get; }

    public ModelShelf Models { get; }

    public ModelSupply Supply { get; }

    public ModelEvaluation ModelEvaluation { get; }

    public ConsensusLoop Loop { get; }

    public Listener Listener { get; private set; } = null!;

    public ElectedCoordinator ElectedCoordinator { get; private set; } = null!;

    public AgreementFollower AgreementFollower { get; private set; } = null!;

    public RunCompletion Completion { get; private set; } = null!;

    public InstitutionNode Node { get; private set; } = null!;

    /// <inheritdoc cref="Institution.StartAsync"/>
    public static async Task<InstitutionParts> OpenAsync(
        InstitutionSettings settings, Job job, IInstitutionObserver observer, Action<ILoggingBuilder> logging, TimeProvider clock)
    {
        PrivateFolder.Create(settings.Folder);
        var parts = new InstitutionParts(settings, job, observer, LoggerFactory.Create(logging), clock);
        try
        {
            await parts.ListenAsync(logging);
            return parts;
        }
        catch
        {
            await parts.DisposeAsync();
            throw;
        }
    }

    public async ValueTask DisposeAsync()
    {
        Listener?.EndReadiness();
        await _closed.CancelAsync();
        await Others.DisposeAsync();
        if (Listener is not null)
        {
            await Listener.DisposeAsync();
        }

        ElectedCoordinator?.Dispose();
        _own?.Dispose();
        _journal.Dispose();
        _certificate.Dispose();
        _currentCoordinator.Dispose();
        _loggers.Dispose();
        _closed.Dispose();
    }

    private async Task ListenAsync(Action<ILoggingBuilder> logging)
    {
        var members = Settings.Peers.Members;
        var keys = new PinnedKeys(members.Select(m => m.PublicKey));
        var trust = new RosterTrust(Settings.Peers.Roster);
        var server = new ServerSettings
        {
            Address = Settings.Address, Port = Settings.Port, HttpPort = Settings.HttpPort, Chain = _certificate, ClientKeys = keys, Key = Settings.Key,
            Name = _self.Name, Trust = trust, Folder = Settings.Folder, OlderCheckpoints = Settings.OlderCheckpoints,
            IsHttpTrusted = Settings.IsHttpTrusted,
        };
        var service = new InstitutionService(_self.Id, keys, Greeting(), Others, _post, Models, Loop.HearAsync, _closed.Token);
        Listener = await Listener.StartAsync(
            server, Path.Combine(Settings.Folder, RunFiles.Audit), logging, Clock, services => services.AddSingleton(service), web => web.MapGrpcService<InstitutionService>());

        // A node that was cut off in silence keeps nobody waiting until its connections are found to be dead.
        Others.Silent += Listener.Disconnect;
        var durable = new AgreedRun(Run, Settings.Folder, Models, Loop.AgreeAsync);
        var progress = new CommittedProgress(_job, _start, Models);
        Completion = new RunCompletion(_job, progress);
        ElectedCoordinator = new ElectedCoordinator(_job, durable, progress, Supply, _fatal, _observer, Listener, Clock);
        AgreementFollower = new AgreementFollower(
            Settings.Peers, _self.Id, _job.Rules, Models, Supply, ModelEvaluation, _currentCoordinator, ElectedCoordinator, Completion,
            _observer, _loggers.CreateLogger<AgreementFollower>(), Clock) { KeepsOnlyLastState = !HasModel };
        var own = new UriBuilder(Listener.Address) { Host = IsAny(Settings.Address) ? "127.0.0.1" : Settings.Address.ToString() }.Uri;
        _own = new ServerConnection(own, _self.PublicKey, _certificate.Certificate) { Proxy = ServerProxy.None };
        Node = new InstitutionNode(OptionsOf(own, trust), _self.Id, (own, _own), Others, _currentCoordinator, _observer, _loggers, Clock);
    }

    private static bool IsAny(IPAddress address) => address.Equals(IPAddress.Any) || address.Equals(IPAddress.IPv6Any);

    private NodeOptions OptionsOf(Uri server, ITrustPolicy trust) => new()
    {
        Server = server, Name = _self.Name, Key = Settings.Key, Trust = trust, Trainer = Settings.Trainer, Policy = Settings.Policy, Owner = Settings.Owner,
        Record = Settings.Record, Incarnation = new Incarnation(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16))),
        Peers = [.. Settings.Peers.Members.Where(m => m != _self).Select(m => m.Id)], OpenCourier = () => new DirectCourier(_self.Id, Others, _post.Open()),
        KnownModel = _job.Definition.HasWeights ? Models.ValuesOf : null,
        Subjects = Settings.Subjects, AllowedByName = Settings.AllowedByName, Books = Settings.Books, SealedModels = Settings.SealedModels,
        PartySets = new DemoFl.Node.Owner.PartySetStore(Settings.Folder),
    };

    private PeerLink Link(Peer peer, Func<Standing> standing, Action<PeerLink> changed) => new(
        peer, new ServerConnection(peer.Address, peer.PublicKey, _certificate.Certificate) { Proxy = Settings.Proxy }, Greeting(), standing, changed, _job.Rules.Care.Heartbeat, Clock,
        _loggers.CreateLogger<PeerLink>());

    private Greeting Greeting() => new() { Run = Field.Of(Run), Peers = Field.Of(Settings.Peers.Digest), Job = _job.Text };

    private void ReportReached(IReadOnlyList<NodeId> reached) =>
        _observer.On(new InstitutionEvent.Reaches([.. reached.Select(Settings.Peers.NameOf).Order(StringComparer.Ordinal)]));

    private (ConsensusJournal Journal, ConsensusProgress Progress) OpenJournal() => ConsensusJournal.OpenOrCreate(Path.Combine(Settings.Folder, "agreement"), new RunCreated
    {
        SchemaVersion = Journal.SchemaVersion, Run = Field.Of(Run), Job = _job.Text, ModelHash = Field.Of(_start.Hash), Clip = _job.Rules.Encoding.Clip,
    });

    /// <summary>The same wherever the same institutions do the same job under the same name.</summary>
    private static RunId RunOf(PeerList peers, Job job, ModelSnapshot start) => new(BinaryPrimitives.ReadUInt128BigEndian(
        new CanonicalWriter("institutions").Hash(peers.Digest).Text(job.Text).Hash(start.Hash).ToHash().ToArray()));
}
