using DemoFl.Relay.Jobs;

namespace DemoFl.Cli.Tests.Nodes;

/// <summary>
/// Ends the start of a test's federation. Before that, a node would exit if its table were rewritten, and its start would count against a
/// job's deadlines.
/// </summary>
internal static class OnlineNodes
{
    /// <summary>Waits until the server sees all of these running nodes, or throws the exception of one that fails.</summary>
    public static async Task AwaitAsync(JobServer server, IReadOnlyCollection<Task> nodes)
    {
        var presence = server.Current.Presence;
        for (var change = presence.Change; presence.Online.Count < nodes.Count; change = presence.Change)
        {
            var first = await Task.WhenAny([change, .. nodes]).WaitAsync(Timeouts.Hang);
            await first;
            Assert.True(first == change, "A node has ended before it was online.");
        }
    }
}
