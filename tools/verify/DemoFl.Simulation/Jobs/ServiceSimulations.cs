namespace DemoFl.Simulation;

/// <summary>Services that run several jobs on the same sites, one for each seed. Thread-safe.</summary>
public static class ServiceSimulations
{
    /// <inheritdoc cref="Simulations.FirstViolation"/>
    public static string? FirstViolation(ulong firstSeed, int count)
    {
        for (ulong i = 0; i < (ulong)count; i++)
        {
            ulong seed = unchecked(firstSeed + i);
            if (Run(seed).Violation is { } violation)
            {
                return $"{seed}: {violation.Message}";
            }
        }

        return null;
    }

    internal static SimulatedService Run(ulong seed, Trace? trace = null)
    {
        var service = new SimulatedService(seed, trace ?? new Trace());
        service.Run();
        return service;
    }
}

/// <summary>One service. Each job is a whole <see cref="Federation"/> with its own virtual time. They share all disks.</summary>
internal sealed class SimulatedService(ulong seed, Trace trace) : ISimulated
{
    private readonly List<Federation> _jobs = [];

    public ulong Seed => seed;

    public Exception? Violation { get; private set; }

    public Trace Trace => trace;

    public Tally Tally { get; } = new();

    public long Happened => _jobs.Sum(job => job.Events.Happened);

    public string Ending => Violation is null ? "services that kept every promise" : "seeds that broke a promise";

    public void Run()
    {
        try
        {
            RunJobs(new ServiceDraw(seed, Tally));
        }
#pragma warning disable CA1031 // Whatever a machine throws breaks a promise: none may throw.
        catch (Exception e)
#pragma warning restore CA1031
        {
            Violation = e;
        }

        _jobs.ForEach(job => Tally.Add(job.Tally));
    }

    public override string ToString()
    {
        string jobs = string.Join('\n', _jobs.Select(job => $"run {job.Scenario.Rules.Run}, {job.Scenario.Job}\n  {job.Scenario}"));
        string ending = Violation is InvariantException ? Violation.Message : $"{Violation}";
        return Violation is null ? $"service {seed}\n{jobs}" : $"service {seed}\n{jobs}\n{ending}\nThe last events:\n{Trace.Tail}";
    }

    private void RunJobs(ServiceDraw draw)
    {
        Federation? suspended = null;
        bool repeats = true;
        for (int number = 1; number <= draw.Jobs; number++)
        {
            draw.Store.BetweenJobs();
            var turn = suspended is null && number < draw.Jobs ? draw.Turn() : null;
            var job = new Federation(draw.NextJob(repeats, yields: turn is not null), trace);
            _jobs.Add(job);
            job.Begin();
            if (turn is { } slice)
            {
                Tally.Count("jobs that yielded to another");
                job.SuspendAt(slice);
                suspended = job;
                repeats = false;
                continue;
            }

            Finish(job);
            if (suspended is not null)
            {
                suspended.Server.Restart();
                Finish(suspended);
                suspended = null;
            }

            repeats = draw.BetweenJobs() && job.Scenario.Job!.Requested.Count > 0;
        }
    }

    private void Finish(Federation job)
    {
        var outcome = job.Finish();
        Tally.Count(outcome.Succeeded ? "jobs that succeeded" : "jobs that were refused or failed");
        ServicePromises.AtEnd(job.Scenario.Job!, outcome);
    }
}
