using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;

namespace DemoFl.Relay.Jobs;

/// <summary>An operator's side of a server that takes jobs. Only operators get here.</summary>
[BindServiceMethod(typeof(JobsService), nameof(Bind))]
internal sealed class JobsService(JobStore book, IJobDesk desk, ReaderPolicy readers, KeepAlives keepAlives, TimeProvider clock)
    : V1.Jobs.JobsBase
{
    /// <summary>For a follower to learn of a finished job and fetch its files.</summary>
    private static readonly TimeSpan CatchUp = TimeSpan.FromSeconds(10);

    /// <summary>Between two looks at the events of a job that runs.</summary>
    private static readonly TimeSpan LookAgain = TimeSpan.FromMilliseconds(200);

    /// <summary>The files that a viewer may read: a query's result tables, as <c>job show</c> prints them.</summary>
    private static readonly string[] ResultTables = [Pages.JobDetails.ResultFile, "result.txt"];

    /// <summary>Found by the host, by these parameters.</summary>
    public static void Bind(ServiceBinderBase binder, V1.Jobs.JobsBase? service) => V1.Jobs.BindService(new GuardedBinder(binder), service);

    public static JobsService Create(JobStore store, IJobDesk desk, IServiceProvider services) => new(
        store, desk, services.GetRequiredService<ReaderPolicy>(), services.GetRequiredService<KeepAlives>(),
        services.GetRequiredService<TimeProvider>())
    {
        Presence = services.GetRequiredService<Hosting.CurrentRun>().Presence,
        ExclusionOf = services.GetRequiredService<Hosting.CurrentRun>().ExclusionOf,
    };

    private Presence.NodePresence Presence { get; init; } = new();

    private Func<string, string?> ExclusionOf { get; init; } = _ => null;

    public override Task<JobEntry> Upload(IAsyncStreamReader<JobUpload> requestStream, ServerCallContext context) =>
        QueueAsync(
            Caller.Of(context), "submit", "", intake => intake.ReceiveAsync(requestStream, context.CancellationToken),
            context.CancellationToken);

    public override Task<JobEntry> Retry(JobNumber request, ServerCallContext context) =>
        RetryAsync(request.Number, Caller.Of(context), context.CancellationToken);

    /// <summary>Queues a finished job again as a new one, for a gRPC call or the console.</summary>
    /// <exception cref="RpcException">The request is refused.</exception>
    public Task<JobEntry> RetryAsync(uint number, Caller caller, CancellationToken cancellation) =>
        QueueAsync(caller, "retry", $"repeats job {number}", async intake =>
        {
            var job = Finished(Find(number, caller) ?? throw NoJob(number));
            await FetchAsync(job, job.Inputs, cancellation);
            return intake.Repeat(job);
        }, cancellation);

    public override async Task<JobList> List(JobListRequest request, ServerCallContext context)
    {
        await RequireCoordinatorAsync(context.CancellationToken);
        var caller = Caller.Of(context);
        var listed = book.Shown.Where(job => JobAccess.MaySee(caller, job) && (request.Before == 0 || job.Number < request.Before));
        JobEntry[] jobs = [.. listed.Select(job => ToClient(WithPlaceInQueue(job)))];
        int room = WireLimits.MaxMessageBytes * 3 / 4;
        int fitting = Enumerable.Reverse(jobs).TakeWhile((job, i) => (room -= job.CalculateSize()) > 0 || i == 0).Count();
        return new JobList { Jobs = { jobs[^fitting..] }, HasOlder = fitting < jobs.Length };
    }

    public override async Task Projects(
        ProjectsRequest request, IServerStreamWriter<ProjectEntry> responseStream, ServerCallContext context)
    {
        var cancellation = context.CancellationToken;
        await RequireCoordinatorAsync(cancellation);
        var caller = Caller.Of(context);
        await responseStream.WriteAsync(new ProjectEntry { Caller = caller.Name }, cancellation);
        foreach (var job in Proposals.Named(book.Shown, request.Name))
        {
            try
            {
                await FetchAsync(job, job.Inputs, cancellation);
            }
            catch (RpcException) when (request.Name is "" || !JobAccess.IsReader(caller, job))
            {
                // One lost proposal must not hide the others. Asking for it by name gives the reason.
                continue;
            }

            bool isReader = JobAccess.IsReader(caller, job);
            if (Proposals.TermsOf(book, job) is { } terms && (isReader || terms.Scope.Analysts.Contains(caller.Name)))
            {
                await responseStream.WriteAsync(Proposals.EntryOf(job, terms, Presence, ExclusionOf), cancellation);
            }
        }
    }

    public override async Task<JobEntry> Show(JobNumber request, ServerCallContext context) =>
        ToClient(WithPlaceInQueue(await RequireAsync(request.Number, context)));

    public override Task<JobEntry> Stop(JobNumber request, ServerCallContext context) =>
        StopAsync(request.Number, Caller.Of(context), context.CancellationToken);

    /// <summary>Stops a job, for a gRPC call or the console.</summary>
    /// <exception cref="RpcException">The request is refused.</exception>
    public Task<JobEntry> StopAsync(uint number, Caller caller, CancellationToken cancellation) => ChangeAsync(async () =>
    {
        var job = Own(Find(number, caller) ?? throw NoJob(number), caller, "stop");
        if (!JobStore.IsOver(job))
        {
            job = await book.StopAsync(job.Number, clock.GetUtcNow(), new JobResults(book, desk).Conclude) ?? job;
            caller.Audit("stop", job);
        }

        return job;
    }, cancellation);

    public override Task<JobEntry> Resume(JobNumber request, ServerCallContext context) =>
        ResumeAsync(request.Number, Caller.Of(context), context.CancellationToken);

    /// <summary>Resumes a job, for a gRPC call or the console.</summary>
    /// <exception cref="RpcException">The request is refused.</exception>
    public Task<JobEntry> ResumeAsync(uint number, Caller caller, CancellationToken cancellation) =>
        ChangeAsync(async () =>
        {
            var ended = Own(Find(number, caller) ?? throw NoJob(number), caller, "resume");
            await Proposals.RequireAnalystAsync(book, ended, caller, clock.GetUtcNow(), cancellation);
            await (book.Cluster?.FetchAsync(ended, JobStore.SourcesOf(ended), cancellation) ?? Task.CompletedTask);
            if (ProjectReaders.ApplyTo(ended) && Proposals.ProjectOf(book, ended) is { } project)
            {
                // An owner who has removed one of the readers refuses the job.
                await book.ChangeAsync(number, stored => ProjectReaders.AddTo(stored, project, Presence));
            }

            var job = await book.ResumeAsync(number, clock.GetUtcNow()) ?? throw NoJob(number);
            caller.Audit("resume", job);
            return job;
        }, cancellation);

    public override Task<JobEntry> Delete(JobNumber request, ServerCallContext context) =>
        DeleteAsync(request.Number, Caller.Of(context), context.CancellationToken);

    /// <summary>Deletes a finished job, for a gRPC call or the console.</summary>
    /// <exception cref="RpcException">The request is refused.</exception>
    public Task<JobEntry> DeleteAsync(uint number, Caller caller, CancellationToken cancellation) => ChangeAsync(async () =>
    {
        var job = Finished(Own(book.FindDamaged(number) ?? Find(number, caller) ?? throw NoJob(number), caller, "delete"));
        if (await Proposals.TryHideAsync(book, job, clock.GetUtcNow(), cancellation) || await book.DeleteAsync(job.Number))
        {
            caller.Audit("delete", job);
        }

        return job;
    }, cancellation);

    public override async Task Follow(JobNumber request, IServerStreamWriter<JobEventLine> responseStream, ServerCallContext context)
    {
        await using var lines = new KeptStream<JobEventLine>(keepAlives, responseStream, _ => { }, context.CancellationToken);
        string told = "";
        for (long offset = 0; ; context.CancellationToken.ThrowIfCancellationRequested())
        {
            // Asked for before the last lines are read: nothing comes after the end.
            var change = book.Change;
            var job = await RequireAsync(request.Number, context);
            await FetchAsync(job, [.. job.Results.Where(file => file.Name == JobFolder.Events)], context.CancellationToken);
            if (book.IsDamaged(job, JobFolder.Events))
            {
                throw Refused(
                    StatusCode.NotFound, $"Job {job.Number}: {JobFolder.Events} is damaged on the server. Restore it from a backup.");
            }

            foreach (var (line, end) in JobEventLog.Read(book.EventsOf(job.Number), offset))
            {
                // A result too large for a message can still be downloaded.
                if (new JobEventLine { Json = line } is var message && message.CalculateSize() is > 0 and < WireLimits.MaxMessageBytes)
                {
                    await lines.WriteAsync(message, context.CancellationToken);
                }

                offset = end;
            }

            if (JobStore.IsOver(job))
            {
                return;
            }

            // Only a job that has its turn logs why it waits.
            bool isUnlogged = job.StartedUnixMs == 0 || job.Waiting.Length == 0;
            if (isUnlogged && WithPlaceInQueue(job).Waiting is { Length: > 0 } waiting && waiting != told)
            {
                told = waiting;
                await lines.WriteAsync(new JobEventLine { Json = new RunLine.Waiting(waiting).ToJson() }, context.CancellationToken);
            }

            await Task.WhenAny(change, Task.Delay(LookAgain, clock, context.CancellationToken));
        }
    }

    public override async Task Drive(
        IAsyncStreamReader<DriverFrame> requestStream, IServerStreamWriter<DriverReply> responseStream, ServerCallContext context)
    {
        await using var replies = new KeptStream<DriverReply>(keepAlives, responseStream, _ => { }, context.CancellationToken);
        using var stream = new DriverStream(requestStream, replies, clock, context.CancellationToken);
        var dialogue = new DriverDialogue(book, stream, Caller.Of(context), clock, context.CancellationToken)
        {
            FindJob = async number => ToClient(WithPlaceInQueue(await RequireAsync(number, context))),
            Fetch = (job, file) => FetchAsync(job, [file], context.CancellationToken),
        };
        await Services.Answer.ReadingAsync(context, dialogue.RunAsync);
    }

    public override async Task Download(JobDownloadRequest request, IServerStreamWriter<JobFilePart> responseStream, ServerCallContext context)
    {
        bool isForViewers = request.Names.Count > 0 && request.Names.All(ResultTables.Contains);
        if (!isForViewers && Caller.Of(context).Lacks(AccessRole.Analyst) is { } refusal)
        {
            throw Refused(StatusCode.PermissionDenied, refusal);
        }

        var (job, cancellation) = (Finished(await CatchUpAsync(request.Number, context)), context.CancellationToken);
        JobFileInfo[] files = [.. book.FilesOf(job).Where(file => request.Names.Count == 0 || request.Names.Contains(file.Name))];
        await FetchAsync(job, files, cancellation);
        Caller.Of(context).Audit("download", job, request.Names.Count == 0 ? "" : string.Join(", ", files.Select(file => file.Name)));
        foreach (var file in files)
        {
            await using var content = Open(job, file);
            await responseStream.WriteInTimeAsync(new JobFilePart { File = file }, cancellation);
            await JobFileStream.SendAsync(content, piece => responseStream.WriteInTimeAsync(new() { Piece = piece }, cancellation), cancellation);
        }
    }

    private static JobEntry Finished(JobEntry job) => JobStore.IsOver(job)
        ? job
        : throw Refused(StatusCode.InvalidArgument, $"Job {job.Number} is not finished. Wait with `demofl job logs {job.Number}`, or stop it.");

    private static JobEntry Own(JobEntry job, Caller caller, string verb) => JobAccess.MayChange(caller, job)
        ? job
        : throw Refused(StatusCode.PermissionDenied, $"Only its author or an administrator may {verb} job {job.Number}.");

    /// <summary>The exposed sites are stored for their nodes, and would give away the sites of a private job.</summary>
    private static JobEntry ToClient(JobEntry job)
    {
        var sent = job.Clone();
        sent.ExposedSites.Clear();
        return sent;
    }

    /// <summary>A job that the caller may not see is treated as one that does not exist.</summary>
    private JobEntry? Find(uint number, Caller caller) => book.Find(number) is { } job && JobAccess.MaySee(caller, job) ? job : null;

    private JobEntry WithPlaceInQueue(JobEntry job) => book.WithPlaceInQueue(job, clock.GetUtcNow());

    private FileStream Open(JobEntry job, JobFileInfo file)
    {
        try
        {
            return JobFolder.OpenRead(Path.Combine(book.FolderOf(job.Number), file.Name));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(StatusCode.NotFound, $"The server cannot read {file.Name} of job {job.Number}. Restore it from a backup.");
        }
    }

    private Task<JobEntry> QueueAsync(
        Caller caller, string verb, string detail, Func<JobIntake, Task<JobSubmission>> read, CancellationToken cancellation) =>
        ChangeAsync(async () =>
        {
            using var intake = new JobIntake(book, desk, readers, caller, clock) { Presence = Presence };
            var job = await intake.QueueAsync(await read(intake), cancellation);
            caller.Audit(verb, job, detail);
            return job;
        }, cancellation);

    private async Task<JobEntry> ChangeAsync(Func<Task<JobEntry>> change, CancellationToken cancellation)
    {
        await RequireCoordinatorAsync(cancellation);
        try
        {
            return ToClient(await change());
        }
        catch (JobRefusedException e)
        {
            throw Refused(StatusCode.InvalidArgument, e.Message);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw Refused(StatusCode.ResourceExhausted, $"The job cannot be stored: {e.Message}");
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw Refused(StatusCode.Unavailable, "The coordinator changed, and the change may or may not be stored. Check `demofl job list`.");
        }
    }

    /// <summary>Any server answers for a finished job, which only a resume changes. For others, only the coordinator does.</summary>
    private async Task<JobEntry> RequireAsync(uint number, ServerCallContext context)
    {
        if (Find(number, Caller.Of(context)) is { } job && JobStore.IsOver(job))
        {
            return job;
        }

        await RequireCoordinatorAsync(context.CancellationToken);
        return Find(number, Caller.Of(context)) ?? throw NoJob(number);
    }

    private RpcException NoJob(uint number) =>
        Refused(StatusCode.NotFound, book.FindDamaged(number)?.Reason ?? $"There is no job {number}. `demofl job list` shows them.");

    private async Task<JobEntry> CatchUpAsync(uint number, ServerCallContext context)
    {
        for (long began = clock.GetTimestamp(); ; await Task.Delay(LookAgain, clock, context.CancellationToken))
        {
            try
            {
                return await RequireAsync(number, context);
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.Unavailable && clock.GetElapsedTime(began) < CatchUp)
            {
                // This follower may be about to learn of the job's end.
            }
        }
    }

    private async Task FetchAsync(JobEntry job, IReadOnlyList<JobFileInfo> files, CancellationToken cancellation)
    {
        for (long began = clock.GetTimestamp(); book.Cluster is { } cluster && !await cluster.FetchAsync(job, files, cancellation);)
        {
            if (clock.GetElapsedTime(began) > CatchUp)
            {
                string names = string.Join(", ", files.Select(file => file.Name).Where(name => book.IsDamaged(job, name)));
                throw Refused(
                    StatusCode.Unavailable,
                    $"No reachable server has an intact copy of job {job.Number}'s {names}. Start the other servers.");
            }

            await Task.Delay(LookAgain, clock, cancellation);
        }
    }

    private Task RequireCoordinatorAsync(CancellationToken cancellation) =>
        book.Cluster?.RequireCoordinatorAsync(cancellation) ?? Task.CompletedTask;

    private static RpcException Refused(StatusCode code, string reason) => new(new Status(code, reason));
}
