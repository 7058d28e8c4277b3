using DemoFl.Node.Sealing;

namespace DemoFl.Hosting.Nodes;

/// <summary>Loads and compiles the code of a node's first messages and key agreement, while a local run's server starts.</summary>
internal static class NodeWarmUp
{
    private static int _calls;

    /// <summary>Only the first call in a process does the work.</summary>
    public static void Run()
    {
        if (Interlocked.Increment(ref _calls) > 1)
        {
            return;
        }

        _ = V1.Coordinator.Descriptor;
        _ = V1.Relay.Descriptor;
        _ = new NodeLine.RoundJoined("", 0).ToJson();
        EphemeralKey.WarmUp();
    }
}
