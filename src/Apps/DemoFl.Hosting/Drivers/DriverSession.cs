using DemoFl.Hosting.Remote;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.V1;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// An analyst's open job of site functions, for the commands and the C# API alike. It learns each call's layout on the sample, makes the
/// call, and reports the job's diagnostics. One request at a time. Disposing of it leaves the job open.
/// </summary>
internal sealed class DriverSession : IAsyncDisposable
{
    private const string WaitsForSites = "waits for the sites";

    private readonly DriverOptions _options;
    private readonly Func<CancellationToken, JobClient> _connect;
    private readonly CancellationTokenSource _stop;

    /// <summary>The reason for which no call can be answered, which the server would only report as a wait.</summary>
    private readonly TaskCompletionSource<Exception> _failure = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly KeptCalls _kept = new();
    private Rehearsal? _rehearsal;
    private SampleFunctions _sample = new();
    private CodeEdits? _edits;
    private DrivenJob? _job;
    private ProjectSubmission? _project;
    private Task _following = Task.CompletedTask;

    // The calls that were sent, and the numbers that they asked of each site. Failed ones count, as they do at a site.
    private int _calls;
    private long _numbers;

    private DriverSession(DriverOptions options, Func<CancellationToken, JobClient> connect, CancellationToken stop)
    {
        _options = options;
        _connect = connect;
        _stop = CancellationTokenSource.CreateLinkedTokenSource(stop);
    }

    /// <summary>The job as the server last described it.</summary>
    public JobEntry Job => _job!.Job;

    /// <inheritdoc cref="SampleFunctions.Marks"/>
    public IReadOnlyList<MarkedFunction>? Functions => _sample.Marks;

    /// <summary>For each site, the versions by name with which it has computed the last result.</summary>
    public Dictionary<string, IReadOnlyDictionary<string, string>> Versions { get; private set; } = [];

    /// <summary>Opens a job on a service, or attaches to the one that the options name.</summary>
    /// <param name="options">The job.</param>
    /// <param name="connect">Makes a client whose calls end with the token.</param>
    /// <param name="stop">Ends the session, but never the job.</param>
    /// <exception cref="CliException">The job is refused, or differs from the one to resume.</exception>
    public static async Task<DriverSession> OpenAsync(
        DriverOptions options,
        Func<CancellationToken, JobClient> connect,
        CancellationToken stop
    )
    {
        var project = await ProjectSubmission.PrepareAsync(() => connect(stop), options.File, options.Set);
        var session = new DriverSession(options with { Set = project.Set }, connect, stop) { _project = project };
        await session.StartAsync(session.AttachAsync);
        return session;
    }

    /// <summary>
    /// The same with a service and nodes in this process, which end with the session. It returns once all sites are ready.
    /// </summary>
    public static async Task<DriverSession> RehearseAsync(DriverOptions options, RehearsalOptions sites, CancellationToken stop)
    {
        var rehearsal = await Rehearsal.StartAsync(options, sites, stop);
        var session = new DriverSession(rehearsal.Options, rehearsal.Connect, stop) { _rehearsal = rehearsal };
        await session.StartAsync(async () =>
        {
            await session.AttachAsync();
            await using var progress = new ProgressTimer("waits for the sites to read their data and start", options.Progress);
            await session.UnlessFailedAsync(rehearsal.StartSitesAsync(session.Job, failure => session._failure.TrySetResult(failure)));
        });
        return session;
    }

    /// <summary>Submits a new job with its released functions filled in, and does not attach to it.</summary>
    public static async Task<JobEntry> SubmitAsync(
        JobValues values,
        DriverOptions options,
        JobClient client,
        CancellationToken cancellation
    )
    {
        await using var sample = await SampleFunctions.StartAsync(values, CodeOf(values), options, cancellation);
        return await client.SubmitAsync(DrivenKeys.WithReleased(values, sample.Marks), NameOf(options));
    }

    /// <summary>Whether the job is still open after a call has thrown this, and the message is all that the analyst needs.</summary>
    public static bool IsFailedCall(Exception e) => e is CallFailedException or SampleFailedException or InvalidDataException;

    public bool IsReleased(string function) => DrivenKeys.ReleasedIn(Job.Settings).Contains(function);

