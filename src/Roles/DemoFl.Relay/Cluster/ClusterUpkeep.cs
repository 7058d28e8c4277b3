using DemoFl.Mesh.Consensus;
using DemoFl.Mesh.Links;
using DemoFl.Relay.Hosting;
using DemoFl.V1;
using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>A server's periodic work on the membership and the admin tokens.</summary>
internal sealed partial class ClusterUpkeep(
    ClusterSettings settings,
    MembershipSteering steering,
    SharedAdminTokens adminTokens,
    ConsensusLoop loop,
    PeerNetwork others,
    ClusterFollower follower,
    ClusterFiles files,
    Listener listener,
    TimeProvider clock,
    ILogger logger
)
{
    private readonly AdviceLog _advice = new(clock, text => Say(logger, text), logger.ReportAgain);
    private Task _sharing = Task.CompletedTask;

    /// <summary>The state of a membership change, or a warning about the list; from any thread.</summary>
    public string? Advice => _advice.Text;

    public ClusterWarnings Warnings { get; } = new(settings, others, follower);

    /// <summary>Runs until this server is removed from the cluster.</summary>
    /// <exception cref="OperationCanceledException">The server stops.</exception>
    public async Task RunAsync(CancellationToken stop)
    {
        while (!steering.IsRemoved)
        {
            follower.RequireSharedJobs(loop.Standing);
            var target = Update();
            var self = settings.Self!.Id;
            await steering.UpdateFoundersAsync();
            if (loop.Standing.Coordinator == self && follower.HasBegun)
            {
                // The loop checks this server's own files.
                var haveFiles = others.Reached.Where(peer => others.ViewOf(peer) is { HasFiles: true }).Append(self);
                await loop.SteerAsync(new ConsensusInput.Steer(target, new(haveFiles)));
                Share();
            }

            // Also lets a removed coordinator's last words leave.
            await Task.Delay(2 * settings.Heartbeat, clock, stop);
        }
    }

    /// <summary>Applies the membership and the tokens in the log. Returns the target that a coordinator should propose, or null.</summary>
    public MembershipTarget? Update()
    {
        var target = steering.Update();
        listener.Tokens.ShareAdminTokens(adminTokens.Accepted);
        others.View = new ServerView(steering.View())
        {
            HasFiles = files.HasAll(),
            AdminToken = adminTokens.Own,
            CertificateEndsUnixS = uint.CreateSaturating(listener.Readiness.CertificateEnds?.Invoke().ToUnixTimeSeconds() ?? 0),
            KeptJobs = (uint)(settings.Server.KeptJobs ?? int.MaxValue),
            PrivateJobs = settings.Server.HasPrivateJobs,
        };
        _advice.Update(steering.Problem, steering.Progress);
        foreach (var warning in Warnings.Update())
        {
            logger.ReportAgain(warning);
        }

        return target;
    }

    [LoggerMessage(209, LogLevel.Information, "{Advice}")]
    private static partial void Say(ILogger logger, string advice);

    private void Share()
    {
        if (_sharing.IsCompleted && adminTokens.Change() is { } note)
        {
            _sharing = loop.AgreeAsync(new Agreement.Noted(note.ToByteArray())).ContinueWith(t => t.Exception, TaskScheduler.Default);
        }
    }
}
