using DemoFl.Relay.Access;
using DemoFl.V1;

namespace DemoFl.Relay.Jobs;

/// <summary>The next turns of the waiting jobs, if every job before them uses its whole time slice.</summary>
/// <param name="Running">The training job that has its turn.</param>
/// <param name="Starts">The times by job number. A job that must wait for another's end has none.</param>
/// <param name="Obstacle">The reason that the running job does not yield, or null.</param>
internal sealed record TurnForecast(JobEntry Running, IReadOnlyDictionary<uint, TurnStart> Starts, string? Obstacle)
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

        string rounds = start.Rounds == 1 ? "a round" : $"{start.Rounds} rounds";
        return start.Time <= now ? Next : $"its turn is expected within {Math.Ceiling((start.Time - now).TotalMinutes)} min and {rounds}";
    }
}

/// <param name="Time">The end of the time slices before a turn.</param>
/// <param name="Rounds">Their number, because each is followed by the rest of a round.</param>
internal readonly record struct TurnStart(DateTimeOffset Time, int Rounds);
