using System.Net;
using System.Security.Cryptography;
using DemoFl.Functions;
using DemoFl.Hosting.Policies;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Privacy;
using DemoFl.Protocol;
using DemoFl.Storage;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Nodes;

/// <summary>Runs the parties of one node process. The properties are the options of <c>demofl node</c>.</summary>
/// <param name="Servers">One server, or all of a cluster. A signed roster may name more.</param>
/// <param name="Name">The node's name, or the stem of the names if there are several parties.</param>
/// <param name="Owner">The policy and folders; owned by the caller.</param>
/// <param name="Data">The datasets.</param>
/// <param name="Trust">Authenticates other nodes.</param>
/// <param name="Observer">Receives the parties' events.</param>
internal sealed record NodeHost(Uri[] Servers, string Name, DataOwner Owner, DataSettings Data, ITrustPolicy Trust, INodeObserver Observer)
{
    /// <summary>The number of parties. They share the connections, and only the first can lead.</summary>
    public int Count { get; init; } = 1;

    /// <summary>In a local run: the parties after the first, with their names and trainers. <see cref="Count"/> includes them.</summary>
    public IReadOnlyList<LocalParty> Beside { get; init; } = [];
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;
    public ServerTrust? TlsAuthority { get; init; }
    public bool Insecure { get; init; }
    public string Token { get; init; } = "";

    /// <summary>The least protection that the options demand of secure aggregation, before the policy applies.</summary>
    public NodePolicy Floors { get; init; } = new();

    /// <summary>The tasks that the options allow by name, besides those of the policy.</summary>
    public IReadOnlyList<string> Allowed { get; init; } = [];
    public int MinRows { get; init; } = SmallestCount.Usual;

    /// <summary>Whether answers enter a disclosure log. False if one person owns all parties' data.</summary>
    public bool KeepsBook { get; init; } = true;

    /// <summary>Whether the parties wait for the next job when one has ended.</summary>
    public bool Stays { get; init; }

    /// <summary>Whether a node that does not stay also waits for its server without a limit.</summary>
    public bool KeepsTrying { get; init; }
    public bool RequiresApproval { get; init; }
    public bool KeepsModels { get; init; }
    public bool IsRepeatable { get; init; }
    public Learning.DitherSource Dither { get; init; }
    public IPEndPoint? Metrics { get; init; }
    public EventLines? Events { get; init; }

    /// <summary>The trainers that are objects of this process, by party. They take the place of the addresses.</summary>
    public IReadOnlyDictionary<string, Node.Trainers.IInProcessTrainer>? OwnTrainers { get; init; }

    /// <summary>Makes a C# party's functions for a job without code, from the job's table, which is null without a schema.</summary>
    public Func<TableValue?, ISiteFunctions>? OwnFunctions { get; init; }

    /// <summary>
    /// Set if the node's user owns the job, so that site functions need no approval. It receives the lines of their output and faults.
    /// </summary>
    public Action<string>? Rehearsal { get; init; }

    /// <summary>False in another program, which exports the meters and traces itself.</summary>
    public bool ExportsTelemetry { get; init; } = true;

    /// <inheritdoc cref="NodeOptions.Patience"/>
    public TimeSpan Patience { get; init; } = NodeOptions.DefaultPatience;

    /// <summary>Receives the readiness probe, which gives the reason why a party is at no server, or null.</summary>
    public Action<Func<string?>> Probe { get; init; } = _ => { };

    /// <summary>Times the wait for a server or a trainer; the system's if null.</summary>
    public TimeProvider? Clock { get; init; }

    /// <summary>Receives refusals and news. Warnings go to the <see cref="DiagnosticSink"/>.</summary>
    public TextWriter Messages { get; init; } = CommandContext.Current.Error;

    /// <summary>Receives the line with which a party that stays ends a job; null for <see cref="Messages"/>.</summary>
    public Action<string>? RunEnded { get; init; }

    /// <summary>Called once all input has been validated.</summary>
    public Action Started { get; init; } = () => { };

    /// <summary>Starts the owner's page, which lasts as long as the parties; null for none.</summary>
    public Func<RunningNode, Task<IAsyncDisposable>>? OpenPage { get; init; }

    /// <summary>Called with the party's name and the file.</summary>
    public Action<string, string> ModelSaved { get; init; } = (_, _) => { };

    /// <summary>The floors under the present policy.</summary>
    public NodePolicy FloorsNow => Owner.Applied(Floors) with { AllowPlain = Floors.AllowPlain || Owner.AllowsPlain };

    /// <summary>Null if one person owns all parties' data.</summary>
    public ConsentNotices? Notices => KeepsBook ? new(Owner, NameOf(0), Allowed) { ApprovesJobs = RequiresApproval } : null;

    private bool WaitsForever => Stays || KeepsTrying;

    public string NameOf(int party)
    {
        if (Count > 1 && Beside.Count == 0)
        {
            return $"{Name}-{party + 1}";
        }

        return party == 0 ? Name : Beside[party - 1].Name;
    }

