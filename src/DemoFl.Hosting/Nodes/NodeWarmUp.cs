using DemoFl.Channels;

namespace DemoFl.Hosting.Nodes;

/// <summary>Loads and compiles the code of a node's first messages and key agreement, while a local run's server starts.</summary>
internal static class NodeWarmUp
{
    private static int _calls;

    /// <summary>Only the first call in a process does the work. Its keys are discarded.</summary>
    public static void Run()
    {
        if (Interlocked.Increment(ref _calls) > 1)
        {
            return;
        }

        _ = V1.Coordinator.Descriptor;
        _ = V1.Relay.Descriptor;
        _ = new NodeLine.RoundJoined("", 0).ToJson();
        using var agreement = AgreementKey.Create();
        using var key = DecapsulationKey.Create();
        var (ciphertext, secret) = EncapsulatedSecret.Encapsulate(key.EncapsulationKey.Span);
        secret.Dispose();
        key.Decapsulate(ciphertext).Dispose();
    }
}
