using DemoFl.Relay.Cluster;
using DemoFl.Relay.Jobs;
using Google.Protobuf;

namespace DemoFl.Relay.Tests.Coordination;

// Seeded logs, compared with a model of the jobs.
public sealed partial class ReplicatedRunTests
{
    [Slow]
    [Fact]
    public void Fold_DrawnLogsAtDrawnPoints_EqualsTheReplayAndUsesNoNumberTwice() => Assert.All(Enumerable.Range(0, 60), Replay);

    private static void Replay(int seed)
    {
        var random = new Random(seed);
        var log = new DrawnLog(random, settingLength: seed % 10 == 0 ? ReplicatedRun.MaxJobsBytes / 5 : 1);
        List<ClusterNote> unfolded = [Arrival(1), Arrival(2), Arrival(3)];
        var replayed = Read(default);
        unfolded.ForEach(replayed.Take);
        ReadOnlyMemory<byte> snapshot = default;
        for (int step = 0; step < 120; step++)
        {
            foreach (var note in log.Next(replayed))
            {
                unfolded.Add(note);
                replayed.Take(ReplicatedRun.Parse(note.ToByteArray()));
            }

            log.AssertMatches(replayed);
            if (random.Next(5) == 0)
            {
                snapshot = Fold(snapshot, [.. unfolded]);
                unfolded.Clear();
                Assert.Equal(ClusterState.Parser.ParseFrom(replayed.Write().Span), ClusterState.Parser.ParseFrom(snapshot.Span));
                log.AssertMatches(Read(snapshot));
            }
        }
    }

    /// <summary>Draws the entries that a coordinator could append, and remembers each job's state and last round.</summary>
    private sealed class DrawnLog(Random random, int settingLength)
    {
        private readonly string _setting = new('x', settingLength);
        private readonly SortedDictionary<uint, JobState> _states = [];
        private readonly Dictionary<uint, int> _lastRounds = [];

        public ClusterNote[] Next(ReplicatedRun run)
        {
            uint running = _states.FirstOrDefault(job => job.Value == JobState.Running).Key;
            if (_states.Count == 0 || random.Next(7) == 0)
            {
                uint next = run.Numbering.Last + 1;
                Assert.True(_lastRounds.TryAdd(next, 0), $"Job number {next} is used twice.");
                return [Change(next, JobState.Waiting)];
            }

            if (running > 0 && random.Next(3) > 0)
            {
                return Continue(running);
            }

            var (number, state) = _states.ElementAt(random.Next(_states.Count));
            var stored = run.Jobs.FirstOrDefault(job => job.Job.Number == number);
            switch (state)
            {
                case JobState.Running:
                    return Continue(number);
                case JobState.Waiting when running > 0:
                    return [Change(number, JobState.Stopped)];
                case JobState.Waiting when number == run.Job:
                    return [Change(number, JobState.Running)];
                case JobState.Waiting:
                    var begun = new JobBegun { Job = Change(number, JobState.Running).Job };
                    begun.Run.AddRange(stored!.Run.DefaultIfEmpty(Created((int)number)));
                    return [new ClusterNote { JobBegun = begun }];
                case JobState.Failed or JobState.Stopped when stored is not null && random.Next(3) > 0:
                    return [Change(number, JobState.Waiting)];
                default:
                    _states.Remove(number);
                    return [new ClusterNote { JobDeleted = number }];
            }
        }

        public void AssertMatches(ReplicatedRun run)
        {
            Assert.Equal((uint)_lastRounds.Count, run.Numbering.Last);
            Assert.Equal(_states.Keys.ToArray(), run.Numbering.Existing().ToArray());
            uint[] unfinished = [.. _states.Where(job => job.Value is JobState.Waiting or JobState.Running).Select(job => job.Key)];
            Assert.Equal(unfinished, run.Jobs.Where(job => !JobStore.IsOver(job.Job)).Select(job => job.Job.Number).ToArray());
            Assert.Equal(unfinished.Contains(run.Job), run.IsOpen);
            Assert.Equal((ulong)_lastRounds.GetValueOrDefault(run.Job), run.Progress?.LastRound.Value ?? 0);
        }

        private ClusterNote[] Continue(uint job)
        {
            JobState[] ends = [JobState.Waiting, JobState.Waiting, JobState.Succeeded, JobState.Failed, JobState.Stopped];
            switch (random.Next(5))
            {
                case 0:
                    return [Fact(new RunFact { Removed = Id(random.Next(3)) })];
                case 1 or 2:
                    return [Change(job, ends[random.Next(ends.Length)])];
                default:
                    // Half of the rounds open and never commit.
                    _lastRounds[job]++;
                    return [.. Round(_lastRounds[job]).Take(random.Next(1, 3)).Select(note => new ClusterNote(note) { Of = job })];
            }
        }

        private ClusterNote Change(uint job, JobState state)
        {
            _states[job] = state;
            return Job(job, state, _setting);
        }
    }
}
