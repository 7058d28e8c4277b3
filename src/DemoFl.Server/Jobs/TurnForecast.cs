using DemoFl.Relay.Access;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The next turns of the waiting jobs, if every job before them uses its whole time slice.</summary>
/// <param name="Running">The training job that has its turn.</param>
/// <param name="Starts">The times by job number. A job that must wait for another's end has none.</param>
/// <param name="Obstacle">The reason that the running job does not yield, or null.</param>
internal sealed record TurnForecast(JobEntry Running, IReadOnlyDictionary<uint, DateTimeOffset> Starts, string? Obstacle)
{
    private const string Next = "its turn comes after the current round";

    public string TextFor(JobEntry job, DateTimeOffset now)
    {
        if (job.RunsBetweenRounds)
        {
            return Next;
        }

        if (Obstacle is not null)
        {
            return $"its turn comes when that job has ended{(JobAccess.MayMention(job, Running) ? $", because {Obstacle}" : "")}";
        }

        if (!Starts.TryGetValue(job.Number, out var start))
        {
            return "its turn comes when another job has ended, because the nodes keep only a few jobs at a time";
        }

        return start <= now ? Next : $"its turn is expected within {Math.Ceiling((start - now).TotalMinutes)} min and a round";
    }
}
