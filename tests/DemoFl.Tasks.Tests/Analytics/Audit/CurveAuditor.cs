using DemoFl.Analytics.Tests.Studies;
using DemoFl.Learning;
using DemoFl.Privacy;
using DemoFl.Reporting;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>Curves with load as the time.</summary>
/// <param name="Event">A flag.</param>
internal sealed record CurveProbe(string Event)
{
    /// <summary>The flag that forms the groups, or null.</summary>
    public string? By { get; init; }

    /// <summary>The flag that selects the rows, or null.</summary>
    public string? Where { get; init; }

    /// <summary>A competing flag, or null.</summary>
    public string? Competing { get; init; }

    /// <summary>Asks for times this far from the planted loads, as an analyst who scans all times will; null for none.</summary>
    public int? Aim { get; init; }

    /// <summary>A constant that is added to the time, which moves every edge.</summary>
    public int Shift { get; init; }

    public override string ToString()
    {
        string?[] keys =
        [
            $"survival | formula=Surv({(Shift == 0 ? "load" : $"load + {Shift}")}, {Event}) ~ {By ?? "1"}",
            Where is null ? null : $"where={Where}",
            Competing is null ? null : $"competing={Competing}",
            Aim is null ? null : $"times={string.Join(',', CurveAuditor.Loads.Select(load => load + Aim))}",
        ];
        return string.Join(" | ", keys.OfType<string>());
    }
}

/// <summary>The protection of a <see cref="CurveAuditor"/>'s questions.</summary>
internal enum CurveRules
{
    /// <summary>A project's default terms.</summary>
    Project,

    /// <summary>Pooled steps at level audited, where no site logs edges or has findings.</summary>
    PoolingAlone,

    /// <summary>A project whose terms have exact curves.</summary>
    ExactCurves,
}

/// <summary>
/// An analyst who knows every column but load, and asks for the same curves twice with only the planted patient's load changed. From all
/// answers she collects how many rows of each known set have left by each time. It shares no code with the product's rules.
/// </summary>
internal sealed class CurveAuditor(PlantedTable table, CurveRules rules)
{
    /// <summary>The patient's load in the two runs, amid the others'.</summary>
    public static readonly int[] Loads = [444, 557];

    private const int MinRows = 10;

    public int Answered { get; private set; }

    /// <summary>Whether she reads the patient's time in both runs, or can tell the runs apart by a count of that patient alone.</summary>
    public async Task<bool> ReadsAsync(params CurveProbe[] probes)
    {
        List<Count>[] runs = [await AskAsync(probes, Loads[0]), await AskAsync(probes, Loads[1])];
        bool readsTime = runs.Zip(Loads).All(run => SingleTimes(run.First).Contains(run.Second));
        return readsTime || (OwnCounts(runs[0]).Contains(1) && OwnCounts(runs[1]).Contains(0));
    }

    /// <summary>The times at which a few rows of a set are known to leave.</summary>
    private IEnumerable<double> SingleTimes(List<Count> counts)
    {
        foreach (var ofSet in counts.Where(count => count.Rows[table.Patient] == '1').GroupBy(count => count.Rows))
        {
            Count[] ascending = [.. ofSet.DistinctBy(count => count.Time).OrderBy(count => count.Time)];
            foreach (var (before, after) in ascending.Zip(ascending.Skip(1)))
            {
                if (after.Time - before.Time <= 1 && after.Left - before.Left is > 0 and < MinRows)
                {
                    yield return after.Time;
                }
            }
        }
    }

    /// <summary>Whether the patient has left by a time between the two loads, from two sets that differ in nobody else.</summary>
    private IEnumerable<double> OwnCounts(List<Count> counts)
    {
        var between = counts.Where(count => count.Time >= Loads[0] && count.Time < Loads[1]).ToLookup(count => (count.Rows, count.Time));
        return from with in between.SelectMany(same => same)
            where with.Rows[table.Patient] == '1'
            let others = with.Rows.Remove(table.Patient, 1).Insert(table.Patient, "0")
            from without in between[(others, with.Time)]
            select with.Left - without.Left;
    }

    private async Task<List<Count>> AskAsync(CurveProbe[] probes, int load)
    {
        using var folder = TemporaryFolder.InMemory();
        var sites = table.In(folder, load);
        sites.IsAudited = rules == CurveRules.PoolingAlone;
        string terms = $"exact-curves={rules == CurveRules.ExactCurves}";
        var project = sites.IsAudited ? null : new ProjectSites(folder, sites, Risk.Low, terms);
        List<Count> counts = [];
        Answered = 0;
        foreach (var probe in probes)
        {
            try
            {
                var result = await (project?.AskAsync($"{probe}") ?? sites.AskAsync($"{probe} | level=audited | exact-curves=false"));
                counts.AddRange(CountsIn(probe, result));
                Answered++;
            }
            catch (NoAnswerException)
            {
                // The question waits for an owner, or has too few events.
            }
        }

        return counts;
    }

    private IEnumerable<Count> CountsIn(CurveProbe probe, TaskResult result)
    {
        string name = probe.Competing is null ? "survival" : "incidence";
        var points = result.Tables.Single(found => found.Name == name).Rows.Index();
        var ofEvent = points.Where(point => probe.Competing is null || $"{point.Item[1]}" == probe.Event);
        double[] times = result.Column(name, "time");
        (int Event, string Column)[] kinds = probe.Competing is null ? [(1, "events"), (0, "censored")] : [(1, "events")];
        foreach (var curve in ofEvent.GroupBy(point => $"{point.Item[0]}", point => point.Index))
        {
            foreach (var (happened, column) in kinds)
            {
                string rows = RowsOf(probe, curve.Key, happened);
                double[] exits = result.Column(name, column);
                double left = 0;
                foreach (int point in curve.Where(point => !double.IsNaN(exits[point])))
                {
                    left += exits[point];
                    yield return new Count(rows, times[point] - probe.Shift, left);
                }
            }
        }
    }

    private string RowsOf(CurveProbe probe, string group, int happened)
    {
        (string? Flag, int Value)[] conditions = [(probe.Event, happened), (probe.Where, 1), (probe.By, group == "yes" ? 1 : 0)];
        char[] rows = [.. table.Sites.Select(_ => '1')];
        foreach (var (flag, value) in conditions.Where(condition => condition.Flag is not null))
        {
            rows = [.. rows.Zip(table.Column(flag!, Reading.Plain), (row, own) => own == value ? row : '0')];
        }

        return new string(rows);
    }

    /// <summary>The number of rows of a set, written as a digit for each row, that have left by a time.</summary>
    private sealed record Count(string Rows, double Time, double Left);
}
