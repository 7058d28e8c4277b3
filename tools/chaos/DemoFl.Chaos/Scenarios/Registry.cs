using DemoFl.Chaos.Scenarios.Institutions;
using DemoFl.Chaos.Scenarios.Matrix;
using DemoFl.Chaos.Scenarios.Network;
using DemoFl.Chaos.Scenarios.Servers;
using DemoFl.Chaos.Scenarios.Year;

namespace DemoFl.Chaos.Scenarios;

/// <summary>All scenarios, in the order in which <c>all</c> runs them.</summary>
internal static class Registry
{
    public static IReadOnlyList<IScenario> All { get; } =
    [
        new KillLeader(),
        KillAtMoments.Server(KillAtMoments.AllMoments),
        KillAtMoments.Everybody("roundStarted", "stageReached Agreeing", "stageReached Releasing", "stageReached Committing", "round"),
        new Freeze(Freeze.AllRoles),
        .. NetworkScenarios.All,
        new KillMatrix(),
        InstitutionFaults.All,
        new ServerFaults("servers", servers: 3),
        new ServerFaults("five-servers", servers: 5),
        new MembershipChanges(),
        new WholeYear(),
        new LongTraining(),
        new SparesLead(),
        new InterruptedFit(),
        new Endurance(rounds: 100, every: 5),
    ];

    /// <summary>The short forms of those that have one, under their names: all of them together take two minutes.</summary>
    public static IReadOnlyList<IScenario> Quick { get; } =
    [
        new KillLeader(),
        KillAtMoments.Server("stageReached Intersecting", "stageReached Committing"),
        new Freeze("leader"),
        InstitutionFaults.Quick,
        new ServerFaults("servers", servers: 3, [(InjectedFault.Killed, true), (InjectedFault.Emptied, false)]),
    ];
}
