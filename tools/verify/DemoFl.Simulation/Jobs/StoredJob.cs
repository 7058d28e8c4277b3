namespace DemoFl.Simulation;

/// <summary>One version of a job's report. Its sites are null if it is lost, or does not know them.</summary>
internal readonly record struct JobReport(string[]? Sites, int Rounds);

/// <summary>The files of a training job at the server that coordinates.</summary>
/// <param name="store">The service's jobs.</param>
/// <param name="facts">The facts from the job's record, without its sites.</param>
internal sealed class StoredJob(ServiceStore store, ComparedJob facts)
{
    private readonly List<JobReport> _reports = [];
    private ComparedJob? _trace;

    public ServiceStore Store => store;

    public ComparedJob Facts => facts;

    /// <summary>The true course of the job, which only the promises read.</summary>
    public JobHistory History { get; } = new();

    /// <summary>The journal when the last turn ended; null if this server lacks it.</summary>
    public CoordinatorProgress? Journal { get; set; }

    /// <summary>The sites whose nodes hear that the job has exposed them. They are in its record, which is replicated.</summary>
    public HashSet<string> ExposedSites { get; } = [];

    public bool IsOver { get; set; }

    public bool IsDeleted => _trace is not null;

    /// <summary>The sites by the folder's files; null if they are unknown.</summary>
    public string[]? Sites => SummedSites.Of(Report.Sites, Report.Rounds, Journal?.CommittedRounds ?? 0, Journal?.Parties);

    private JobReport Report => _reports.LastOrDefault();

    public ComparedJob Read() => _trace ?? facts with { Sites = Sites ?? [] };

    public void ReportRound(string[]? sites) => _reports.Add(sites is null ? default : new JobReport(sites, Report.Rounds + 1));

    /// <summary>Takes the report back by some rounds, or loses it if it has no more.</summary>
    public void LoseRounds(int rounds)
    {
        int lost = Math.Min(rounds, _reports.Count);
        _reports.RemoveRange(_reports.Count - lost, lost);
    }

    public void Delete()
    {
        _trace = Read();
        _reports.Clear();
        Journal = null;
    }

    public override string ToString() =>
        $"job {facts.Number} on {facts.Dataset} from {facts.Models[0]}{(facts.IsExactFit ? ", exact fit" : "")}, "
        + $"summed [{string.Join(' ', History.Summed)}], stored [{string.Join(' ', Read().Sites)}]";
}
