using DemoFl.Coordinator.Events;

namespace DemoFl.Hosting;

/// <summary>A started server of any kind, as <see cref="HostLoop"/> drives it.</summary>
/// <param name="Server">Disposed when it has ended.</param>
/// <param name="Address">The address for nodes.</param>
/// <param name="Pages">The console's address, or null.</param>
internal sealed record HostedServer(IAsyncDisposable Server, Uri Address, Uri? Pages)
{
    /// <summary>The event that announces the server.</summary>
    public required RunLine Listening { get; init; }

    /// <summary>The same for people, given the addresses as text.</summary>
    public required Func<string, string> Greeting { get; init; }

    /// <summary>A single service's readiness, as <c>/readyz</c> reports it; null for other servers.</summary>
    public Func<bool>? IsReady { get; init; }

    /// <summary>Runs until the work is done or the signal stops it. A service ends with null.</summary>
    public required Func<StopSignal, Task<RunEnd?>> RunAsync { get; init; }
}