    /// <summary>Returns each party's outcome. Parties that stay run until cancelled.</summary>
    /// <exception cref="CliException">An option is invalid, or no server answers.</exception>
    /// <exception cref="NodeRefusedException">A party that does not stay is rejected, or refuses the job.</exception>
    public async Task<(bool Succeeded, string Reason)[]> RunAsync(ILoggerFactory logging, CancellationToken stop)
    {
        SharedLogs.Watch();
        using var directory = OpenDirectory();
        var connections = directory.Current;
        if (connections is [])
        {
            throw new CliException("The node knows no server. Give --server, or a signed --roster that has the servers' addresses.");
        }

        // A signed roster may name further servers later.
        bool mayFailOver = connections.Length > 1 || Trust is RosterTrust { Store: not null };
        var group = mayFailOver ? new ServerGroup(connections, logging.CreateLogger<ServerGroup>()) { KeepsTrying = WaitsForever } : null;
        var incarnation = new Incarnation(BitConverter.ToUInt128(RandomNumberGenerator.GetBytes(16)));
        using var datasets = new DatasetCatalog(Data, Owner, [.. Enumerable.Range(0, Count).Select(NameOf)])
        {
            OtherTrainers = [.. Beside.Select(party => party.Data)],
            OwnTrainers = OwnTrainers,
            AwaitsTrainers = Stays,
            Clock = Clock,
        };
        var keys = new List<IdentityKey>();
        PartyJobs[] owners = [.. Enumerable.Range(0, Count).Select(party => new PartyJobs(this, datasets, party, logging))];
        try
        {
            await datasets.OpenAsync(isForOneJob: !Stays && !RequiresApproval, logging, stop);
            var parties = new List<(Node.Node Node, JobAttendance Jobs)>();
            var boundaries = new JobBoundaries(Stays ? DiagnosticSink.Current : null);

            // With a pool of its own, every party that was ever sampled would keep three vectors.
            var spares = Beside.Count > 0 ? new Sharing.SpareVectors() : null;
            for (int party = 0; party < Count; party++)
            {
                keys.Add(KeyOf(NameOf(party)));
                var trainer = Data.IsEmpty ? SpareJobs.Trainer : datasets.First.TrainerFor(party, default, MinRows, log: null);
                var options = WithState(OptionsOf(party, keys[party], trainer, connections[0].Address, group, incarnation));
                options = options with { Spares = spares };
                IJobOwner owner = Data.IsEmpty ? new SpareJobs(this) : owners[party];
                var jobs = new JobAttendance(options, connections, owner, Stays) { Announced = boundaries.Announce };
                var node = new Node.Node(options with { Jobs = jobs }, connections[0], Observer, logging.CreateLogger<Node.Node>(), Clock);
                parties.Add((node, jobs));
            }

            using var export = ExportsTelemetry ? new OtlpExport("demofl-node", Name) : null;
            var absences = parties.Select(party => party.Node.Absence).OfType<string>();
            Probe(absences.FirstOrDefault);
            await using var metrics = await MetricsPort.OpenAsync(Metrics, Events, absences.FirstOrDefault);
            await using var decisions = new DecisionLog(this);
            await using var page = OpenPage is null ? null : await OpenPage(new RunningNode(this, parties, decisions));
            await ServerContact.RequireCommonGroundAsync(connections, WaitsForever, stop);
            Started();
            Notices?.AtStart(Data.Specs.Keys);
            var expiries = new ExpiryReminder(() => connections.SelectMany(c => c.LocalExpiries()), TimeProvider.System);
            await using var reminders = expiries.Start();
            if (!KeepsBook && !Data.IsEmpty)
            {
                new ConsentNotices(Owner, NameOf(0), Allowed).WithoutLog(connections.Select(server => server.Address));
            }

            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
            await using var files = FollowFiles(datasets, () => group?.Update(directory.Current));
            return await Task.WhenAll(parties.Select(party => RunPartyAsync(party.Node, party.Jobs, ended)));
        }
        catch (RpcException e)
        {
            throw group is null
                ? ServerContact.Explained(e, connections[0].Address, connections[0])
                : new CliException(e.Status.Detail, ExitCode.Unreachable, e);
        }
        finally
        {
            await Task.WhenAll(owners.Select(owner => owner.DisposeAsync().AsTask()));
            keys.ForEach(key => key.Dispose());
        }
    }

    /// <summary>Whether an <see cref="ApprovalPlace"/> of this name concerns this process. Other nodes may share the state folder.</summary>
    public bool Owns(string place) =>
        Enumerable.Range(0, Count).Any(party => NameOf(party) == place)
        || Data.Specs.Values.Any(spec => Learning.Datasets.PlaceOf(spec) is { } path && Path.GetFullPath(path) == place)
        || Data.CodePaths.Contains(place)
        || place == Path.Combine(Owner.State, RosterStore.FolderName);

    /// <summary>Writes a message that may quote the server.</summary>
    public void Tell(string message) => Messages.WriteLine(string.Join('\n', message.Split('\n').Select(TextTable.Printable)));

