using DemoFl.Coordinator;
using DemoFl.Coordinator.Reports;
using DemoFl.Coordinator.Sessions;
using DemoFl.Protocol;
using DemoFl.Relay.Cluster;
using DemoFl.Wire;

namespace DemoFl.Relay.Pages;

/// <summary>A run from outside: what its pages show, and the few things that its operators can have it do. Thread-safe.</summary>
internal sealed class RunWindow(Job job, RunFeed feed, CoordinatedRun run, RemovedNodes removed, ReplicatedFacts? facts, TimeProvider clock)
{
    private readonly ThrottledRefresh _coordinator = new(() => run.Loop.Look(feed.Look), clock);

    /// <summary>An operator has ended the run.</summary>
    public bool IsEnded { get; private set; }

    /// <inheritdoc cref="RunFeed.Drawing"/>
    public string? Drawing => feed.Drawing;

    /// <inheritdoc cref="RunFeed.Plot"/>
    public Learning.Plot? Plot => feed.Plot;

    /// <summary>Names what there is to see now.</summary>
    public string LatestCursor()
    {
        _coordinator.Glance();
        return feed.Cursor;
    }

    /// <summary>What there is to see behind a cursor, or everything.</summary>
    /// <param name="cursor">From an untrusted source.</param>
    /// <param name="operable">Whether operators have a token.</param>
    public ConsoleFrame Since(string? cursor, bool operable)
    {
        if (cursor is null || feed.IsOver)
        {
            // Nobody may ask again.
            _coordinator.Now();
        }
        else
        {
            _coordinator.Glance();
        }

        return feed.Since(cursor, view => Run(view, operable), Load());
    }

    /// <summary>Opens no other round once the present one is over, or lets the run go on.</summary>
    public async ValueTask HoldAsync(bool hold)
    {
        await (facts?.HoldAsync(hold) ?? Task.CompletedTask);
        await run.Loop.PostAsync(new CoordinatorInput.HoldRequested(hold));
    }

    /// <summary>Ends the run as the server's own stop does: the open round changes nothing, and the run can be resumed.</summary>
    public ValueTask EndAsync()
    {
        IsEnded = true;
        return run.Loop.PostAsync(new CoordinatorInput.StopRequested());
    }

    /// <summary>Disconnects a node and does not let it in again. False when there is none of this id.</summary>
    /// <param name="id">64 hex digits, from an untrusted source.</param>
    public async ValueTask<bool> RemoveAsync(string id)
    {
        if (run.Sessions.All.FirstOrDefault(s => s.Node.Value.ToString() == id) is not { } session)
        {
            return false;
        }

        await (facts?.RemoveAsync(session.Node) ?? Task.CompletedTask);
        removed.Add(session.Node, session.Credentials.Name);
        feed.SendAway(session, RejectionCause.Removed, "an operator has removed it");
        session.Close();
        return true;
    }

    private RunFacts Run(FederationView view, bool operable)
    {
        var (status, rules) = (run.Loop.Status, job.Rules);
        return new RunFacts(
            rules.Run.ToString(), rules.Training.Model, rules.Layout.ToString(), status.Phase, status.Term, (int)status.RoundsCommitted, (int)status.RoundsWanted,
            rules.EffectiveLeaders, rules.KMin, view.Waiting, view.Holding, operable, view.Outcome)
        {
            Job = job.Submission.Number > 0 ? job.Submission.Number : null,
            Task = job.Definition.Task.IsBuiltIn ? job.Definition.Task.Name : null,
            Progress = StatusFigures.FromWire(status.Progress),
            Reveals = job.Definition.Declaration.Sentence(rules.Layout),
        };
    }

    private LoadFacts Load()
    {
        var (bytes, deepest, memory) = (run.Traffic.Reading, run.Sessions.DeepestMailbox, run.Vectors.Memory);
        return new LoadFacts(bytes,
        [
            new QueueFacts("coordinator", run.Loop.Waiting, CoordinatorLoop.MailCapacity),
            new QueueFacts("control", run.Sessions.All.Select(s => s.Outbox.Count).DefaultIfEmpty().Max(), Session.MaxQueuedFrames),
            new QueueFacts("messages", deepest.Short, Mailbox.MaxShort),
            new QueueFacts("bulk", deepest.Bulk, Mailbox.MaxBulk),
            new QueueFacts("vectors", memory.Taken, memory.Total),
        ]);
    }
}
