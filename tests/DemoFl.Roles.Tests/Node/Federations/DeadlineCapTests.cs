using DemoFl.Consent;

namespace DemoFl.Node.Tests.Federations;

public sealed class DeadlineCapTests
{
    [Fact]
    public async Task Run_UnderACap_AnOwnersMinimumIsComparedWithTheShortestWait()
    {
        await using var federation = await Federation.StartAsync(
            Rules.Of(nodes: 4, rounds: 1) with
            {
                DeadlineCap = TimeSpan.FromHours(6),
            }
        );
        var rules = new OwnerRules(new OwnerPolicy { MinUploadDeadline = TimeSpan.FromMinutes(10) });
        federation.JoinAll(3);
        federation.Join("slow", StubTrainer.Steady(), options => options with { Owner = rules });

        await federation.CompleteAsync();

        var events = federation.Events.All;
        Assert.Equal(TimeSpan.FromHours(6), Assert.Single(events.OfType<CoordinatorEvent.RoundStarted>()).Spec.UploadDeadline);
        Assert.Contains("min-upload-deadline", Assert.Single(events.OfType<CoordinatorEvent.Refused>()).Reason, StringComparison.Ordinal);
    }
}
