using DemoFl.Node.Standby;

namespace DemoFl.Sites;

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
            Make(node, $"The node {node}", "paused", Controls.Pause);
        }
    }

    public void Resume()
    {
        if (Controls.IsPaused)
        {
            Make(node, $"The node {node}", "resumed", Controls.Resume);
        }
    }

    public void Leave(RunningJob job) => Make(job.Run, job.Title, "left", () => Controls.Leave(job));

    private void Make(string id, string title, string outcome, Action apply)
    {
        var decision = new OwnerDecision(node, id, title, outcome, person, Note: "", TimeProvider.System.GetUtcNow());
        DecisionLog.Make(state, decision, Apply);

        bool Apply()
        {
            apply();
            return true;
        }
    }
}
