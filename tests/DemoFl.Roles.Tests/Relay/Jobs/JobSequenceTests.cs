using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

/// <summary>Drives the schedule through seeded submissions, outages and failovers, and then demands progress.</summary>
public sealed class JobSequenceTests
{
    private const int TroubledSteps = 100;
    private const int CalmSteps = 1000;
    private static readonly TimeSpan Step = TimeSpan.FromSeconds(5);

    [Fact]
    public void Schedule_DrawnSequences_FinishEveryJobThatHasItsParties() => Assert.All(Enumerable.Range(0, 200), Run);

    private static void Run(int seed)
    {
        var random = new Random(seed);
        var clock = Some.Clock();
        var schedule = new JobSchedule(clock);
        var sites = new SiteCensus(3, 0);
        var jobs = new List<JobEntry>();
        var refused = new HashSet<uint>();
        var start = new TurnState(HasAdvanced: false, TimeSpan.Zero, IsBlocked: false, Deadline: null);
        var turn = start;
        JobEntry? running = null;
        for (uint step = 1; step < TroubledSteps || jobs.Any(job => job.Number < TroubledSteps && CanRun(job)); step++)
        {
            Assert.True(step < TroubledSteps + CalmSteps, $"A job starves: {jobs.Find(CanRun)}");
            clock.Advance(Step);
            if (step < TroubledSteps)
            {
                Disturb(step);
            }
            else if (seed % 2 == 0 && !jobs.Any(job => job.IsQuery && CanRun(job)))
            {
                // An analyst who never stops asking.
                jobs.Add(
                    new JobEntry
                    {
                        Number = step,
                        State = JobState.Waiting,
                        IsQuery = true,
                        Parties = 2,
                    }
                );
            }

            if (jobs.Count > 0)
            {
                running ??= Choose();
                Advance(running);
            }
        }

        bool CanRun(JobEntry job) => job.Parties <= sites.Count && !refused.Contains(job.Number);

        void Disturb(uint number)
        {
            switch (random.Next(16))
            {
                case 0 or 1:
                    uint parties = (uint)random.Next(2, 6);
                    jobs.Add(
                        new JobEntry
                        {
                            Number = number,
                            State = JobState.Waiting,
                            IsQuery = random.Next(2) == 0,
                            Parties = parties,
                        }
                    );
                    break;
                case 2:
                    int count = random.Next(2, 6);
                    sites = new SiteCensus(count, sites.Version + (count > sites.Count ? 1 : 0));
                    break;
                case 3 when jobs.Count > 0:
                    refused.Add(jobs[random.Next(jobs.Count)].Number);
                    break;
                case 4:
                    schedule = new JobSchedule(clock);
                    running = null;
                    break;
            }
        }

        JobEntry Choose()
        {
            var next = schedule.Choose([.. jobs], sites);
            next.State = JobState.Running;
            Assert.Single(jobs, job => job.State == JobState.Running);
            turn = start;
            return next;
        }

        void Advance(JobEntry job)
        {
            turn = CanRun(job) ? start with { HasAdvanced = true } : turn with { IsBlocked = true, Stalled = turn.Stalled + Step };
            job.RoundsCommitted += CanRun(job) ? 1u : 0u;
            var challenger = schedule.Challenger(job, turn, [.. jobs.Where(other => other.State == JobState.Waiting)], sites);
            if (job.RoundsCommitted == (job.IsQuery ? 2 : 6))
            {
                jobs.Remove(job);
                running = null;
            }
            else if (challenger is not null)
            {
                Assert.True(turn.IsBlocked || (challenger.IsQuery && !job.IsQuery), "Only a query interrupts, and only training.");
                schedule.Yield(job, turn, sites);
                job.State = JobState.Waiting;
                running = null;
            }
        }
    }
}
