using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Coordinator.Events;
using DemoFl.Coordinator.Reports;
using DemoFl.Jobs;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Runs;

/// <summary>What became of the round whose leader was killed.</summary>
/// <param name="Kill">What was done.</param>
/// <param name="Run">The run that it was done to.</param>
internal sealed record Recovery(LeaderKill Kill, RunResult Run)
{
    private ReorganisationRow? Row => Run.Report.Reorganisations.FirstOrDefault(r => r.Round == Kill.Round && r.Seconds is not null);

    private bool Committed => Run.Rounds.Any(r => r.Round == Kill.Round);

    /// <summary>Whether a leader's process can be lost in the middle of a round that goes on.</summary>
    public static bool IsPossible(JobValues job) => job is { OnLeaderLost: LossPolicy.Reseal, Leaders: > 1, Rounds: < JobValues.MaxRounds } && CanLoseProcess(job);

    /// <summary>Whether a job leaves somebody to take a leader's place, and parties enough without its process.</summary>
    public static bool CanLoseProcess(JobValues job)
    {
        int processes = Math.Min(job.Parties, job.Processes);
        int left = job.Parties - ((job.Parties + processes - 1) / processes);
        return job.Delivery.HasLeaders && processes > job.Leaders && SampleSize.Of(left, job.Fraction) >= job.KMin;
    }

    public override string ToString() => Kill.Round is not { } round ? "no leader was killed: the run ended first"
        : Row is { Seconds: { } seconds } row ? string.Create(
            CultureInfo.InvariantCulture,
            $"{Kill.Node} was killed in the middle of round {round}; another took its slot and the round continued {seconds:0.00} s later: {EventWords.Resealed(row.Resealed ?? 0)}, {Trainings}")
        : Committed ? $"{Kill.Node} was killed in the middle of round {round}, which no longer needed it: {Trainings}"
        : $"{Kill.Node} was killed in the middle of round {round}, which was aborted; the next one was trained anew";

    public JsonObject ToJson() => new()
    {
        ["round"] = Kill.Round, ["node"] = Kill.Node, ["committed"] = Committed, ["seconds"] = Row?.Seconds, ["resealed"] = Row?.Resealed, ["trained"] = Kill.Trained,
        ["trainedAgain"] = Kill.TrainedAgain,
    };

    private string Trainings => Kill.TrainedAgain == 0 ? $"all {Kill.Trained} trained once, nobody again" : $"{Kill.TrainedAgain} of {Kill.Trained} trained again";
}
