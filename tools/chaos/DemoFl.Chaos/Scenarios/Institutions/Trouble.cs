namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>Something that begins and, a round later, ends while institutions train.</summary>
/// <param name="Name">As results call it.</param>
/// <param name="LeavesMajority">Whether those that are left go on by themselves.</param>
/// <param name="BeginAsync">Does it, and gives what ends it.</param>
internal sealed record Trouble(string Name, bool LeavesMajority, Func<ProcessAlliance, Task<Action>> BeginAsync)
{
    public static IReadOnlyList<Trouble> All { get; } =
    [
        Kill("coordinator killed", a => [a.Coordinator]),
        Kill("leader killed", a => [a.Leaders.First(n => n != a.Coordinator)]),
        Kill("member killed", a => [a.Followers.First(n => n != a.Coordinator)]),
        Kill("two killed", a => [a.Coordinator, a.Nodes.First(n => n != a.Coordinator)]),
        Kill("three killed", a => [.. a.Nodes.Where(n => n != a.Coordinator).Take(3)]),
        Kill("all killed", a => a.Nodes),
        new("coordinator frozen", true, a =>
        {
            string frozen = a.Coordinator;
            a.Freeze(frozen);
            return Task.FromResult(() => a.Continue(frozen));
        }),
        Part("two cut off in silence", a => a.Streets.Stall(a.PlaceOf(a.Coordinator), (a.PlaceOf(a.Coordinator) + 1) % a.Nodes.Count)),
        Part("two cut off", a => a.Streets.CutOff((a.PlaceOf(a.Coordinator) + 1) % a.Nodes.Count, (a.PlaceOf(a.Coordinator) + 2) % a.Nodes.Count)),
        Part("one way cut", a => a.Streets.CutOneWay((a.PlaceOf(a.Coordinator) + 1) % a.Nodes.Count, (a.PlaceOf(a.Coordinator) + 2) % a.Nodes.Count)),
    ];

    private static Trouble Kill(string name, Func<ProcessAlliance, IReadOnlyList<string>> victims) => new(name, name is not ("three killed" or "all killed"), async alliance =>
    {
        var killed = victims(alliance);
        await alliance.KillAsync(killed);
        return () => alliance.Start(killed);
    });

    private static Trouble Part(string name, Action<ProcessAlliance> part) => new(name, true, alliance =>
    {
        part(alliance);
        return Task.FromResult(alliance.Streets.Heal);
    });
}
