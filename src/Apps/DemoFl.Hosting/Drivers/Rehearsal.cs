using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using DemoFl.Wire.Connections;
using Microsoft.Extensions.Logging;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// A job service and one node for each site inside this process, on loopback. They are the hosts of a real federation, except that no
/// owner is asked. The nodes serve one job, and a refusal ends them.
/// </summary>
internal sealed class Rehearsal : IAsyncDisposable
{
    private readonly RehearsalPlan _plan;
    private readonly RehearsalOptions _sites;
    private readonly RehearsalFolder _folder;
    private readonly ILoggerFactory _loggers;
    private readonly CancellationTokenSource _stop;
    private readonly LocalIdentities _identities;
    private readonly List<Task> _nodes = [];
    private IdentityKey? _key;
    private JobServer? _server;

    private Rehearsal(RehearsalPlan plan, RehearsalOptions sites, CancellationToken stop)
    {
        _plan = plan;
        _sites = sites;
        _folder = new RehearsalFolder(sites.Folder);
        _loggers = LoggerFactory.Create(sites.Logging);
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stop);
        _identities = new LocalIdentities(plan.Job, _folder.Path, Runs.LocalPlan.ServerName) { Parties = plan.Parties };
    }

    /// <inheritdoc cref="RehearsalPlan.Options"/>
    public DriverOptions Options => _plan.Options;

    public Uri Address => _server!.Address;

    public string TokenFile => Path.Combine(_folder.Path, ReadyServer.TokenFileName);

    /// <summary>Starts the service. The sites follow with <see cref="StartSitesAsync"/>, once it has their job.</summary>
    /// <exception cref="CliException">The job, the sites and the folder do not fit together.</exception>
    public static async Task<Rehearsal> StartAsync(DriverOptions options, RehearsalOptions sites, CancellationToken stop)
    {
        var rehearsal = new Rehearsal(await RehearsalPlan.OfAsync(options, sites, stop), sites, stop);
        try
        {
            await rehearsal.ListenAsync();
            return rehearsal;
        }
        catch
        {
            await rehearsal.DisposeAsync();
            throw;
        }
    }

    public JobClient Connect(CancellationToken cancellation)
    {
        var connection = new OperatorConnection([Address]) { Proxy = ServerProxy.None, LocalTokenFile = TokenFile };
        return connection.Jobs(TextWriter.Null, cancellation);
    }

    /// <inheritdoc cref="RehearsalFolder.RequireSameData"/>
    public void RequireSameData(uint job) => _folder.RequireSameData(job, _plan.Parties);

    /// <summary>Starts the nodes, and completes when all have accepted the job and have their keys.</summary>
    /// <param name="job">The job. If it is closed, it needs no nodes.</param>
    /// <param name="failed">Receives the cause whenever a node or the service cannot continue.</param>
    public async Task StartSitesAsync(JobEntry job, Action<Exception> failed)
    {
        if (job.State == JobState.Succeeded)
        {
            return;
        }

        // The nodes would otherwise take a kept folder's oldest open job.
        var client = Connect(_stop.Token);
        foreach (var other in (await client.ListAsync()).Where(other => other.Number != job.Number && IsOpen(other)))
        {
            await client.StopAsync(other.Number);
        }

        var sites = Array.ConvertAll(_plan.Parties, _ => new Readiness());
        _nodes.Add(ReportAsync(_server!.Completion.WaitAsync(_stop.Token), failed));
        _nodes.AddRange(sites.Select((site, index) => ReportAsync(Task.Run(() => RunNodeAsync(index, site)), failed)));
        using var ready = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var ending = Connect(ready.Token).FollowAsync(job.Number, endsAtRefusal: false, (_, _) => { });
        if (await Task.WhenAny(Task.WhenAll(sites.Select(site => site.HasKeys)), ending) == ending)
        {
            throw new CliException($"The rehearsal cannot start: {(await ending).Reason.TrimEnd('.')}.");
        }

        await ready.CancelAsync();
        await ((Task)ending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        // The service ends first, so that it does not record the sites as lost.
        _server?.Stop();
        await _stop.CancelAsync();
        await Task.WhenAll(_nodes);
        if (_server is not null)
        {
            await _server.DisposeAsync();
        }

        _key?.Dispose();
        _loggers.Dispose();
        _stop.Dispose();
        _folder.Dispose();
    }

    private static bool IsOpen(JobEntry job) => job.State is JobState.Waiting or JobState.Running;

    private async Task ListenAsync()
    {
        _key = ReadyServer.OpenFolder(_folder.Path, keyFile: null);
        _identities.Prepare();
        var settings = new ServerSettings
        {
            Key = _key,
            Trust = new RosterTrust(Roster.Load(_identities.RosterFile)),
            AdminToken = AdminToken.LoadOrCreate(TokenFile),
            Folder = _folder.Path,
        };
        _server = await JobServer.StartAsync(settings, new JobDesk(), _sites.Logging, CommandContext.Current.Clock);
    }

    private static async Task ReportAsync(Task host, Action<Exception> failed)
    {
        try
        {
            await host;
        }
        catch (Exception e)
        {
            failed(e);
        }
    }

    private async Task RunNodeAsync(int index, Readiness readiness)
    {
        var messages = CommandContext.Current.Error;
        var node = _identities.NodeOf(index) with { Floors = _plan.Floors };
        using var owner = node.OpenOwner();
        var host = node.HostOf(Address, owner);
        host = host with
        {
            Data = host.Data with { Code = Options.Code },
            Observer = readiness,
            Proxy = ServerProxy.None,
            KeepsTrying = true,
            ExportsTelemetry = false,
            Messages = TextWriter.Null,
            OwnFunctions = _sites.Sites[index].Functions?.For,
            OwnMarks = _sites.Sites[index].Functions?.Marks,
            Rehearsal = line => LocalTrainers.Show(TextTable.Printable(line), node.Name, messages, found => DiagnosticSink.Report(found)),
        };
        await host.RunAsync(_loggers, _stop.Token);
    }

    private sealed class Readiness : INodeObserver
    {
        private readonly TaskCompletionSource _hasKeys = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public Task HasKeys => _hasKeys.Task;

        public void On(string node, NodeEvent happened)
        {
            if (happened is NodeEvent.KeysEstablished)
            {
                _hasKeys.TrySetResult();
            }
        }
    }
}
