using System.Collections.Immutable;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>
/// The order of jobs that take turns: the author who has waited longest goes next, unless that would displace another job's state at a
/// node. A node keeps the states of the jobs that it has served last. Immutable, so that a forecast can play the next turns.
/// </summary>
internal sealed record TurnOrder
{
    /// <summary>The training jobs that have state at the nodes.</summary>
    private ImmutableDictionary<uint, NodeState> Begun { get; init; } = ImmutableDictionary<uint, NodeState>.Empty;

    private ImmutableDictionary<uint, long> JobEnds { get; init; } = ImmutableDictionary<uint, long>.Empty;

    private ImmutableDictionary<Line, long> AuthorEnds { get; init; } = ImmutableDictionary<Line, long>.Empty;

    /// <summary>The order of a new coordinator. No further job begins until those that have begun have had a turn.</summary>
    public static TurnOrder Recovered(JobEntry[] jobs) =>
        new()
        {
            Begun = jobs.Where(job => job is { RoundsCommitted: > 0, RunsBetweenRounds: false })
                .ToImmutableDictionary(job => job.Number, _ => new NodeState(KeptJobs: null, [])),
        };

    /// <summary>Forgets the jobs that have ended.</summary>
    public TurnOrder Among(JobEntry[] unfinished)
    {
        uint[] ended = [.. JobEnds.Keys.Concat(Begun.Keys).Except(unfinished.Select(job => job.Number))];
        return this with { Begun = Begun.RemoveRange(ended), JobEnds = JobEnds.RemoveRange(ended) };
    }

    /// <summary>Notes that a job trains, on nodes that keep its state during this many other jobs.</summary>
    public TurnOrder Training(JobEntry job, uint keptJobs) => this with { Begun = Begun.SetItem(job.Number, new NodeState(keptJobs, [])) };

    /// <summary>Notes the end of a job's turn.</summary>
    public TurnOrder After(JobEntry job, DateTimeOffset end)
    {
        var begun = Begun;
        foreach (var (number, state) in Begun.Where(other => other.Key != job.Number && !job.RunsBetweenRounds))
        {
            begun = begun.SetItem(number, state with { LaterJobs = state.LaterJobs.Add(job.Number) });
        }

        long time = end.ToUnixTimeMilliseconds();
        return new TurnOrder
        {
            Begun = begun,
            JobEnds = JobEnds.SetItem(job.Number, time),
            AuthorEnds = AuthorEnds.SetItem(LineOf(job), time),
        };
    }

    /// <summary>Those of the jobs that may have the next turn, the most deserving first.</summary>
    public JobEntry[] Arrange(JobEntry[] jobs)
    {
        var begun = Array.FindAll(jobs, job => Begun.ContainsKey(job.Number));

        // A job that lacks parties may never continue. Its state is spared only while another begun job can use the time.
        var setAside = Begun.RemoveRange(begun.Select(job => job.Number)).Values.Where(state => state.IsKept);
        NodeState[] states = begun is [] ? [] : [.. begun.Select(job => Begun[job.Number]), .. setAside];
        var lines = jobs.Where(job => job.RunsBetweenRounds || Spares(job, begun, states)).GroupBy(LineOf);
        var longestFirst = lines.OrderBy(line => Math.Max(AuthorEnds.GetValueOrDefault(line.Key), line.Min(WaitsSince)));
        return [.. longestFirst.SelectMany(line => line.OrderBy(WaitsSince))];
    }

    private static Line LineOf(JobEntry job) => new(job.Author, job.RunsBetweenRounds);

    private long WaitsSince(JobEntry job) => JobEnds.GetValueOrDefault(job.Number, Math.Max(job.SubmittedUnixMs, job.ResumedUnixMs));

    /// <summary>Whether a turn of the job displaces none of the states.</summary>
    private bool Spares(JobEntry job, JobEntry[] begun, NodeState[] states)
    {
        if (Begun.TryGetValue(job.Number, out var own))
        {
            // The nodes keep this job already. Only one that cannot take turns, and that a query has suspended, comes before it.
            return own.KeptJobs == 0 || states.All(state => state.KeptJobs != 0);
        }

        // One author's jobs leave the last place to another author.
        int places = Array.Exists(begun, other => other.Author == job.Author) ? 2 : 1;
        return states.All(state => state.KeptJobs is { } kept && state.LaterJobs.Remove(job.Number).Count + places <= kept);
    }

    /// <summary>An author's queries wait apart from that author's training.</summary>
    private readonly record struct Line(string Author, bool IsOfQueries);

    /// <param name="KeptJobs">The number of later jobs that the state outlasts; null if unknown.</param>
    /// <param name="LaterJobs">The training jobs that have had a turn since this job's last.</param>
    private sealed record NodeState(uint? KeptJobs, ImmutableHashSet<uint> LaterJobs)
    {
        public bool IsKept => KeptJobs > 0 && LaterJobs.Count <= KeptJobs;
    }
}
