using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Sites;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Nodes;

// Sets up one party: its key, its options and its state folder.
internal sealed partial record NodeHost
{
    private IdentityKey LoadOrCreateKey(string name)
    {
        if (!NodeName.IsValid(name))
        {
            throw new CliException($"--name '{name}' is not valid; use {NodeName.Rule}.");
        }

        string path = Path.Combine(Owner.Keys, $"{name}.key");
        if (!File.Exists(path))
        {
            OptionFolder.Make(Owner.Keys, "--keys");
        }

        return IdentityKey.LoadOrCreate(path);
    }

    private RunningParty CreateParty(int party, IdentityKey key, PartyJobs partyJobs, SharedByParties shared, ILoggerFactory logging)
    {
        var options = OpenState(CreateOptions(party, key, shared));
        IJobOwner owner = Data.IsEmpty ? new SpareJobs(this) : partyJobs;
        var jobs = new JobAttendance(options, shared.Connections, owner, Stays)
        {
            Announced = shared.Boundaries.Announce,
            Controls = Controls,
        };
        var logger = logging.CreateLogger<Node.Node>();
        var node = new Node.Node(options with { Jobs = jobs }, shared.FirstServer, Observer, logger, Clock);
        return new RunningParty(node, jobs);
    }

    private NodeOptions CreateOptions(int party, IdentityKey key, SharedByParties shared)
    {
        var trainer = SpareJobs.Trainer;
        if (!Data.IsEmpty)
        {
            trainer = shared.Datasets.First.TrainerFor(party, default, MinRows, log: null);
        }

        string path = Path.Combine(Owner.Keys, $"{NameOf(party)}.crt");
        var certificate = new NodeCertificate(path, key, FileWarnings.For(path));
        var options = new NodeOptions
        {
            Server = shared.FirstServer.Address,
            Servers = shared.Group,
            Name = NameOf(party),
            Key = key,
            Trust = Trust,
            Trainer = trainer,
            Certificate = certificate.Current,
            CertificateNow = () => certificate.Current,
            Insecure = Insecure,
            Token = Token,
            CanLead = party == 0 && (Data.MayLead || Rehearsal is not null),
            HasData = !Data.IsEmpty,
            Incarnation = shared.Incarnation,
            Policy = FloorsNow,
            AllowedByName = Allowed,
            IsRepeatable = IsRepeatable,
            Dither = Dither,
            Patience = Patience,
            Spares = shared.Spares,
        };
        if (WaitsForever)
        {
            options = options with { Patience = TimeSpan.MaxValue, AbsencePatience = TimeSpan.MaxValue };
        }

        if (options.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }

        if (!Trust.VouchesForKeys && !TrustsFirstUse && Servers.FirstOrDefault(server => !server.IsLoopback) is { } remote)
        {
            throw new CliException(
                $"The node cannot verify the other nodes' keys, so {remote} could forge them and read its updates. "
                    + "Give --roster or --federation-key, or accept that with --trust-on-first-use."
            );
        }

        return options;
    }

    /// <summary>Opens the party's state folder, and adds its logs and stores to the options.</summary>
    private NodeOptions OpenState(NodeOptions options)
    {
        var (rules, record, books) = Owner.Open(options.Name);
        bool remembersJobs = Stays || KeepsBook;
        string folder = OwnerFolder.PathOf(Owner.State, options.Name);
        return options with
        {
            Owner = rules,
            Record = record,
            Books = books,
            SealedModels = (Owner.ModelsOf(options.Name), path => ModelSaved(options.Name, path)),
            EpsilonLatch = remembersJobs ? EpsilonLatch.In(folder) : options.EpsilonLatch,
            PartySets = remembersJobs ? new PartySetStore(folder) : options.PartySets,
        };
    }

    /// <summary>The objects that all parties of the process use together.</summary>
    /// <param name="Connections">The servers known at the start; at least one.</param>
    /// <param name="Group">Finds the coordinator among the servers; null if the node cannot fail over.</param>
    /// <param name="Incarnation">Identifies this start of the process.</param>
    /// <param name="Datasets">The datasets, already opened.</param>
    private sealed record SharedByParties(
        ServerConnection[] Connections,
        ServerGroup? Group,
        Incarnation Incarnation,
        DatasetCatalog Datasets
    )
    {
        public required JobBoundaries Boundaries { get; init; }

        /// <summary>Set in a local run: with a pool of its own, every party that was ever sampled would keep three vectors.</summary>
        public Sharing.SpareVectors? Spares { get; init; }

        public ServerConnection FirstServer => Connections[0];
    }
}
