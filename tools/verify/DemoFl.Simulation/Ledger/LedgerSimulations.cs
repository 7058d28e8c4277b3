namespace DemoFl.Simulation;

/// <summary>Runs one ledger simulation per seed. Thread-safe.</summary>
public static class LedgerSimulations
{
    /// <summary>
    /// Runs <paramref name="count"/> consecutive seeds from <paramref name="firstSeed"/> and returns the first violation as <c>seed:
    /// invariant</c>, or null.
    /// </summary>
    public static string? FirstViolation(ulong firstSeed, int count)
    {
        for (ulong i = 0; i < (ulong)count; i++)
        {
            ulong seed = unchecked(firstSeed + i);
            if (Run(LedgerScenario.From(seed)).Violation is { } violation)
            {
                return $"{seed}: {violation.Message}";
            }
        }

        return null;
    }

    /// <summary>Simulates one ledger until it has healed and made progress.</summary>
    internal static SimulatedLedger Run(LedgerScenario scenario, Trace? trace = null)
    {
        trace ??= new Trace();
        var cluster = new LedgerCluster(scenario, trace);
        Exception? violation = null;
        try
        {
            cluster.Run();
        }
#pragma warning disable CA1031 // Whatever a machine throws breaks a promise: none may throw.
        catch (Exception e)
#pragma warning restore CA1031
        {
            violation = e;
        }

        return new SimulatedLedger(scenario, violation, trace, cluster.Tally, cluster.Events);
    }

    /// <summary>Shrinks a failure to a smaller scenario that violates the same invariant.</summary>
    internal static SimulatedLedger Shrink(SimulatedLedger failing, TimeSpan budget)
    {
        string promise = Promise.Of(failing.Violation!);
        var watch = System.Diagnostics.Stopwatch.StartNew();
        for (bool smaller = true; smaller; )
        {
            smaller = false;
            foreach (var candidate in Smaller(failing.Scenario).TakeWhile(_ => watch.Elapsed < budget))
            {
                if (Run(candidate) is { Violation: { } violation } run && Promise.Of(violation) == promise)
                {
                    failing = run;
                    smaller = true;
                    break;
                }
            }
        }

        return failing;
    }

    private static IEnumerable<LedgerScenario> Smaller(LedgerScenario scenario)
    {
        foreach (
            var common in ConsensusShrinker.Smaller(scenario.Common).Where(c => LedgerScenario.MaxByzantine(c.Members) >= scenario.Liars)
        )
        {
            yield return scenario with
            {
                Common = common,
            };
        }

        if (scenario.Liars > 0)
        {
            yield return scenario with
            {
                Liars = scenario.Liars - 1,
            };
        }
    }
}

/// <summary>The outcome of a simulation, with its violation if any.</summary>
internal sealed record SimulatedLedger(LedgerScenario Scenario, Exception? Violation, Trace Trace, Tally Tally, EventQueue Events)
    : ISimulated
{
    public ulong Seed => Scenario.Common.Seed;

    public long Happened => Events.Happened;

    public string Ending => Violation is null ? "seeds that went on once they were healed" : "seeds that broke a promise";

    public override string ToString() =>
        Violation is null
            ? $"{Scenario}\nwent on after {Events.Now.TotalSeconds:0.0} s and {Events.Happened} events"
            : $"{Scenario}\nat {Events.Now.TotalMilliseconds:0.0} ms: {(Violation is InvariantException ? Violation.Message : Violation)}\nThe last events:\n{Trace.Tail}";
}
