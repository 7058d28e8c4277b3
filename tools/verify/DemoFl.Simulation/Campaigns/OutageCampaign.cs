using System.Globalization;

namespace DemoFl.Simulation;

/// <summary>What outages cost a number of jobs, with or without kept training and patient deadlines.</summary>
/// <param name="Jobs">How many ran.</param>
/// <param name="Failures">Those that did not finish, or broke a promise.</param>
/// <param name="LostTraining">The share of the trainers' time that reached no committed model.</param>
/// <param name="LeftOut">The share of the sites that a committed round lacks.</param>
/// <param name="Hours">The mean length of a job.</param>
internal sealed record OutageCampaign(int Jobs, IReadOnlyList<SimulatedRun> Failures, double LostTraining, double LeftOut, double Hours)
{
    public static OutageCampaign Run(ulong firstSeed, int jobs, int rounds, bool isPatient)
    {
        var runs = Enumerable.Range(0, jobs).Select(i => Simulations.Run(OutagePlan.ScenarioOf(firstSeed + (ulong)i, rounds, isPatient)));
        var failures = new List<SimulatedRun>();
        double all = 0;
        double used = 0;
        double places = 0;
        double parties = 0;
        double hours = 0;
        foreach (var run in runs)
        {
            if (run.Outcome is not { Succeeded: true } outcome)
            {
                failures.Add(run);
                continue;
            }

            var commits = outcome.Reports.OfType<CoordinatorEvent.Committed>().ToArray();
            all += outcome.Training.All.TotalHours;
            used += outcome.Training.Committed.TotalHours;
            places += commits.Length * run.Scenario.Nodes;
            parties += commits.Sum(c => c.Intersection);
            hours += outcome.Took.TotalHours;
        }

        return new OutageCampaign(jobs, failures, 1 - (used / all), 1 - (parties / places), hours / (jobs - failures.Count));
    }

    /// <summary>Runs jobs of ten rounds both ways, prints the figures and returns the exit code.</summary>
    public static int Compare(ulong firstSeed, int jobs, TextWriter output)
    {
        var before = Run(firstSeed, jobs, 10, isPatient: false);
        var after = Run(firstSeed, jobs, 10, isPatient: true);
        output.WriteLine($"{"", -40}finished  training lost  sites left out  hours a job");
        output.WriteLine(before.Row("training cancelled, upload-deadline 1h"));
        output.WriteLine(after.Row("training kept, default deadlines"));
        var failure = before.Failures.Concat(after.Failures).FirstOrDefault();
        output.Write(failure is null ? "" : $"{failure}\n");
        return failure is null ? 0 : 1;
    }

    private string Row(string name) =>
        string.Create(
            CultureInfo.InvariantCulture,
            $"{name, -40}{$"{Jobs - Failures.Count}/{Jobs}", 8}{LostTraining, 15:0.0%}{LeftOut, 16:0.0%}{Hours, 13:0.00}"
        );
}
