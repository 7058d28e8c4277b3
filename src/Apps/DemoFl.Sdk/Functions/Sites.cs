using System.Threading.Channels;
using DemoFl.Hosting.Drivers;
using DemoFl.Rounds.Functions;

namespace DemoFl.Sdk;

/// <summary>
/// An open job of site functions, from <see cref="RehearseAsync"/> or <see cref="FederationClient.OpenAsync"/>. Disposing of it leaves the
/// job open, to be resumed by its number. Thread-safe: calls are made one after another, and a resumed program must repeat their order.
/// </summary>
public sealed class Sites : IAsyncDisposable
{
    private readonly LibraryCall _call;
    private readonly Channel<Func<DriverSession, Task>> _requests = Channel.CreateUnbounded<Func<DriverSession, Task>>();
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();

    /// <summary>The session's life. It ends with the job, with a failure, or at disposal.</summary>
    private readonly Task _serving;

    private Sites(LibraryCall call, Func<Task<DriverSession>> open, IProgress<FederationProgress>? progress)
    {
        _call = call;
        _serving = call.RunAsync(() => ServeAsync(open), progress, _stop.Token);
    }

    /// <summary>The job's number.</summary>
    public int Job { get; private set; }

    /// <summary>The job's warnings and notes so far.</summary>
    public IReadOnlyList<Diagnostic> Diagnostics => _call.Diagnostics;

    /// <summary>
    /// For each site, the versions of the interpreter and the packages with which it computed the last result, as it states them.
    /// </summary>
    public IReadOnlyDictionary<string, IReadOnlyDictionary<string, string>> SiteVersions { get; private set; } =
        new Dictionary<string, IReadOnlyDictionary<string, string>>();

    /// <summary>Opens a job on a service and nodes in this process, with the same protocol as across machines.</summary>
    /// <param name="parties">
    /// At least three, from <see cref="SiteFunctions.ToParty"/>. If the job has the key <c>code</c>, from <see cref="Party.FromTable"/>,
    /// which without a schema takes any file or folder.
    /// </param>
    /// <param name="job">The job's keys, such as <c>schema</c> and <c>max-calls</c>; null for the defaults.</param>
    /// <param name="options">The sample and other options; null for the defaults.</param>
    /// <param name="progress">Receives warnings, the sites' output and the reasons for long waits, until disposal.</param>
    /// <param name="cancellationToken">Ends the opening.</param>
    /// <exception cref="FederationException">The input is invalid, or a site refuses the job.</exception>
    public static Task<Sites> RehearseAsync(
        IEnumerable<Party> parties,
        JobOptions? job = null,
        SitesOptions? options = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(parties);
        Party[] all = [.. parties];
        if (all is [] || Array.Exists(all, party => party is null))
        {
            throw new ArgumentException("The list of parties is empty or holds null. Give a Party for each.", nameof(parties));
        }

        job = job?.Copy() ?? new JobOptions();
        options = options?.Copy() ?? new SitesOptions();
        options.Functions ??= (all[0] as FunctionParty)?.Functions;
        var call = new LibraryCall(SitesOptions.Names, loggers: null);
        RehearsedSite[] sites = [.. all.Select(party => new RehearsedSite(party.Name, party.Data, FunctionsOf(party, call)))];
        var rehearsal = new RehearsalOptions(sites) { Folder = options.Folder };
        return OpenAsync(
            call,
            () => DriverSession.RehearseAsync(options.ToDriver(job, call), rehearsal, call.Token),
            progress,
            cancellationToken
        );
    }