    /// <inheritdoc cref="DrivenJob.CallAsync"/>
    /// <exception cref="SampleFailedException">The function fails on the sample. Nothing was sent.</exception>
    public async Task<CallResult> CallAsync(DriverRequest request, CancellationToken cancel)
    {
        _edits?.Report(Job.Number);
        await using var progress = new ProgressTimer("runs on the sample", _options.Progress);
        var call = new CallRequest(request.Function, request.Arguments, await LayoutAsync(request, cancel))
        {
            SiteArguments = request.SiteArguments,
        };
        cancel.ThrowIfCancellationRequested();
        progress.Set(WaitsForSites);
        _job!.OnProgress = progress.Set;
        var result = await SendAsync(call, request.Returns is null ? _sample.Name : "the example in `returns`", cancel);
        Versions = result.Record.Versions.ToDictionary(site => site.Key, site => site.Value.Packages);
        DiagnosticSink.Report(VersionCheck.WarningsFor(result.Record.Versions, _sample.Versions));
        DiagnosticSink.Report(result.Record.Imprecise.Select(name => ImpreciseTotal(request.Function, name)));
        if (!result.IsStored && _following.IsCompleted)
        {
            // The call has resumed a job that had ended.
            _following = FollowAsync();
        }

        return call.Layout is KeptLayout kept ? result with { Value = _kept.SchemaAfter(_sample, kept, result.Value) } : result;
    }

    /// <inheritdoc cref="DrivenJob.SkipStoredAsync"/>
    public async Task SkipStoredAsync(CancellationToken cancel)
    {
        await using var progress = new ProgressTimer(WaitsForSites, _options.Progress);
        _job!.OnProgress = progress.Set;
        await UnlessFailedAsync(_job.SkipStoredAsync(cancel));
    }

