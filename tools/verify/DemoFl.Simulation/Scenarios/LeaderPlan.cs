using System.Collections.Immutable;

namespace DemoFl.Simulation;

/// <summary>Limits on the nodes that may lead. Nodes are given by index; those without data follow the parties.</summary>
/// <param name="WithoutData">The number of nodes without data, each in a process of its own.</param>
internal sealed record LeaderPlan(int WithoutData)
{
    public static readonly LeaderPlan None = new(0);

    /// <summary>Enough candidates that every needed owner accepts. They never leave for good, so the job must finish.</summary>
    public ImmutableArray<int> Core { get; init; } = [];

    public ImmutableArray<int> Unwilling { get; init; } = [];

    /// <summary>The names of the leaders that each party accepts; empty for any.</summary>
    public ImmutableArray<ValueList<string>> Lists { get; init; } = [];

    public static Scenario AddTo(Scenario scenario, SplitMix64 draw)
    {
        var rules = scenario.Rules;
        bool jobNames = draw.OneIn(2);
        int[] parties = [.. Enumerable.Range(0, scenario.Nodes)];
        int[] withoutData = [.. Enumerable.Range(scenario.Nodes, draw.Between(0, 4))];
        var able = parties.Where(party => party % scenario.NodesPerProcess == 0);
        int[] core = draw.Draw([.. able, .. withoutData.Take(jobNames ? rules.Leaders : rules.Leaders - 1)], rules.Leaders);
        int[] others = [.. parties.Concat(withoutData).Except(core)];
        var shared = draw.OneIn(3) ? default : CoreAndMore();
        var plan = new LeaderPlan(withoutData.Length)
        {
            Core = [.. core],
            Unwilling = [.. others.Where(_ => draw.OneIn(4))],
            Lists = [.. parties.Select(ListOf)],
        };
        rules = rules with { Candidates = jobNames ? CoreAndMore() : default, AuthenticatesNodes = draw.OneIn(2) };
        return scenario with { Leadership = plan, Rules = rules };

        ValueList<string> CoreAndMore()
        {
            var more = others.Where(_ => !draw.OneIn(3));
            return new(core.Concat(more).Select(Resident.NameOf));
        }

        ValueList<string> ListOf(int party)
        {
            // No progress is promised under an evil server, so its owners' lists may conflict.
            if (scenario.Evil is not null)
            {
                return new(parties.Concat(withoutData).Where(_ => !draw.OneIn(6)).Select(Resident.NameOf));
            }

            if (rules.Delivery.ToLeaders)
            {
                return shared;
            }

            bool isDispensable = scenario.Habits[party] != Habit.Diligent && scenario.MustSucceed(0);
            if (isDispensable && rules.Leaders > 1 && draw.OneIn(2))
            {
                return new(["absent"]);
            }

            return draw.OneIn(2) ? CoreAndMore() : default;
        }
    }

    public override string ToString() =>
        $"{WithoutData} nodes without data, core [{string.Join(' ', Core)}], unwilling [{string.Join(' ', Unwilling)}], "
        + $"lists {string.Join(' ', Lists)}";
}
