using DemoFl.Node.Standby;

namespace DemoFl.Hosting.Nodes;

/// <summary>Pauses or resumes a node, or leaves one of its jobs, and has the node log say who did. Thread-safe.</summary>
/// <param name="state">The state folder.</param>
/// <param name="node">The node's name.</param>
/// <param name="person">The person who acts.</param>
internal sealed class OwnerActions(string state, string node, string person)
{
    public NodeControls Controls { get; } = new(state, node);

    public void Pause()
    {
        if (!Controls.IsPaused)
        {
            Controls.Pause();
            Log(node, $"The node {node}", "paused");
        }
    }

    public void Resume()
    {
        if (Controls.IsPaused)
        {
            Controls.Resume();
            Log(node, $"The node {node}", "resumed");
        }
    }

    public void Leave(RunningJob job)
    {
        Controls.Leave(job);
        Log(job.Run, job.Title, "left");
    }

    private void Log(string id, string title, string outcome) =>
        DecisionLog.Post(state, new OwnerDecision(node, id, title, outcome, person, Note: "", TimeProvider.System.GetUtcNow()));
}