    /// <inheritdoc cref="DrivenJob.CloseAsync"/>
    public async Task CloseAsync()
    {
        await using var progress = new ProgressTimer("waits for the job to end", _options.Progress);
        _job!.OnProgress = progress.Set;
        await _job.CloseAsync();
        if (Job.State == JobState.Succeeded)
        {
            // Its last events may be diagnostics.
            await _following;
        }

        if (_rehearsal is not null && _calls > 0 && !Job.GivenKeys.Contains(FunctionKeys.MaxNumbers.Key))
        {
            await CommandContext.Current.Error.WriteLineAsync(
                $"The rehearsal needed max-calls {_calls} and max-numbers {_numbers}. Owners see these limits, so set them not much higher."
            );
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _following;
        if (_job is not null)
        {
            await _job.DisposeAsync();
        }

        await Task.WhenAll(_sample.DisposeAsync().AsTask(), _rehearsal?.DisposeAsync().AsTask() ?? Task.CompletedTask);
        _stop.Dispose();
        _project?.Dispose();
    }

    private static Storage.CodeArchive? CodeOf(JobValues values) =>
        CodeKey.IsSetIn(values.Texts) && values.Get(CodeKey.Setting) is var path && !IsCode(path)
            ? throw new CliException($"There is no folder {path}. Set code to the folder with sites.py or sites.R.")
            : CodeKey.Of(values);

    /// <summary>A file can be packed code, but not one of its source files.</summary>
    private static bool IsCode(string path) =>
        Directory.Exists(path) || (File.Exists(path) && Path.GetExtension(path) is not (".py" or ".R"));

    private static string NameOf(DriverOptions options) =>
        options.Name ?? Path.GetFileNameWithoutExtension(options.File) ?? FunctionsRun.Task;

    private static Diagnostic ImpreciseTotal(string function, string name) =>
        FunctionCodes.TotalImprecise.Of(
            $"{function}: {name}",
            $"In the result of {function}, {TextTable.Printable(SummedLayout.Quote(name))} has totals so close to zero that rounding at "
                + "the sites may have changed them by more than 1e-9 of their value. Scale them up in the function."
        );

    /// <summary>The sites may all agree with each other, which the driver cannot know.</summary>
    private static string UnfitLayout(CallRequest call, string source) =>
        $"The call of {call.Function} failed, and no total was revealed. No site's result has the layout that was taken from {source}: "
        + $"{TextTable.Printable(call.Layout.Description)}. Since all sites differ from it, the cause may be that layout, and not the "
        + "sites. Give the schema the categories or bounds of the column that you group by, give rows like a site's as `sample`, or state "
        + "the right layout as `returns`. Names and labels that depend on a site's rows cannot be summed.";

    private async Task StartAsync(Func<Task> start)
    {
        try
        {
            await start();
        }
        catch
        {
            await DisposeAsync();
            throw;
        }
    }

    private async Task AttachAsync()
    {
        JobPaths.Warn(_options.File, _options.Set);
        if (_options.Number is { } number)
        {
            _job = await DrivenJob.AttachAsync(_connect, number, _stop.Token);
            DrivenKeys.WithReleased(await LoadAsync(DrivenKeys.Of(Job, _options)), _sample.Marks);
            if (_rehearsal is not null)
            {
                _rehearsal.RequireSameData(number);

                // Its nodes serve one run, which must be open when they start.
                await _job.ResumeAsync();
            }
        }
        else
        {
            var values = DrivenKeys.WithReleased(await LoadAsync(_options.Read([])), _sample.Marks);
            var submitted = await UploadAsync(values);
            _rehearsal?.RequireSameData(submitted.Number);
            _job = await DrivenJob.AttachAsync(_connect, submitted.Number, _stop.Token);
        }

        _following = FollowAsync();
    }

    private async Task<JobEntry> UploadAsync(JobValues values)
    {
        if (_rehearsal is not null && DiagnosticSink.Current is { } sink)
        {
            // A rehearsal's code stays on this machine.
            DiagnosticSink.Current = new DiagnosticSink(sink.Add) { Ignored = [NodeCodes.CodeSent.Name] };
        }

        return await _connect(_stop.Token).SubmitAsync(values, NameOf(_options));
    }

    private async Task<JobValues> LoadAsync(JobValues values)
    {
        // Only the analyst's own files run here, and never those that a server names.
        var code = CodeKey.IsSetIn(_options.GivenKeys()) ? CodeOf(values) : null;
        _edits = code is null ? null : new CodeEdits(values.Get(CodeKey.Setting), code);
        _sample = await SampleFunctions.StartAsync(values, code, _options, _stop.Token);
        if (_rehearsal is not null && _sample.Marks is null)
        {
            throw new CliException($"The rehearsal cannot start: {_sample.Obstacle}.");
        }

        return values;
    }

    private async Task<ResultLayout> LayoutAsync(DriverRequest request, CancellationToken cancel)
    {
        string function = request.Function;
        if (ValueFormat.LengthOf([request.Arguments, request.SiteArguments]) > FunctionCall.MaxBytes)
        {
            throw DriverRequest.TooLarge();
        }

        var mark = Functions?.FirstOrDefault(known => known.Name == function);
        if (Functions is not null && mark is null)
        {
            string known = string.Join(", ", Functions.Select(other => other.Name));
            string text = $"The job has no site function '{TextTable.Printable(function)}'. Mark it, or call one of these: {known}.";
            throw new SampleFailedException(CallFault.UnknownFunction, text);
        }

        if (mark is { IsKept: true })
        {
            return await KeptCalls.LayoutAsync(_sample, request, cancel);
        }

        bool isReleased = IsReleased(function);
        if (!isReleased && (request.SiteArguments is not null || request.MaxRows is not null || request.Returns is TableValue))
        {
            throw new InvalidDataException(
                $"{function} is not among the job's released functions, so it takes no arguments by site, and returns no table."
            );
        }

        request = _sample.Checked(request);
        int maxRows = request.MaxRows ?? mark?.MaxRows ?? DrivenKeys.ReleasedRowsIn(Job.Settings);
        if (request.Returns is not null && !isReleased)
        {
            await _sample.CheckStatedAsync(request, cancel);
        }

        return request.Returns switch
        {
            null => await _sample.LayoutAsync(request, isReleased, maxRows, cancel),
            not TableValue when isReleased => throw new InvalidDataException($"{function} is released, so `returns` must be a table."),
            var example => ResultLayout.Of(example, maxRows),
        };
    }

    private async Task<CallResult> SendAsync(CallRequest call, string sourceOfLayout, CancellationToken cancel)
    {
        _calls++;
        _numbers += call.Layout.Numbers;
        try
        {
            var calling = _job!.CallAsync(call, cancel);
            await UnlessFailedAsync(calling);
            return await calling;
        }
        catch (CallFailedException e) when (e.Faults.Values.Count(fault => fault == CallFault.Layout) >= Job.Parties)
        {
            throw new CallFailedException(e.Faults, UnfitLayout(call, sourceOfLayout));
        }
        catch (CliException e) when (_rehearsal is not null && Job.State == JobState.Failed)
        {
            // The cause lies in the analyst's own files or keys, so the advice to resume would not help.
            throw new CliException($"The rehearsal has failed: {TextTable.Printable(Job.Reason).TrimEnd('.')}.", ExitCode.Failed, e);
        }
    }

    private async Task UnlessFailedAsync(Task request)
    {
        if (await Task.WhenAny(request, _failure.Task) != request)
        {
            await Task.FromException(await _failure.Task);
        }

        await request;
    }

    private async Task FollowAsync()
    {
        try
        {
            // A rehearsal's nodes give the cause of a refusal themselves, which the server does not learn.
            await _connect(_stop.Token)
                .FollowAsync(Job.Number, endsAtRefusal: _rehearsal is null, (line, _) => DiagnosticSink.Report(EventDiagnostics.Of(line)));
        }
        catch (Exception e)
        {
            _failure.TrySetResult(e);
        }
    }
}
