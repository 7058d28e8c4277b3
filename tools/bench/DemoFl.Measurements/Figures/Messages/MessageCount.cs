using DemoFl.Simulation;
using DemoFl.Measurements.Federations;

namespace DemoFl.Measurements.Figures.Messages;

/// <summary>The messages of one fault-free run: the real machines of the coordinator and of all nodes, in virtual time.</summary>
/// <param name="Layout">How updates reach the sum.</param>
/// <param name="Nodes">N; all of them are parties of every round.</param>
/// <param name="Leaders">N_l.</param>
/// <param name="Rounds">Committed rounds.</param>
/// <param name="Counts">Messages of each kind, over the whole run.</param>
internal sealed record MessageCount(Layout Layout, int Nodes, int Leaders, int Rounds, SortedDictionary<MessageKind, long> Counts)
{
    /// <summary>All messages of the election and the key agreement.</summary>
    public long SetUp => Sum(k => k < MessageKind.Model);

    /// <summary>The messages that the papers count too, over all rounds.</summary>
    public long Core => Sum(k => k is >= MessageKind.Model and <= MessageKind.Sum);

    /// <summary>All messages of all rounds.</summary>
    public long InRounds => Sum(k => k >= MessageKind.Model);

    /// <summary>n + n * N_l + 3 * N_l, a round, as the papers count.</summary>
    public long Formula => (Nodes + ((long)Nodes * Leaders) + (3L * Leaders)) * Rounds;

    public long Of(MessageKind kind) => Counts.GetValueOrDefault(kind);

    /// <exception cref="MeasurementException">The run did not commit every round at the first try.</exception>
    public static MessageCount Run(Layout layout, int nodes, int leaders, int rounds, ulong seed)
    {
        var trace = new MessageTrace();
        var outcome = new Federation(ScenarioOf(layout, nodes, leaders, rounds, seed), trace).Run();
        int committed = outcome.Reports.Count(r => r is CoordinatorEvent.Committed c && c.Intersection == nodes);
        return outcome.Succeeded && committed == rounds
            ? new MessageCount(layout, nodes, leaders, rounds, new(trace.Counts.ToDictionary()))
            : throw new MeasurementException($"A run of {nodes} nodes without faults committed {committed} of {rounds} rounds: {outcome.Reason}");
    }

    /// <summary>A run without faults.</summary>
    public static Scenario ScenarioOf(Layout layout, int nodes, int leaders, int rounds, ulong seed)
    {
        var rules = LocalFederation.RulesOf(nodes, rounds, "softmax", Ring.Dimension) with
        {
            Run = new RunId(seed), Leaders = leaders, Layout = layout, KeyDeadline = TimeSpan.FromSeconds(10), UploadDeadline = TimeSpan.FromSeconds(5),
            CloseDeadline = TimeSpan.FromSeconds(5),

            // One leader set for the whole run, as the papers' formula has it.
            Care = LeaderCare.Default with { Tenure = 0 },
        };

        return new Scenario(
            seed, nodes, NodesPerProcess: 1, LateJoiners: 0, rules, [.. Enumerable.Repeat(Habit.Diligent, nodes)], Swarm.None)
        {
            Locks = new LockPlan(SomeWait: false),
        };
    }

    private long Sum(Func<MessageKind, bool> counts) => Counts.Where(c => counts(c.Key)).Sum(c => c.Value);
}
