using DemoFl.Protocol;

namespace DemoFl.Hosting.Nodes;

/// <summary>
/// Begins a job in the sink of a node that stays, so that each job has its own warnings. A job is announced to every party of the process,
/// and again whenever one reconnects or the job resumes. Thread-safe.
/// </summary>
internal sealed class JobBoundaries(DiagnosticSink? sink)
{
    private const int MaxRemembered = 64;

    private readonly Lock _gate = new();
    private readonly Queue<RunId> _runs = new();

    public void Announce(RunId run)
    {
        using var scope = _gate.EnterScope();
        if (_runs.Contains(run))
        {
            return;
        }

        // The first job does not repeat the warnings of the node's start.
        if (_runs.Count > 0)
        {
            sink?.BeginJob();
        }

        _runs.Enqueue(run);
        if (_runs.Count > MaxRemembered)
        {
            _runs.Dequeue();
        }
    }
}