    /// <summary>Omits the join token.</summary>
    public override string ToString() => Name;

    private ServerDirectory OpenDirectory()
    {
        var clientCertificate = new Lazy<Func<OwnCertificate?>>(FollowCertificate);
        return new ServerDirectory(Servers, Trust, Insecure, Connect);

        ServerConnection Connect(Uri server) =>
            new(server, null)
            {
                Trust = TlsAuthority,
                OwnNow = server.Scheme == "https" ? clientCertificate.Value : null,
                Proxy = Proxy,
            };
    }

    /// <summary>Runs one party to its end. In a local run, its failure cancels <paramref name="ended"/>, and so ends the others.</summary>
    private async Task<(bool Succeeded, string Reason)> RunPartyAsync(Node.Node node, JobAttendance jobs, CancellationTokenSource ended)
    {
        try
        {
            return await jobs.RunAsync(node, ended.Token);
        }
        catch (Exception e) when (Beside.Count > 0 && e is not OperationCanceledException)
        {
            // The run would wait for this party, and hears of its refusal only when the process ends.
            await ended.CancelAsync();
            throw;
        }
        finally
        {
            await jobs.DisposeAsync();
        }
    }

    /// <summary>Follows the policy file and the signed roster until disposed.</summary>
    private ITimer FollowFiles(DatasetCatalog datasets, Action updateServers)
    {
        var policy = Owner.PolicyFile is { } path ? new PolicyWatch(path, Owner.PolicyWritten, datasets.Apply, Messages.WriteLine) : null;
        var roster = Trust is RosterTrust { Store: not null } signed ? new RosterFollower(signed, Owner, Messages.WriteLine) : null;
        var gate = new Lock();
        bool hasFiles = policy is not null || roster is not null;
        var interval = hasFiles ? TimeSpan.FromMilliseconds(250) : Timeout.InfiniteTimeSpan;
        return TimeProvider.System.CreateTimer(_ => Poll(), null, interval, interval);

        void Poll()
        {
            if (!gate.TryEnter())
            {
                return;
            }

            try
            {
                roster?.Look();
                updateServers();
                policy?.Look();
            }
            catch (Exception e) when (Refusals.IsExpected(e))
            {
                DiagnosticSink.Report(NodeCodes.RosterNotApplied.Of(Refusals.Line(e)));
            }
            finally
            {
                gate.Exit();
            }
        }
    }

    private NodeOptions OptionsOf(int party, IdentityKey key, ITrainer trainer, Uri server, ServerGroup? group, Incarnation incarnation)
    {
        string path = Path.Combine(Owner.Keys, $"{NameOf(party)}.crt");
        var certificate = new NodeCertificate(path, key, FileWarnings.For(path));
        var options = new NodeOptions
        {
            Server = server,
            Servers = group,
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
            Incarnation = incarnation,
            Policy = FloorsNow,
            AllowedByName = Allowed,
            IsRepeatable = IsRepeatable,
            Dither = Dither,
            Patience = Patience,
        };
        if (WaitsForever)
        {
            options = options with { Patience = TimeSpan.MaxValue, AbsencePatience = TimeSpan.MaxValue };
        }

        if (options.Errors() is { Count: > 0 } errors)
        {
            throw new CliException(string.Join(Environment.NewLine, errors));
        }

        return options;
    }

    /// <summary>Opens the party's state folder, and adds its logs and stores to the options.</summary>
    private NodeOptions WithState(NodeOptions options)
    {
        var (rules, record, books) = Owner.Open(options.Name);
        if (RequiresApproval)
        {
            Directory.CreateDirectory(new ApprovalPlaces(Owner.State).JobsFolder(options.Name));
        }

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

    /// <summary>The TLS client certificate is the first party's, since the parties share their connections.</summary>
    private Func<OwnCertificate?> FollowCertificate()
    {
        string path = Path.Combine(Owner.Keys, NameOf(0));
        var file = new FollowedFile<OwnCertificate?>($"{path}.crt", Read, FileWarnings.For($"{path}.crt"), certificate =>
            File.Exists(certificate) && File.Exists($"{path}.key") ? Read(certificate) : null
        );
        return () => file.Current;

        OwnCertificate Read(string certificate) => PemFiles.LoadOwnCertificate(certificate, $"{path}.key");
    }

    private IdentityKey KeyOf(string name)
    {
        if (!NodeName.IsValid(name))
        {
            throw new CliException($"--name '{name}' is not valid; use {NodeName.Rule}.");
        }

        string path = Path.Combine(Owner.Keys, $"{name}.key");
        if (!File.Exists(path))
        {
            RunPlace.Make(Owner.Keys, "--keys");
        }

        return IdentityKey.LoadOrCreate(path);
    }
}

/// <summary>A host with its running parties, for the owner's page.</summary>
internal sealed record RunningNode(NodeHost Host, IReadOnlyList<(Node.Node Node, JobAttendance Jobs)> Parties, DecisionLog Decisions);