    /// <summary>Calls a summed function at every site, and returns the totals.</summary>
    /// <param name="function">Its name.</param>
    /// <param name="arguments">Its arguments, which the server and the sites see; null for none.</param>
    /// <param name="returns">An example of the result, whose values are ignored. The function then need not run on the sample.</param>
    /// <param name="cancellationToken">Cancels the call, and leaves the job open.</param>
    /// <exception cref="SiteFunctionException">The call has failed, and the job is still open.</exception>
    /// <exception cref="FederationException">The job cannot continue.</exception>
    public async Task<NamedValues> SumAsync(
        string function,
        NamedValues? arguments = null,
        NamedValues? returns = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(function);
        var request = new DriverRequest(function, arguments?.Snapshot() ?? new MapValue()) { Returns = returns?.Snapshot() };
        return new NamedValues((MapValue)await CallAsync(request, isReleased: false, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Calls a released function at every site, and returns all their rows, with the site's name in the first column.</summary>
    /// <param name="function">Its name.</param>
    /// <param name="arguments">Its arguments, which the server and the sites see; null for none.</param>
    /// <param name="bySite">A <see cref="NamedValues"/> with further arguments under each site's name; null for none.</param>
    /// <param name="returns">An example of one site's longest table. The function then does not run on the sample.</param>
    /// <param name="cancellationToken">Cancels the call, and leaves the job open.</param>
    /// <exception cref="SiteFunctionException">The call has failed, and the job is still open.</exception>
    /// <exception cref="FederationException">The job cannot continue.</exception>
    public async Task<SiteTable> ReleaseAsync(
        string function,
        NamedValues? arguments = null,
        NamedValues? bySite = null,
        NamedValues? returns = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(function);
        var example = returns is null ? null : ExampleOf(returns);
        var request = new DriverRequest(function, arguments?.Snapshot() ?? new MapValue())
        {
            SiteArguments = bySite?.Snapshot(),
            Returns = example,
            MaxRows = example?.Rows,
        };
        return new SiteTable((TableValue)await CallAsync(request, isReleased: true, cancellationToken).ConfigureAwait(false));
    }

    /// <summary>Ends the job as succeeded, after the calls that were made before. It then takes no further ones.</summary>
    /// <exception cref="FederationException">The job cannot be reached, or has warned under the client's <c>FailOnWarning</c>.</exception>
    public Task CloseAsync()
    {
        _requests.Writer.TryWrite(session => session.CloseAsync());
        _requests.Writer.TryComplete();
        return _serving;
    }

    /// <summary>Disconnects, and ends a rehearsal's service and sites. A job that was not closed stays open.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    internal static OwnFunctions? FunctionsOf(Party party, LibraryCall call) => (party as FunctionParty)?.Functions.ToOwn(call.Culture);

    internal static async Task<Sites> OpenAsync(
        LibraryCall call,
        Func<Task<DriverSession>> open,
        IProgress<FederationProgress>? progress,
        CancellationToken cancellation
    )
    {
        cancellation.ThrowIfCancellationRequested();
        var sites = new Sites(call, open, progress);
        try
        {
            await sites.UnlessEndedAsync(sites._opened.Task).WaitAsync(cancellation).ConfigureAwait(false);
            return sites;
        }
        catch
        {
            await sites.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    private static TableValue ExampleOf(NamedValues returns)
    {
        try
        {
            return SiteTable.Of(returns);
        }
        catch (InvalidDataException e)
        {
            throw new ArgumentException(e.Message, nameof(returns), e);
        }
    }

    private static SiteFunctionException FailureOf(Exception e)
    {
        var faults = (e as CallFailedException)?.Faults.ToDictionary(site => site.Key, site => site.Value.Code);
        return new SiteFunctionException(e.Message, faults ?? []);
    }

    private async Task<CallValue> CallAsync(DriverRequest request, bool isReleased, CancellationToken cancel)
    {
        var done = new TaskCompletionSource<CallValue>(TaskCreationOptions.RunContinuationsAsynchronously);
        _requests.Writer.TryWrite(AnswerAsync);
        await UnlessEndedAsync(done.Task).ConfigureAwait(false);
        return await done.Task.ConfigureAwait(false);

        async Task AnswerAsync(DriverSession session)
        {
            try
            {
                if (session.IsReleased(request.Function) != isReleased)
                {
                    string kind = isReleased ? "not among the job's released functions. Use SumAsync" : "released. Use ReleaseAsync";
                    throw new InvalidDataException($"{request.Function} is {kind}.");
                }

                var result = await session.CallAsync(request, cancel);
                SiteVersions = session.Versions;
                done.SetResult(result.Value);
            }
            catch (OperationCanceledException) when (cancel.IsCancellationRequested)
            {
                done.SetCanceled(cancel);
            }
            catch (Exception e) when (DriverSession.IsFailedCall(e))
            {
                done.SetException(FailureOf(e));
            }
        }
    }

    private async Task UnlessEndedAsync(Task request)
    {
        await Task.WhenAny(request, _serving).ConfigureAwait(false);
        if (!request.IsCompleted)
        {
            ObjectDisposedException.ThrowIf(_stop.IsCancellationRequested, this);
            await _serving.ConfigureAwait(false);
            throw new FederationException($"Job {Job} is closed. Open a new job.");
        }
    }

    private async Task<bool> ServeAsync(Func<Task<DriverSession>> open)
    {
        await using var session = await open();
        Job = (int)session.Job.Number;
        _opened.SetResult();
        await foreach (var request in _requests.Reader.ReadAllAsync(_call.Token))
        {
            await request(session).WaitAsync(_call.Token);
        }

        return true;
    }
}
