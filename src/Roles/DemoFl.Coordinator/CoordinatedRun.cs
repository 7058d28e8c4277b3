using DemoFl.Coordinator.Calls;
using DemoFl.Coordinator.Rounds;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Storage;
using DemoFl.Coordinator.Vectors;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Relay;
using Microsoft.Extensions.Logging;

namespace DemoFl.Coordinator;

/// <summary>
/// A run that this process coordinates, until the run ends or fails over. The host feeds it the nodes' sessions and vectors.
/// </summary>
internal sealed class CoordinatedRun : IDisposable
{
    private readonly RoundWork _work;
    private readonly CallFeed? _calls;

    /// <param name="job">The job, with the run id set in its rules.</param>
    /// <param name="self">The coordinator's identity, as shown to nodes.</param>
    /// <param name="durable">The run's durable storage.</param>
    /// <param name="progress">The progress to resume from.</param>
    /// <param name="vectorMemoryBytes">Memory limit for received vectors.</param>
    /// <param name="observers">Receive every event and round report.</param>
    /// <param name="watcher">Observes the coordinator's inputs.</param>
    /// <param name="loggers">For log lines.</param>
    /// <param name="clock">For deadlines.</param>
    public CoordinatedRun(
        Job job,
        (string Name, IdentityKey Key) self,
        IDurableRun durable,
        RunProgress progress,
        long vectorMemoryBytes,
        IRunObserver[] observers,
        ILoopWatcher watcher,
        ILoggerFactory loggers,
        TimeProvider clock
    )
    {
        // A call is not stored before its answer, so a round that was closing is repeated when the driver sends the call again.
        _calls = job.Submission.Calls is { } desk ? new CallFeed(desk, job.Description, Sessions) : null;
        var coordinator = new CoordinatorProgress(
            progress.LastTerm,
            progress.LastRound,
            progress.CommittedRounds,
            job.Definition.NextAfter(progress),
            _calls is null ? progress.Unfinished : null
        )
        {
            Parties = progress.Parties,
        };
        ulong entropy = BitConverter.ToUInt64(System.Security.Cryptography.RandomNumberGenerator.GetBytes(sizeof(ulong)));
        var oneAtATime = new OneAtATime(observers);
        Vectors = new VectorIntake(vectorMemoryBytes, Path.Combine(durable.Folder, RunFiles.Spill));
        _work = new RoundWork(job, durable, Vectors, Traffic, progress, oneAtATime, loggers.CreateLogger<RoundWork>())
        {
            Calls = _calls,
            NamesSample = job.Rules.Fraction < 1,
            Checks = job.Definition.CreateChecks(node => Sessions.Find(node)?.Credentials.Name ?? $"{node}"),
        };
        var rules = job.Rules with
        {
            SumsStaySecret = job.Definition.Declaration.SumsStaySecret,
            CodeTerms = JobAnnouncement.CodeTermsOf(job),
        };
        Loop = new CoordinatorLoop(
            new CoordinatorMachine(rules, coordinator, entropy),
            job,
            self,
            Sessions,
            Vectors,
            durable,
            _work,
            oneAtATime,
            watcher,
            clock,
            loggers.CreateLogger<CoordinatorLoop>()
        );
        _calls?.Begin(progress.Model!, Loop.PostAsync);
    }

    /// <summary>Sessions of the nodes that have joined.</summary>
    public SessionTable Sessions { get; } = new();

    public VectorIntake Vectors { get; }

    public TrafficMeter Traffic { get; } = new();

    public CoordinatorLoop Loop { get; }

    /// <summary>Runs until the run ends.</summary>
    /// <param name="host">Takes the loop's delegated decisions.</param>
    /// <param name="stop">Requests a graceful stop.</param>
    /// <param name="office">
    /// Cancelled on failover: the new coordinator continues the run, and sessions here close without a final message.
    /// </param>
    /// <exception cref="OutdatedRunException">The run folder is a stale copy.</exception>
    /// <exception cref="IOException">A durable write failed.</exception>
    /// <exception cref="OperationCanceledException">Another coordinator took over.</exception>
    internal async Task<(bool Succeeded, string Reason)> RunAsync(ILoopHost host, CancellationToken stop, CancellationToken office)
    {
        using var over = CancellationTokenSource.CreateLinkedTokenSource(office);
        var running = Loop.RunAsync(host, stop, over.Token);
        var ended = await Task.WhenAny(running, _work.Fatal, Loop.Outdated);
        if (running.IsCompletedSuccessfully)
        {
            return await running;
        }

        // Close the sessions so that nodes do not wait for a failed server.
        Sessions.End();

        // The loop must not outlive the run, which a service may open again.
        await over.CancelAsync();

        if (office.IsCancellationRequested)
        {
            // Background work may still be reading the vectors.
            await _work.FinishAsync();
        }

        await ended;
        if (ended == Loop.Outdated)
        {
            throw await Loop.Outdated;
        }

        var failure = await _work.Fatal;
        string cause = MemoryLimit.Caused(failure) ? $"at the server, {MemoryLimit.Exhausted}" : failure.Message;
        throw new IOException($"The run cannot continue: {cause}", failure);
    }

    /// <summary>Requests a graceful stop, giving the open round the specified time to finish.</summary>
    public void Stop(TimeSpan patience) => _ = Loop.PostAsync(new CoordinatorInput.StopRequested(patience)).AsTask();

    /// <summary>Gives the parties' names to a strategy and to the report.</summary>
    internal void NameParties(DemoFl.Rounds.IPartyNames names) => _work.Names = names;

    /// <summary>Stores with each commit of a query who took part in it.</summary>
    internal void RecordParticipation(Func<IEnumerable<NodeId>, Reports.Participation> describe) => _work.ParticipationOf = describe;

    /// <summary>Names a model's sites in its report.</summary>
    internal void RecordAttendance(Reports.ModelAttendance attendance) => _work.Attendance = attendance;

    /// <summary>Warns if a new run may not fit the disk.</summary>
    internal void CheckDisk(Checks.DiskCheck check) => _work.Disk = check;

    /// <inheritdoc cref="RoundWork.Fail"/>
    internal void Fail(IOException failure) => _work.Fail(failure);

    /// <inheritdoc/>
    public void Dispose()
    {
        _calls?.End();
        Vectors.Dispose();
    }
}
