using DemoFl.Consent;
using DemoFl.Node.Tests.Trainers;
using DemoFl.Node.Trainers;

namespace DemoFl.Node.Tests.Federations;

/// <summary>A node that every round needs reports the end of its outage, and no round opens before.</summary>
[Slow]
public sealed class OutageWatchTests : FolderTests
{
    private static readonly CoordinatorRules Queued = Rules.Of(nodes: 3, rounds: 1) with
    {
        Backoff = new BackoffRules(WaitsForOutages: true),
    };

    [Fact]
    public async Task Run_TrainerThatIsAwayBeyondAServersRestart_CostsOneRound()
    {
        await using var federation = await Federation.StartAsync(Queued);
        string socket = Folder["t.sock"];
        using var trainer = new ExternalTrainer("frail", TrainerAddress.Parse($"unix:{socket}"), federation.LoggerOf<ExternalTrainer>());
        var struck = federation.StrikeServerAsync(happened => happened is CoordinatorEvent.WaitingForRecovery { Pause: null });
        federation.JoinAll(2);
        federation.Join("frail", trainer);
        await struck;
        await federation.ReviveServerAsync();
        await federation.Events.WhenAsync<CoordinatorEvent.LeadersSeated>(seated => seated.Leaders.Term.Value > 1);
        await WaitsAsync(federation, DropReasons.Unreachable);

        await using var back = await new FakeTrainer(FakeTrainer.AddOne).StartAsync(socket);
        await federation.CompleteAsync();

        Assert.Equal(new Round(2), Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Committed>()).Round);
    }

    [Fact]
    public async Task Run_DiskThatCannotBeWritten_CostsOneRound()
    {
        await using var federation = await Federation.StartAsync(Queued);
        using var folder = OwnerFolder.Take(Folder.Path, "full");
        var rules = new OwnerRules(new OwnerPolicy(), new RoundBudget(folder));
        var block = Directory.CreateDirectory(Path.Combine(folder.Path, "rounds.json"));
        federation.JoinAll(2);
        federation.Join("full", StubTrainer.Steady(), options => options with { Owner = rules });
        await WaitsAsync(federation, DropReasons.Unrecorded);
        Assert.False(new AnswerGate(rules, record: null, spending: null).CanRecord());

        block.Delete();
        await federation.CompleteAsync();

        Assert.Equal(new Round(2), Assert.Single(federation.Events.All.OfType<CoordinatorEvent.Committed>()).Round);
        Assert.Equal(1, rules.Budget!.Used.Total);
    }

    private static Task<CoordinatorEvent.WaitingForRecovery> WaitsAsync(Federation federation, string reason) =>
        federation.Events.WhenAsync<CoordinatorEvent.WaitingForRecovery>(waiting =>
            waiting is { Pause: null, Faults: [var fault] } && fault.Reason.EndsWith(reason, StringComparison.Ordinal)
        );
}
