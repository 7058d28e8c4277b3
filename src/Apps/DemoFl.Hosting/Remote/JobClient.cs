using System.Diagnostics;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Hosting;

/// <summary>The client of a job service. Calls that are safe to repeat survive a restart or failover. Not thread-safe.</summary>
/// <param name="connect">Finds the coordinator and makes a call to it. Reports failures as <see cref="CliException"/>.</param>
/// <param name="isCluster">Whether there are several servers, one of which has answered by the time a call begins.</param>
/// <param name="notices">Takes lines about progress, such as retries.</param>
/// <param name="cancellation">Ends the client's calls, but never a job.</param>
internal sealed class JobClient(
    Func<Func<V1.Jobs.JobsClient, CallOptions, Task>, Task> connect,
    bool isCluster,
    TextWriter notices,
    CancellationToken cancellation
)
{
    /// <summary>The local name of a job's last checkpoint.</summary>
    public const string Model = "model.safetensors";

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    /// <summary>Time since the service was lost; not running while it answers.</summary>
    private readonly Stopwatch _outage = new();
    private bool _hasContact;

    public Task<JobEntry> SubmitAsync(JobValues values, string name) => RepeatAsync(new JobBundle(values, name).UploadAsync);

    /// <summary>Stops a job, and waits a while for its orderly end.</summary>
    public Task<JobEntry> StopAsync(uint number) =>
        OnceAsync((jobs, options) => StopAsync(jobs, new JobNumber { Number = number }, options));

    public Task<JobEntry> RetryAsync(uint number) =>
        OnceAsync((jobs, options) => jobs.RetryAsync(new JobNumber { Number = number }, options).ResponseAsync);

    public Task<JobEntry> ResumeAsync(uint number) =>
        OnceAsync((jobs, options) => jobs.ResumeAsync(new JobNumber { Number = number }, options).ResponseAsync);

    public Task<JobEntry> DeleteAsync(uint number) =>
        OnceAsync((jobs, options) => jobs.DeleteAsync(new JobNumber { Number = number }, options).ResponseAsync);

    public Task<JobEntry> ShowAsync(uint number) => RepeatAsync((jobs, options) => ShowAsync(jobs, options, number));

    /// <summary>
    /// Holds a driver's dialogue, and begins it again on a new stream after an outage. The dialogue calls the action that it is given once
    /// the service has answered.
    /// </summary>
    public Task DriveAsync(Func<AsyncDuplexStreamingCall<DriverFrame, DriverReply>, Action, Task> dialogue) =>
        RepeatAsync(
            async (jobs, options) =>
            {
                using var call = jobs.Drive(options);
                await dialogue(call, Answered);
                return true;
            }
        );

    /// <summary>The projects that the caller may see, oldest first, and the caller's name.</summary>
    /// <param name="name">A project's name, or the number of its proposal; empty for all.</param>
    public Task<(string Caller, ProjectEntry[] Projects)> ProjectsAsync(string name) =>
        RepeatAsync(
            async (jobs, options) =>
            {
                using var call = jobs.Projects(new ProjectsRequest { Name = name }, options);
                List<ProjectEntry> entries = [];
                while (await call.ResponseStream.MoveNextInTimeAsync(cancellation))
                {
                    entries.Add(call.ResponseStream.Current);
                }

                return (entries.FirstOrDefault()?.Caller ?? "", entries.Skip(1).ToArray());
            }
        );

    /// <summary>Every job, oldest first.</summary>
    public Task<List<JobEntry>> ListAsync() =>
        OnceAsync(
            async (jobs, options) =>
            {
                var all = new List<JobEntry>();
                for (var page = new JobList { HasOlder = true }; page.HasOlder; all.InsertRange(0, page.Jobs))
                {
                    page = await jobs.ListAsync(new JobListRequest { Before = all.FirstOrDefault()?.Number ?? 0 }, options);
                }

                return all;
            }
        );

    /// <summary>Passes each of a job's events on once, parsed and as sent, and returns the finished job.</summary>
    /// <exception cref="CliException">Every site refuses the job, and <paramref name="endsAtRefusal"/> is set.</exception>
    public Task<JobEntry> FollowAsync(uint number, bool endsAtRefusal, Action<RunLine, string> show)
    {
        var seen = new SeenEvents();
        return RepeatAsync(
            async (jobs, options) =>
            {
                await ShowAsync(jobs, options, number);
                _hasContact = true;
                seen.Rewind();
                (RunLine Event, string Line)? end = null;
                using var call = jobs.Follow(new JobNumber { Number = number }, options);
                while (await call.ResponseStream.MoveNext(cancellation))
                {
                    _outage.Reset();

                    // The end counts only once it is committed, which the end of the stream tells.
                    string line = call.ResponseStream.Current.Json;
                    var happened = line.Length > 0 ? RunLine.Parse(line) : null;
                    if (happened is RunLine.Finished)
                    {
                        end = (happened, line);
                    }
                    else if (happened is not null && seen.Add(happened, line))
                    {
                        if (endsAtRefusal && happened is RunLine.Waiting { IsRefused: true } waiting)
                        {
                            RequireLifted(await ShowAsync(jobs, options, number), waiting.Reason);
                        }

                        show(happened, line);
                    }
                }

                var job = await ShowAsync(jobs, options, number);
                var unlogged = new RunLine.JobFinished(job.State == JobState.Succeeded, job.Reason);
                show(end?.Event ?? unlogged, end?.Line ?? unlogged.ToJson());
                return job;
            }
        );
    }

    /// <summary>One of a job's result files as text; null if it has none of that name.</summary>
    /// <exception cref="CliException">The file differs from its recorded hash, or is JSON that cannot be parsed.</exception>
    public async Task<string?> ReadAsync(JobEntry job, string name) =>
        job.Results.FirstOrDefault(file => file.Name == name) is not { } listed
            ? null
            : await RepeatAsync(
                async (jobs, options) =>
                {
                    using var content = new MemoryStream();
                    using var call = jobs.Download(new JobDownloadRequest { Number = job.Number, Names = { name } }, options);
                    while (await call.ResponseStream.MoveNextInTimeAsync(cancellation))
                    {
                        call.ResponseStream.Current.Piece.WriteTo(content);
                    }

                    string text = Encoding.UTF8.GetString(content.ToArray());
                    return JobFolder.Describe(content, name).Sha256 == listed.Sha256 && (name != RunResults.Json || IsJson(text))
                        ? text
                        : throw Damaged(job.Number, name);
                }
            );

    /// <summary>Downloads a finished job into a new folder, whole or not at all, and returns its files under their local names.</summary>
    /// <param name="number">The job.</param>
    /// <param name="folder">A folder that is empty or does not exist.</param>
    /// <param name="begins">Told of each file before its transfer.</param>
    public Task<List<JobFileInfo>> DownloadAsync(uint number, string folder, Action<JobFileInfo> begins) =>
        RepeatAsync(
            async (jobs, options) =>
            {
                var files = new List<JobFileInfo>();
                await NewFolder.FillAsync(folder, async part =>
                {
                    using var call = jobs.Download(new JobDownloadRequest { Number = number }, options);
                    while (await NextAsync() is { } header)
                    {
                        _hasContact = true;
                        var sent =
                            header.File is { } described && JobFolder.IsValidName(described.Name)
                                ? described
                                : throw Damaged(number, "a file");
                        var file = new JobFileInfo(sent) { Name = JobFolder.IsCheckpoint(sent.Name) ? Model : sent.Name };
                        begins(file);
                        bool isWhole = await JobFileStream.ReceiveAsync(file, Path.Combine(part, file.Name), async () =>
                            (await NextAsync())?.Piece
                        );
                        files.Add(isWhole ? file : throw Damaged(number, sent.Name));
                    }

                    if (JobInput.Code.CopyIn(part) is { } archive)
                    {
                        var code = Storage.CodeArchive.Load(archive);
                        code.Unpack(Path.Combine(part, "code"));
                        await File.WriteAllTextAsync(Path.Combine(part, "code.sha256"), $"{code.Hash}  {JobInput.Code.Name}\n");
                    }

                    async Task<JobFilePart?> NextAsync() =>
                        await call.ResponseStream.MoveNext(cancellation) ? call.ResponseStream.Current : null;
                });
                return files;
            }
        );

    private static async Task<JobEntry> StopAsync(V1.Jobs.JobsClient jobs, JobNumber number, CallOptions options)
    {
        var job = await jobs.StopAsync(number, options);
        var begun = Stopwatch.StartNew();
        while (job.State == JobState.Running && begun.Elapsed < StopPatience)
        {
            await Task.Delay(LookAgain, options.CancellationToken);
            job = await jobs.ShowAsync(number, options);
        }

        return job;
    }

    /// <summary>A file may have been damaged before it was hashed, so a matching hash does not prove this.</summary>
    private static bool IsJson(string text)
    {
        try
        {
            return JsonNode.Parse(text) is not null;
        }
        catch (JsonException)
        {
            return false;
        }
    }

    /// <summary>The job stays queued, because an owner can still correct a table or change a policy.</summary>
    private static void RequireLifted(JobEntry job, string refusal)
    {
        if (job.Waiting == refusal)
        {
            throw new CliException(
                $"Job {job.Number} cannot begin: {TextTable.Printable(refusal)}. It stays queued in case the owners allow it. "
                    + $"Wait with `demofl job logs {job.Number}`, or end it with `demofl job stop {job.Number}`.",
                ExitCode.Failed
            );
        }
    }

    private static CliException Damaged(uint number, string name)
    {
        return new CliException(
            $"Job {number}: {name} is damaged on the server. Download from another server, or restore a backup.",
            ExitCode.Failed
        );
    }

    private static Task<JobEntry> ShowAsync(V1.Jobs.JobsClient jobs, CallOptions options, uint number) =>
        jobs.ShowAsync(new JobNumber { Number = number }, options.WithDeadline(DateTime.UtcNow + TimedStreams.Patience)).ResponseAsync;

    private static bool IsOutage(CliException e) =>
        e.ExitCode == ExitCode.Unreachable || e.InnerException is RpcException { StatusCode: StatusCode.Unavailable };

    private async Task<T> OnceAsync<T>(Func<V1.Jobs.JobsClient, CallOptions, Task<T>> call)
    {
        T result = default!;
        await connect(
            async (jobs, options) =>
            {
                _hasContact |= isCluster;
                result = await call(jobs, options);
            }
        );
        Answered();
        return result;
    }

    private void Answered()
    {
        _hasContact = true;
        _outage.Reset();
    }

    /// <summary>Repeats a call through an outage. A service that never answered is reported at once.</summary>
    private async Task<T> RepeatAsync<T>(Func<V1.Jobs.JobsClient, CallOptions, Task<T>> call)
    {
        while (true)
        {
            try
            {
                return await OnceAsync(call);
            }
            catch (CliException e) when (_hasContact && IsOutage(e) && _outage.Elapsed < Patience)
            {
                if (!_outage.IsRunning)
                {
                    await notices.WriteLineAsync($"The service is unavailable. Retrying for up to {Patience.TotalMinutes:0} minutes.");
                }

                _outage.Start();
                await Task.Delay(Retry, cancellation);
            }
        }
    }
}
