using DemoFl.Hosting.Drivers;
using DemoFl.Hosting.Remote;
using DemoFl.Hosting.Runs;
using DemoFl.Identity;
using DemoFl.Jobs;
using DemoFl.V1;

namespace DemoFl.Sdk;

/// <summary>
/// The client of a job service. Every call connects anew, so there is nothing to dispose. Cancellation ends a call, but never a job.
/// Failures are a <see cref="FederationException"/>. Thread-safe.
/// </summary>
public sealed class FederationClient
{
    private readonly FederationClientOptions _options;

    /// <summary>Takes a copy of the options. Nothing is sent yet.</summary>
    public FederationClient(FederationClientOptions options)
    {
        ArgumentNullException.ThrowIfNull(options);
        _options = options.Copy();
        _options.IgnoreWarnings = [.. options.IgnoreWarnings];
    }

    /// <summary>Uploads and queues a job, and returns its number.</summary>
    public Task<int> SubmitAsync(
        JobOptions job,
        string? name = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        job = job.Copy();
        return CallAsync(UploadAsync, progress, cancellationToken);

        async Task<int> UploadAsync(LibraryCall call, JobClient client)
        {
            using var folder = new WorkFolder(null);
            string start = LocalParties.StartIn(folder.Path);
            job.Start?.Save(start);
            using var project = await ProjectSubmission.PrepareAsync(() => client, job.File, job.Overrides(start));
            string[] set = project.Set;
            var given = JobFile.Peek(job.File, set);
            var values = JobFile.Read(job.File, given.ContainsKey(ModelKeys.Start.Key) ? JobBundle.WithExternalModel(job.File, set) : set);
            if (values.Task.IsDriven)
            {
                throw new CliException("task is functions, whose calls come from a driver. Open the job with FederationClient.OpenAsync.");
            }

            JobPaths.Warn(job.File, set);
            string[] ofLocalRuns = [ModelKeys.Partition.Key, CommonKeys.Processes.Key];
            foreach (string key in ofLocalRuns.Where(key => job[key] is not null))
            {
                string text = $"{key} has no effect on a service, where each owner has its own node and data. Leave it out.";
                DiagnosticSink.Report(GeneralCodes.LocalKeyUnused.Of(key, text));
            }

            var queued = await client.SubmitAsync(values, name ?? Path.GetFileNameWithoutExtension(job.File) ?? values.Task.Name);
            return (int)queued.Number;
        }
    }

    /// <summary>Opens a job of site functions, or resumes one. Its first call waits until every owner has approved the job.</summary>
    /// <param name="job">The job's keys, such as <c>sites</c>, <c>schema</c>, and <c>code</c> for functions in Python or R.</param>
    /// <param name="options">The sample and other options; null for the defaults.</param>
    /// <param name="progress">Receives warnings and the reasons for long waits, until the result is disposed of.</param>
    /// <param name="cancellationToken">Ends the opening.</param>
    public Task<Sites> OpenAsync(
        JobOptions job,
        SitesOptions? options = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentNullException.ThrowIfNull(job);
        job = job.Copy();
        options = options?.Copy() ?? new SitesOptions();
        var call = NewCall(SitesOptions.Names);
        return Sites.OpenAsync(call, StartAsync, progress, cancellationToken);

        Task<DriverSession> StartAsync() =>
            options.Folder is null
                ? DriverSession.OpenAsync(
                    options.ToDriver(job, call),
                    stop => Connect().Jobs(CommandContext.Current.Error, stop),
                    call.Token
                )
                : throw new CliException("--folder keeps a rehearsal, and a service keeps its jobs itself. Leave it out.");
    }

    /// <summary>Reports a job's events from its first on, until it has succeeded. The call survives a restart or a failover.</summary>
    /// <exception cref="FederationException">The job failed or was stopped, or every site refuses it.</exception>
    public Task FollowAsync(int job, IProgress<FederationProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(job);
        return CallAsync(UntilEndAsync, progress, cancellationToken);

        async Task<JobEntry> UntilEndAsync(LibraryCall call, JobClient client)
        {
            var queued = await client.ShowAsync((uint)job);
            var events = new RunEvents(call, TaskRegistry.For(queued.Settings), NodeNames.None);
            var ended = await client.FollowAsync((uint)job, endsAtRefusal: true, (happened, _) => events.ReportQueued(happened));
            return ended.State == JobState.Succeeded
                ? ended
                : throw new CliException($"Job {job} did not succeed: {ended.Reason.TrimEnd('.')}.");
        }
    }

    /// <summary>Stops a running job, which keeps its committed rounds, or cancels a queued one.</summary>
    public Task StopAsync(int job, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(job);
        return CallAsync((_, client) => client.StopAsync((uint)job), progress: null, cancellationToken);
    }

    /// <summary>Downloads the result of a job that has ended. Its files stay on the disk only if you name a new or empty folder.</summary>
    public Task<FederationResult> DownloadAsync(
        int job,
        string? folder = null,
        IProgress<FederationProgress>? progress = null,
        CancellationToken cancellationToken = default
    )
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(job);
        return CallAsync(ReadAsync, progress, cancellationToken);

        async Task<FederationResult> ReadAsync(LibraryCall call, JobClient client)
        {
            using var place = new WorkFolder(folder);
            await client.DownloadAsync((uint)job, place.Path, file => call.Report(new($"downloading {file.Name}")));
            var ended = await client.ShowAsync((uint)job);
            var task = TaskRegistry.For(ended.Settings);
            return new FederationResult(call, ended.State == JobState.Succeeded, ended.Reason)
                .WithFolder(place.Path, task)
                .WithModel(task.HasModel ? Path.Combine(place.Path, JobClient.Model) : null);
        }
    }

    private Task<T> CallAsync<T>(
        Func<LibraryCall, JobClient, Task<T>> work,
        IProgress<FederationProgress>? progress,
        CancellationToken cancellation
    )
    {
        var call = NewCall(FederationClientOptions.Names);
        return call.RunAsync(() => work(call, Connect().Jobs(CommandContext.Current.Error, call.Token)), progress, cancellation);
    }

    private LibraryCall NewCall(Storage.OptionNames names) =>
        new(names, _options.LoggerFactory) { IgnoredCodes = [.. _options.IgnoreWarnings], FailsOnWarning = _options.FailOnWarning };

    private OperatorConnection Connect()
    {
        if (string.IsNullOrEmpty(_options.Server))
        {
            throw new CliException("--server is not set. Give the service's URL.");
        }

        if (_options.Token is null == _options.TokenFile is null)
        {
            throw new CliException("A service needs your access token. Set either FederationClientOptions.Token or --token-file.");
        }

        return new OperatorConnection(OptionValues.Servers(_options.Server))
        {
            Authority = OptionValues.FullPath(_options.TlsCaFile),
            Certificate = TrustFiles.Certificate(
                OptionValues.FullPath(_options.TlsCertificateFile),
                OptionValues.FullPath(_options.TlsKeyFile)
            ),
            Proxy = OptionValues.Proxy(_options.Proxy),
            Token = () => _options.Token?.Trim() ?? AdminToken.Read(OptionValues.FullPath(_options.TokenFile)!),
        };
    }
}
