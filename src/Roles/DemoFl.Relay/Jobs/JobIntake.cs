using DemoFl.Consent;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay.Access;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Jobs;

/// <summary>One submission: collects its inputs in a scratch folder, validates the job against them, and queues both.</summary>
internal sealed class JobIntake(JobStore store, IJobDesk desk, ReaderPolicy readers, Caller caller, TimeProvider clock) : IDisposable
{
    private const int MaxNameLength = 100;

    private readonly ScratchFolder _scratch = store.NewScratch();
    private ParsedJob? _parsed;
    private bool _isRepeat;
    private IEnumerable<string> _givenKeys = [];

    /// <summary>The nodes, which report the rounds that their projects have left.</summary>
    public required Presence.NodePresence Presence { get; init; }

    /// <summary>Reads a submission and its files, and completes its settings.</summary>
    /// <exception cref="JobRefusedException">The upload is malformed.</exception>
    public async Task<JobSubmission> ReceiveAsync(IAsyncStreamReader<JobUpload> parts, CancellationToken cancellation)
    {
        var sent = (await NextAsync())?.Submission ?? throw new JobRefusedException("An upload must begin with the job's settings.");
        _parsed = desk.ReadUpload(sent.Settings);
        _givenKeys = sent.Settings.Keys;
        var job = new JobSubmission
        {
            Name = sent.Name,
            Request = sent.Request,
            Settings = { _parsed.Settings.ToDictionary() },
        };
        var expected = JobInput.NamedBy(job.Settings).Select(n => n.Input.Name).ToHashSet();
        foreach (var input in sent.Inputs)
        {
            if (!expected.Remove(input.Name) || input.Size > Blob.MaxLength)
            {
                throw new JobRefusedException("A job's files are its schema and its start model, each smaller than 8 GiB.");
            }

            if (input.Name == JobInput.Code.Name && input.Size > DemoFl.Storage.CodeArchive.MaxBytes)
            {
                throw new JobRefusedException("A job's code has at most 1 MiB. Leave data and results out of its folder.");
            }

            if (!await JobFileStream.ReceiveAsync(input, Path.Combine(_scratch.Path, input.Name), async () => (await NextAsync())?.Piece))
            {
                throw new JobRefusedException($"The upload of {input.Name} is incomplete, or the file changed meanwhile. Submit it again.");
            }
        }

        return job;

        async Task<JobUpload?> NextAsync() => await parts.MoveNextInTimeAsync(cancellation) ? parts.Current : null;
    }

    /// <summary>The submission that repeats a finished job, with its stored inputs.</summary>
    public JobSubmission Repeat(JobEntry job)
    {
        string folder = store.FolderOf(job.Number);
        foreach (var (input, _) in JobInput.NamedBy(job.Settings))
        {
            if (job.Inputs.FirstOrDefault(file => file.Name == input.Name) is not { } stored || !JobFolder.Holds(folder, stored))
            {
                throw new JobRefusedException($"The server has no copy of job {job.Number}'s {input.Key} file. Submit the job again.");
            }

            input.Keep(Path.Combine(folder, input.Name), _scratch.Path);
        }

        _givenKeys = job.GivenKeys;
        _isRepeat = true;
        var repeat = new JobSubmission { Name = job.Name, Settings = { job.Settings } };
        if (JobReaders.IsRestricted(job.Settings) && job.Author != caller.Name)
        {
            // The first author stays a reader.
            string[] named = JobReaders.Of(job.Settings, job.Author);
            repeat.Settings[JobKeyNames.Readers] = string.Join(',', named.Prepend(caller.Name).Distinct());
        }

        return repeat;
    }

    /// <exception cref="JobRefusedException">The job cannot run here or on another server.</exception>
    public async Task<JobEntry> QueueAsync(JobSubmission request, CancellationToken cancellation)
    {
        if (request.Name.Length is 0 or > MaxNameLength || request.Name.Any(char.IsControl) || request.Request.Length > MaxNameLength)
        {
            throw new JobRefusedException($"A job's name has 1 to {MaxNameLength} characters, all of them printable.");
        }

        _parsed ??= desk.Read(request.Settings);
        TakeServerFiles(_parsed);
        var job = _parsed.Make(_scratch.Path);
        if (job.Description.Objection is { } flaw)
        {
            throw new JobRefusedException(flaw);
        }

        // A client repeats a submission whose answer was lost. Its job may have spent rounds since.
        var ownJobs = store.All.Where(stored => stored.Author == caller.Name);
        bool isQueued = request.Request.Length > 0 && ownJobs.Any(stored => stored.Request == request.Request);
        if (!isQueued && ProjectRounds.ObjectionTo(job, Presence) is { } shortage)
        {
            throw new JobRefusedException(shortage);
        }

        var entry = new JobEntry
        {
            Name = request.Name,
            Request = request.Request,
            Settings = { request.Settings },
            GivenKeys = { _givenKeys },
            Inputs = { JobFolder.InputsIn(_scratch.Path).Select(name => JobFolder.Describe(_scratch.Path, name)) },
            Author = caller.Name,
            Purpose = job.Description.Purpose,
            RunsBetweenRounds = job.Definition.Task.RunsBetweenRounds,
            IsDriven = job.Definition.Task.IsDriven,
            Parties = (uint)job.Rules.MinimumNodes,
        };
        if (job.Definition.Task is { HasModel: false, RunsBetweenRounds: false })
        {
            entry.MarkLongQuery();
        }

        await Proposals.RequireAnalystAsync(store, entry, caller, clock.GetUtcNow(), cancellation);
        readers.Apply(entry);
        if (!_isRepeat)
        {
            readers.RequireUsers(entry);
        }

        if (ProjectReaders.ApplyTo(entry) && ProjectTerms.Find(job.Description.Project) is { } project)
        {
            if (!_isRepeat && ProjectReaders.ObjectionTo(entry, project) is { } outsiders)
            {
                throw new JobRefusedException(outsiders);
            }

            entry = ProjectReaders.AddTo(entry, project, Presence);
        }

        var checkedJob = new JobSubmission
        {
            Name = entry.Name,
            Settings = { entry.Settings },
            Inputs = { entry.Inputs },
        };
        return store.Cluster is { } cluster && await cluster.ObjectionAsync(checkedJob, cancellation) is { } objection
            ? throw new JobRefusedException(objection)
            : await store.AddAsync(entry, _scratch.Path, clock.GetUtcNow());
    }

    public void Dispose() => _scratch.Dispose();

    /// <summary>Copies the inputs that were not uploaded. Checks the role first, so that no error reveals the server's files.</summary>
    private void TakeServerFiles(ParsedJob job)
    {
        foreach (var (key, _) in job.ServerResources())
        {
            RequireAdministrator($"{key} refers to the server's machine, which needs the administrator role. Leave {key} out.");
        }

        foreach (var (input, path) in JobInput.NamedBy(job.Settings).Where(n => n.Input.CopyIn(_scratch.Path) is null))
        {
            if (input == JobInput.Code)
            {
                throw new JobRefusedException($"code: {path} was not uploaded. Submit the job with `demofl job submit`.");
            }

            RequireAdministrator($"{input.Key}: {path} was not uploaded. Name a file on your machine.");
            input.Keep(desk.PathOf(path), _scratch.Path);
        }
    }

    private void RequireAdministrator(string refusal)
    {
        if (!caller.IsAdministrator)
        {
            throw new RpcException(new Status(StatusCode.PermissionDenied, refusal));
        }
    }
}
