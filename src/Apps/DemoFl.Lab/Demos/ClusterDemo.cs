using System.Diagnostics;
using System.Security.Cryptography;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging;

namespace DemoFl.Lab.Demos;

/// <summary>
/// Failover demo with local server and node processes. The coordinator and a leader are killed together in mid-round; another server takes
/// over, and all servers end with the same model.
/// </summary>
/// <param name="folder">Output folder.</param>
/// <param name="servers">Number of servers.</param>
/// <param name="job">The job; it must tolerate the loss of one node process.</param>
/// <param name="level">Log level of the child processes.</param>
internal sealed class ClusterDemo(string folder, int servers, JobValues job, LogLevel level) : IAsyncDisposable
{
    private const int RoundsBefore = 3;

    private readonly Scene _scene = new();
    private readonly ServerProxies _proxies = new(NamesOf(servers));
    private readonly LocalIdentities _identities = new(job, folder, NamesOf(servers));
    private readonly List<WatchedProcess> _servers = [];
    private readonly List<WatchedProcess> _nodes = [];
    private readonly HashSet<string> _listening = [];
    private readonly Dictionary<string, ulong> _training = [];
    private NodeNames _names = NodeNames.None;
    private string _coordinator = "";
    private string _leader = "";
    private ulong _open;
    private int _selected;
    private int _committed;
    private ulong _round;
    private double? _accuracy;
    private long? _struck;

    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        Prepare();
        _scene.Say(
            $"{servers} servers replicate one run, and {_nodes.Count} processes host its {job.Parties} nodes. Any {(servers == 3 ? "one" : "two")} of the servers may be lost."
        );
        _servers.ForEach(s => s.Start());
        await _scene.WhenAsync(() => _listening.Count == servers, cancellation);
        _nodes.ForEach(n => n.Start());

