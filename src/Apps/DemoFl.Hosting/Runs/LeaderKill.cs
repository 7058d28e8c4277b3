using DemoFl.Coordinator.Events;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Runs;

/// <summary>
/// Kills the process of one leader in the middle of the round behind so many committed ones, and counts who trains in that round. Thread-safe.
/// </summary>
internal sealed class LeaderKill(int afterRounds)
{
    private readonly Lock _gate = new();
    private readonly TaskCompletionSource _underWay = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Dictionary<(string Node, ulong Round), int> _trainings = [];
    private string? _leader;
    private int _committed;
    private int _parties;

    /// <summary>The round that was struck; null before.</summary>
    public ulong? Round { get; private set; }

    /// <summary>The node whose process was killed.</summary>
    public string Node { get; private set; } = "";

    /// <summary>Nodes that trained in that round.</summary>
    public int Trained => CountsOfTheRound().Length;

    /// <summary>Nodes that trained in it more than once.</summary>
    public int TrainedAgain => CountsOfTheRound().Count(n => n > 1);

    /// <param name="line">The event.</param>
    /// <param name="processOf">The process that hosts a node, by its id: its name, and how it is killed.</param>
    public void OnServer(RunLine line, Func<string, (string Name, Action Kill)?> processOf)
    {
        lock (_gate)
        {
            switch (line)
            {
                case RunLine.LeadersSeated m:
                    _leader = m.Leaders[0];
                    break;
                case RunLine.StageReached { Stage: nameof(RoundStage.Committing) }:
                    // A round is judged and reported while the next one is under way already.
                    _committed++;
                    break;
                case RunLine.Calibrated or RunLine.Evaluated or RunLine.Aborted { Overflow: true }:
                    // These reach that stage, too, and train no model.
                    _committed--;
                    break;
                case RunLine.RoundStarted m
                    when Round is null && _committed == afterRounds && _leader is not null && processOf(_leader) is { } process:
                    (Round, Node, _parties) = (m.Round, process.Name, m.Parties);
                    SignalWhenUnderWay();
                    _ = KillAsync(process.Kill);
                    break;
            }
        }
    }

    public void OnNode(NodeLine? line)
    {
        if (line is not NodeLine.RoundJoined joined)
        {
            return;
        }

        lock (_gate)
        {
            var key = (joined.Node, joined.Round);
            _trainings[key] = _trainings.GetValueOrDefault(key) + 1;
            SignalWhenUnderWay();
        }
    }

    private void SignalWhenUnderWay()
    {
        if (Round is not null && 2 * _trainings.Count(t => t.Key.Round == Round) >= _parties)
        {
            _underWay.TrySetResult();
        }
    }

    /// <summary>As soon as half of the parties train: the news of it takes its time, too, and no leader should have handed out a sum by then.</summary>
    private async Task KillAsync(Action kill)
    {
        await _underWay.Task;
        kill();
    }

    private int[] CountsOfTheRound()
    {
        lock (_gate)
        {
            return [.. _trainings.Where(t => t.Key.Round == Round).Select(t => t.Value)];
        }
    }
}
