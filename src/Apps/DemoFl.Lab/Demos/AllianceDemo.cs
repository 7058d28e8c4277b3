using System.Diagnostics;
using System.Globalization;
using DemoFl.Coordinator.Events;
using DemoFl.Identity;
using Microsoft.Extensions.Logging;

namespace DemoFl.Lab.Demos;

/// <summary>
/// Five institutions without a server, as processes on this machine: one is cut off from the others for some rounds and catches up, and the one that coordinates is
/// killed in the middle of a round and started again. All end with the same model.
/// </summary>
/// <param name="folder">Where everything goes.</param>
/// <param name="settings">Job values, key=value; the last one wins.</param>
/// <param name="level">Of the processes' logs.</param>
internal sealed class AllianceDemo(string folder, IReadOnlyList<string> settings, LogLevel level) : IAsyncDisposable
{
    private const string Lonely = "clinic-e";
    private const ulong RoundsApart = 3;
    private static readonly string[] Names = ["clinic-a", "clinic-b", "clinic-c", "clinic-d", Lonely];

    private readonly Dictionary<string, IdentityKey> _keys = [];
    private readonly LocalWays _ways = new(Names, Lonely);
    private readonly List<WatchedProcess> _all = [];
    private readonly Scene _scene = new();
    private string _coordinator = "";
    private ulong _round;
    private bool _isOpen;

    public async Task<int> RunAsync(CancellationToken cancellation)
    {
        Prepare();
        _scene.Say(
            $"{Names.Length} institutions, each a process with data of its own, and no server. They elect a coordinator and leaders, and commit rounds by consensus."
        );
        _all.ForEach(i => i.Start());
        await _scene.WhenAsync(() => _round >= 2, cancellation);
        await PartAsync(cancellation);
        await KillAsync(cancellation);
        await _scene.WhenAsync(() => _all.TrueForAll(i => i.Finished.Task.IsCompleted), cancellation);
        return Conclude();
    }

    public async ValueTask DisposeAsync()
    {
        await _scene.DisposeAsync();
        await _ways.DisposeAsync();
        foreach (var key in _keys.Values)
        {
            key.Dispose();
        }
    }

    private void Prepare()
    {
        string keys = Path.Combine(folder, "keys");
        Directory.CreateDirectory(keys);
        foreach (string name in Names)
        {
            _keys.Add(name, IdentityKey.LoadOrCreate(Path.Combine(keys, $"{name}.key")));
        }

        for (int i = 0; i < Names.Length; i++)
        {
            string peers = Path.Combine(folder, $"{Names[i]}.peers.yaml");
            File.WriteAllText(peers, PeersFile.Format(_ways.ListFor(Names[i], "demo", _keys)));
            IEnumerable<string> arguments =
            [
                "institution",
                Flags.Peers,
                peers,
                Flags.Name,
                Names[i],
                Flags.Keys,
                keys,
                Flags.Listen,
                "127.0.0.1",
                Flags.Port,
                "0",
                Flags.Folder,
                Path.Combine(folder, Names[i]),
                Flags.Data,
                "generated",
                Flags.Parts,
                $"{Names.Length}",
                Flags.Index,
                $"{i}",
                Flags.NoLog,
                Flags.Json,
                Flags.ExitWithInput,
                Flags.Log,
                $"{level}",
                .. settings.SelectMany(s => new[] { Flags.Set, s }),
            ];
            _all.Add(_scene.Add(Names[i], arguments, OnEvent));
        }
    }

    /// <summary>Cuts one off until the others have gone on without it.</summary>
    private async Task PartAsync(CancellationToken cancellation)
    {
        var lonely = _all[^1];
        _ways.CutOff();
        _scene.Say($"{Lonely} is partitioned from all others.");
        ulong parted = _round;
        await _scene.WhenAsync(() => _round >= parted + RoundsApart, cancellation);
        _scene.Say($"{Lonely} still has round {lonely.Round}, the others are at round {_round}. The partition is healed.");
        _ways.Heal();
        long healed = Stopwatch.GetTimestamp();
        ulong missed = _round;
        await _scene.WhenAsync(() => lonely.Round >= missed, cancellation);
        _scene.Say($"{Lonely} has caught up, {Scene.Seconds(healed)} later.");
    }

    /// <summary>Kills the process that coordinates while a round is open, and starts it again.</summary>
    private async Task KillAsync(CancellationToken cancellation)
    {
        await _scene.WhenAsync(() => _isOpen, cancellation);
        string killed = _coordinator;
        var victim = _all.Single(i => i.Name == killed);
        _scene.Say($"The process of {killed}, which coordinates, is killed in the middle of a round.");
        long struck = Stopwatch.GetTimestamp();
        await victim.KillAsync();
        await _scene.WhenAsync(() => _coordinator != killed, cancellation);
        _scene.Say($"{_coordinator} took over, {Scene.Seconds(struck)} later.");
        ulong before = _round;
        await _scene.WhenAsync(() => _round > before, cancellation);
        _scene.Say($"Round {_round} is committed, {Scene.Seconds(struck)} after the kill. {killed} is restarted.");
        victim.Start();
    }

    private int Conclude()
    {
        CommandContext.Current.Output.WriteLine();
        foreach (var institution in _all)
        {
            CommandContext.Current.Output.WriteLine($"  {institution.Name}  round {institution.Round}  model {institution.Model[..16]}");
        }

        bool same = _all.Select(i => i.Model).Distinct().Count() == 1;
        string model = _all[0].Finished.Task.Result.Checkpoint!;
        CommandContext.Current.Output.WriteLine(
            $"""

              {(
                same ? "All have the same model, bit by bit." : "They do not have the same model."
            )} {_scene.Elapsed.TotalSeconds:0} s in all.

            Try next:
              {ProgramName.Current} model info {Path.GetRelativePath(CommandContext.Current.Folder, model)}
              {ProgramName.Current} institution --help
            """
        );
        return same && _all.TrueForAll(i => i.Finished.Task.Result.Succeeded) ? ExitCode.Success : ExitCode.Failed;
    }

    private void OnEvent(WatchedProcess institution, EventLine line)
    {
        switch (line)
        {
            case RunLine.Listening m:
                _ways.LeadTo(institution.Name, new Uri(m.Address).Port);
                break;
            case RunLine.Follows
                when institution.Coordinator != _coordinator
                    && _all.Count(i => i.Coordinator == institution.Coordinator) > Names.Length / 2:
                _coordinator = institution.Coordinator;
                _scene.Say($"{_coordinator} coordinates.");
                break;
            case RunLine.RoundStarted when institution.Name == _coordinator:
                _isOpen = true;
                break;
            case RunLine.RoundAgreed m when institution.Round > _round:
                (_round, _isOpen) = (institution.Round, false);
                _scene.Say(
                    string.Create(
                        CultureInfo.InvariantCulture,
                        $"  round {_round, 2}  {m.Parties} parties  accuracy {m.Accuracy:0.00 %}"
                    )
                );
                break;
        }
    }
}
