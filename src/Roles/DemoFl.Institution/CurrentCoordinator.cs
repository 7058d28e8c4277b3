using DemoFl.Protocol;

namespace DemoFl.Institution;

/// <summary>Who coordinates, as far as this institution knows, for its node to go there. Thread-safe.</summary>
internal sealed class CurrentCoordinator : IDisposable
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _known = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private CancellationTokenSource _replaced = new();
    private NodeId? _coordinator;

    public void Set(NodeId coordinator)
    {
        CancellationTokenSource replaced;
        lock (_gate)
        {
            (replaced, _replaced, _coordinator) = (_replaced, new CancellationTokenSource(), coordinator);
            _known.TrySetResult();
        }

        replaced.Cancel();
        replaced.Dispose();
    }

    /// <summary>The coordinator, and a token that is cancelled when there is another. Waits for the first.</summary>
    public async Task<(NodeId Coordinator, CancellationToken Replaced)> FindAsync(CancellationToken cancellation)
    {
        await _known.Task.WaitAsync(cancellation);
        lock (_gate)
        {
            return (_coordinator!.Value, _replaced.Token);
        }
    }

    public void Dispose() => _replaced.Dispose();
}
