using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace DemoFl.Sdk;

/// <summary>A node or a server in a Generic Host. Invalid options fail the host's start.</summary>
internal abstract class RoleService : BackgroundService, IHealthCheck
{
    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gives the reason why the role is not ready, or null.</summary>
    protected Func<string?> Obstacle { get; set; } = () => "It has not started yet.";

    /// <summary>Whether the host stops if the role fails. It would then exit with code 0.</summary>
    public bool StopsHost { get; set; }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        await base.StartAsync(cancellationToken).ConfigureAwait(false);
        await Task.WhenAny(_started.Task, ExecuteTask!).Unwrap().ConfigureAwait(false);
    }

    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        string? obstacle = ExecuteTask is { IsCompleted: true } ? "It has stopped." : Obstacle();
        return Task.FromResult(obstacle is null ? HealthCheckResult.Healthy() : new(context.Registration.FailureStatus, obstacle));
    }

    protected void Started() => _started.TrySetResult();

    protected abstract Task RunAsync(CancellationToken stop);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await RunAsync(stoppingToken).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            // This is the orderly end.
        }
        catch (Exception) when (StopsHost && _started.Task.IsCompleted && Environment.ExitCode == ExitCode.Success)
        {
            // A failed start throws to the host's caller instead.
            Environment.ExitCode = ExitCode.Failed;
            throw;
        }
    }
}

/// <summary>A node that stays.</summary>
internal sealed class NodeService(string name, Party party, JoinOptions options, ILoggerFactory loggers) : RoleService
{
    protected override Task RunAsync(CancellationToken stop)
    {
        if (party.Name != name)
        {
            throw new FederationException($"The node {name} has a party named {party.Name}. Give both the same name.");
        }

        if (options.FailOnWarning)
        {
            throw new FederationException(
                "A hosted node has no result that could fail on a warning. Leave JoinOptions.FailOnWarning unset."
            );
        }

        var call = new LibraryCall(JoinOptions.Names, options.LoggerFactory ?? loggers)
        {
            IsService = true,
            IgnoredCodes = [.. options.IgnoreWarnings],
        };
        var node = new JoinedNode(call, party, options.Copy()) { Started = Started, Probe = probe => Obstacle = probe };
        return call.RunAsync(node.RunAsync, progress: null, stop);
    }
}