        // Strike once half of the selected parties are training: no leader can have released a mask sum yet.
        await _scene.WhenAsync(
            () => _committed >= RoundsBefore && _open > _round && 2 * _training.Values.Count(r => r == _open) >= _selected,
            cancellation
        );
        await StrikeAsync(cancellation);
        await _scene.WhenAsync(() => _servers.TrueForAll(s => s.Finished.Task.IsCompleted), cancellation);
        return Conclude();
    }

    public async ValueTask DisposeAsync()
    {
        await _scene.DisposeAsync();
        await _proxies.DisposeAsync();
    }

    private static string[] NamesOf(int servers) => [.. Enumerable.Range(1, servers).Select(i => $"server-{i}")];

    private void Prepare()
    {
        _names = _identities.Prepare();
        string list = Path.Combine(folder, "servers.yaml");
        File.WriteAllText(list, PeersFile.Format(_proxies.ListOf("demo", _identities)));
        foreach (string name in NamesOf(servers))
        {
            IEnumerable<string> arguments =
            [
                "server",
                Flags.Cluster,
                list,
                Flags.ClusterPort,
                "0",
                Flags.Port,
                "0",
                Flags.Folder,
                Path.Combine(folder, name),
                Flags.Key,
                _identities.KeyFileOf(name),
                Flags.Roster,
                _identities.RosterFile,
                Flags.Json,
                Flags.ExitWithInput,
                Flags.Log,
                $"{level}",
                .. job.Texts.SelectMany(t => new[] { Flags.Set, $"{t.Key}={t.Value}" }),
            ];
            _servers.Add(_scene.Add(name, arguments, OnServer));
        }

        foreach (int process in Enumerable.Range(0, job.Processes).Where(p => _identities.PartiesOf(p).Count > 0))
        {
            _nodes.Add(
                _scene.Add(LocalIdentities.ProcessName(process), _identities.NodeOf(process).Arguments(_proxies.ForNodes, level), OnNode)
            );
        }
    }

    /// <summary>Kills the coordinator and a leader's process together, and restarts both after the failover.</summary>
    private async Task StrikeAsync(CancellationToken cancellation)
    {
        var server = _servers.Single(s => s.Name == _coordinator);
        var leader = _nodes.Single(n => LocalIdentities.IsHosted(_leader, n.Name));
        ulong open = _open;
        _scene.Say($"In the middle of round {open}, {server.Name}, which coordinates, and the process of {_leader}, a leader, are killed.");
        long struck = Stopwatch.GetTimestamp();
        _struck = struck;
        await Task.WhenAll(Task.Run(server.KillAsync, cancellation), Task.Run(leader.KillAsync, cancellation));
        await _scene.WhenAsync(() => _coordinator != server.Name, cancellation);
        ulong before = _round;
        await _scene.WhenAsync(() => _round > before, cancellation);
        ulong next = _round;
        _struck = null;
        _scene.Say($"Round {next} is committed, {Scene.Seconds(struck)} after the kill. {server.Name} and {leader.Name} are restarted.");
        long started = Stopwatch.GetTimestamp();
        server.Start();
        leader.Start();
        await _scene.WhenAsync(() => server.Round >= next || server.Finished.Task.IsCompleted, cancellation);
        _scene.Say($"{server.Name} has caught up, {Scene.Seconds(started)} after its start.");
    }

    private int Conclude()
    {
        CommandContext.Current.Output.WriteLine();
        string[] models = [.. _servers.Select(s => s.Finished.Task.Result.Checkpoint!)];
        string[] hashes = [.. models.Select(m => Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(m))))];
        for (int i = 0; i < servers; i++)
        {
            CommandContext.Current.Output.WriteLine(
                $"  {_servers[i].Name}  {Path.GetFileNameWithoutExtension(models[i])}  sha256 {hashes[i][..16]}"
            );
        }

        bool same = hashes.Distinct().Count() == 1;
        string accuracy = _accuracy is { } share ? $" Its accuracy is {NumberText.Percent(share)}." : "";
        CommandContext.Current.Output.WriteLine(
            $"""

              {(
                same ? "All have the same model, bit by bit." : "They do not have the same model."
            )}{accuracy} {_scene.Elapsed.TotalSeconds:0} s in all.

            Try next:
              {ProgramName.Current} model info {Path.GetRelativePath(CommandContext.Current.Folder, models[0])}
              {ProgramName.Current} demo --servers {(servers == 3 ? 5 : 3)}
              {ProgramName.Current} keys peers --help
            """
        );
        return same && _servers.TrueForAll(s => s.Finished.Task.Result.Succeeded) ? ExitCode.Success : ExitCode.Failed;
    }

    private void OnServer(WatchedProcess server, EventLine line)
    {
        switch (line)
        {
            case RunLine.Listening m:
                _listening.Add(server.Name);
                _proxies.LeadTo(server.Name, new Uri(m.Cluster!), new Uri(m.Address));
                break;
            case RunLine.Follows
                when server.Coordinator != _coordinator && _servers.Count(s => s.Coordinator == server.Coordinator) > servers / 2:
                _coordinator = server.Coordinator;
                _scene.Say(
                    _struck is { } struck
                        ? $"{_coordinator} took over, {Scene.Seconds(struck)} after the kill."
                        : $"{_coordinator} coordinates."
                );
                break;
            case RunLine.LeadersSeated m:
                string leader = m.Leaders[0];
                _leader = _names.Of(leader) ?? leader;
                break;
            case RunLine.RoundStarted m:
                _open = m.Round;
                _selected = m.Parties;
                break;
            case RunLine.RoundCommitted m:
                _accuracy = m.Row.Accuracy;
                break;
            case RunLine.RoundAgreed m when server.Round > _round:
                _round = server.Round;
                _committed++;
                _scene.Say($"  round {_round, 2}  {m.Parties} parties");
                break;
        }
    }

    private void OnNode(WatchedProcess process, EventLine line)
    {
        if (line is NodeLine.RoundJoined joined)
        {
            _training[joined.Node] = joined.Round;
        }
    }
}
