using System.Net;
using System.Security.Cryptography;
using DemoFl.Hosting.Runs;
using DemoFl.Hosting.Telemetry;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Node.Connections;
using DemoFl.Node.Standby;
using DemoFl.Protocol;
using DemoFl.Sites;
using DemoFl.Storage;
using DemoFl.Wire.Connections;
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
internal sealed partial record NodeHost(
    Uri[] Servers,
    string Name,
    DataOwner Owner,
    DataSettings Data,
    ITrustPolicy Trust,
    INodeObserver Observer
) : SiteSettings(Name, Owner, Data, Trust)
{
    /// <summary>
    /// In a local run: the parties after the first, with their names and trainers. <see cref="SiteSettings.Count"/> includes them.
    /// </summary>
    public IReadOnlyList<LocalParty> Beside { get; init; } = [];
    public ServerProxy Proxy { get; init; } = ServerProxy.FromEnvironment;
    public ServerTrust? TlsAuthority { get; init; }
    public bool Insecure { get; init; }

    /// <summary>Whether the owner accepts a server on another machine without a roster or certificates.</summary>
    public bool TrustsFirstUse { get; init; }
    public string Token { get; init; } = "";

    /// <summary>Whether a node that does not stay also waits for its server without a limit.</summary>
    public bool KeepsTrying { get; init; }
    public bool IsRepeatable { get; init; }
    public Learning.DitherSource Dither { get; init; }
    public IPEndPoint? Metrics { get; init; }
    public EventLines? Events { get; init; }

    /// <summary>The trainers that are objects of this process, by party. They take the place of the addresses.</summary>
    public IReadOnlyDictionary<string, IInProcessTrainer>? OwnTrainers { get; init; }

    /// <summary>False in another program, which exports the meters and traces itself.</summary>
    public bool ExportsTelemetry { get; init; } = true;

    /// <inheritdoc cref="NodeOptions.Patience"/>
    public TimeSpan Patience { get; init; } = NodeOptions.DefaultPatience;

    /// <summary>Receives the readiness probe, which gives the reason why a party is at no server, or null.</summary>
    public Action<Func<string?>> Probe { get; init; } = _ => { };

    /// <summary>Receives refusals and news. Warnings go to the <see cref="DiagnosticSink"/>.</summary>
    public TextWriter Messages { get; init; } = CommandContext.Current.Error;

    /// <summary>Called once all input has been validated.</summary>
    public Action Started { get; init; } = () => { };

    /// <summary>Starts the owner's page, which lasts as long as the parties; null for none.</summary>
    public Func<RunningNode, Task<IAsyncDisposable>>? OpenPage { get; init; }

    public override NodeControls? Controls =>
        Stays || KeepsBook || RequiresApproval || OpenPage is not null ? new(Owner.State, Name) : null;

    private IEnumerable<string> PartyNames => Enumerable.Range(0, Count).Select(NameOf);

    /// <summary>Null unless the node follows a signed roster, which may change while it runs.</summary>
    private RosterTrust? SignedTrust => Trust is RosterTrust { Store: not null } signed ? signed : null;

    private bool WaitsForever => Stays || KeepsTrying;

    public override string NameOf(int party)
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

        var group = CreateServerGroup(connections, logging);
        byte[] randomBits = RandomNumberGenerator.GetBytes(16);
        var incarnation = new Incarnation(BitConverter.ToUInt128(randomBits));
        using var datasets = CreateCatalog();
        var keys = new List<IdentityKey>();
        var owners = new PartyJobs[Count];
        for (int party = 0; party < Count; party++)
        {
            owners[party] = new PartyJobs(this, datasets, party, logging);
        }

        try
        {
            using var claim = await JobCode.RuntimeClaim.TakeAsync([Data.Code, .. Data.Runtimes], Owner.State);
            JobCode.CodeScratch.RemoveLeftovers(Owner.State);
            await using var sweep = new WorkspaceSweep(Owner.State, Clock ?? TimeProvider.System).Start();
            await datasets.OpenAsync(isForOneJob: !Stays && !RequiresApproval, logging, stop);
            var shared = new SharedByParties(connections, group, incarnation, datasets)
            {
                Boundaries = new JobBoundaries(Stays ? DiagnosticSink.Current : null),
                Spares = Beside.Count > 0 ? new Sharing.SpareVectors() : null,
            };
            var parties = new List<RunningParty>();
            for (int party = 0; party < Count; party++)
            {
                keys.Add(LoadOrCreateKey(NameOf(party)));
                parties.Add(CreateParty(party, keys[party], owners[party], shared, logging));
            }

            Controls?.Register();
            using var export = ExportsTelemetry ? new OtlpExport("demofl-node", Name) : null;
            var absences = parties.Select(party => party.Node.Absence).OfType<string>();
            Probe(absences.FirstOrDefault);
            await using var metrics = await MetricsPort.OpenAsync(Metrics, Events, absences.FirstOrDefault, Controls);
            await using var decisions = new DecisionLog(this);
            await using var page = OpenPage is null ? null : await OpenPage(new RunningNode(this, parties, decisions));
            await ServerContact.RequireCommonGroundAsync(connections, WaitsForever, stop);
            Started();
            Notices?.AtStart(Data.Specs.Keys);
            await using var reminders = StartExpiryReminders(connections);
            if (!KeepsBook && !Data.IsEmpty)
            {
                var notices = new ConsentNotices(Owner, NameOf(0), Allowed);
                notices.WithoutLog(connections.Select(server => server.Address));
            }

            using var ended = CancellationTokenSource.CreateLinkedTokenSource(stop);
            await using var files = FollowFiles(datasets, () => group?.Update(directory.Current));
            return await Task.WhenAll(parties.Select(party => RunPartyAsync(party, ended)));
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

    public override bool Owns(string place)
    {
        if (place == Name || PartyNames.Contains(place))
        {
            return true;
        }

        var tables = Data.Specs.Values.Select(Learning.Datasets.PlaceOf).OfType<string>();
        if (tables.Any(table => Path.GetFullPath(table) == place))
        {
            return true;
        }

        return Data.CodePaths.Contains(place) || place == Path.Combine(Owner.State, RosterStore.FolderName);
    }

    public override void Tell(string message)
    {
        var lines = message.Split('\n').Select(TextTable.Printable);
        Messages.WriteLine(string.Join('\n', lines));
    }

    /// <summary>Omits the join token.</summary>
    public override string ToString() => Name;

    private static ITimer StartExpiryReminders(ServerConnection[] connections)
    {
        return new ExpiryReminder(Expiries, TimeProvider.System).Start();

        IEnumerable<CertificateExpiry> Expiries() => connections.SelectMany(server => server.LocalExpiries());
    }

    /// <summary>Null if the node can only ever have one server, and so cannot fail over.</summary>
    private ServerGroup? CreateServerGroup(ServerConnection[] connections, ILoggerFactory logging)
    {
        // A signed roster may name further servers later.
        if (connections.Length == 1 && SignedTrust is null)
        {
            return null;
        }

        return new ServerGroup(connections, logging.CreateLogger<ServerGroup>()) { KeepsTrying = WaitsForever };
    }

    private DatasetCatalog CreateCatalog() =>
        new(Data, Owner, [.. PartyNames])
        {
            OtherTrainers = [.. Beside.Select(party => party.Data)],
            OwnTrainers = OwnTrainers,
            AwaitsTrainers = Stays,
            Clock = Clock,
        };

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
    private async Task<(bool Succeeded, string Reason)> RunPartyAsync(RunningParty party, CancellationTokenSource ended)
    {
        try
        {
            return await party.Jobs.RunAsync(party.Node, ended.Token);
        }
        catch (Exception e) when (Beside.Count > 0 && e is not OperationCanceledException)
        {
            // The run would wait for this party, and hears of its refusal only when the process ends.
            await ended.CancelAsync();
            throw;
        }
        finally
        {
            await party.Jobs.DisposeAsync();
        }
    }

    /// <summary>Follows the policy file and the signed roster until disposed.</summary>
    private ITimer FollowFiles(DatasetCatalog datasets, Action updateServers)
    {
        PolicyWatch? policy = null;
        if (Owner.PolicyFile is { } path)
        {
            policy = new PolicyWatch(path, Owner.PolicyWritten, datasets.Apply, Messages.WriteLine);
        }

        var roster = SignedTrust is { } signed ? new RosterFollower(signed, Owner, Messages.WriteLine) : null;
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
}

/// <summary>A host with its running parties, for the owner's page.</summary>
internal sealed record RunningNode(NodeHost Host, IReadOnlyList<RunningParty> Parties, DecisionLog Decisions);

/// <summary>A party's node, and the attendance that takes it from job to job.</summary>
internal sealed record RunningParty(Node.Node Node, JobAttendance Jobs);
