using DemoFl.Privacy;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Real federations that train with differential privacy.</summary>
public sealed class PrivateTrainingTests : FolderTests
{
    private const int Nodes = 4,
        Leaders = 3;

    /// <summary>
    /// Gradients are clipped to almost zero, so only noise moves the model. Its variance is three times the full noise: the guarantee holds
    /// even if all leaders but one collude with the server.
    /// </summary>
    [Theory]
    [InlineData(Layout.Masked)]
    [InlineData(Layout.Rotating)]
    internal async Task Model_OfRowsThatSayNothing_HasTheFullNoiseOfEachLeader(Layout layout)
    {
        const int Columns = 3_000,
            RowsOfEach = 5;
        const uint Deviation = 1 << 14;
        var model = Models.Parse("softmax", new InputShape(1, 1, Columns), 3);
        await using var federation = await Federation.StartAsync(
            JobOf(model, new NoiseTerms(Deviation, 1, Clip: 1e9, PrivacyUnit.Record), layout)
        );
        var rows = new Dataset(model.Input, 3, new float[RowsOfEach * Columns], new int[RowsOfEach]);
        federation.JoinAll(Enumerable.Range(0, Nodes).Select(i => new EmbeddedTrainer($"n-{i}", rows, new SemaphoreSlim(2))));
        await federation.CompleteAsync();

        double one = Deviation / ((double)ClippedSum.Steps * Nodes * RowsOfEach);
        double seen = federation.CommittedModel().Zip(model.Initialise(1), (after, before) => Math.Pow(after - before, 2)).Average();
        Assert.InRange(seen / (one * one), Leaders * 0.9, Leaders * 1.1);
        Assert.All(federation.Reports.All, r => Assert.Equal((PrivateTraining.Subject, Nodes), (r.Subject, r.Intersection)));
    }

    /// <summary>A party with an exhausted privacy budget declines with a reason and spends no more.</summary>
    [Fact]
    public async Task Run_BeyondAnOwnersCap_ContinuesWithoutThatOwner()
    {
        var terms = new NoiseTerms((uint)(new PrivacyBudget(1, 1e-5).NoiseFor(2) * ClippedSum.MostChange), 2, 1, PrivacyUnit.Record);
        await using var federation = await Federation.StartAsync(JobOf(Rules.Model, terms, Layout.Masked));
        var rows = new Dataset(Rules.Model.Input, 3, [1, 2, 3, 4, 5, 6, 7, 8], [0, 2]);
        federation.JoinAll(
            Enumerable
                .Range(0, Nodes)
                .Select(i => new EmbeddedTrainer($"n-{i}", rows, new SemaphoreSlim(2))
                {
                    Spending = new SpendingRule(Folder[$"{i}.book"], new PrivacyBudget(i == 0 ? 0.5 : 1.01, 1e-5)),
                })
        );
        await federation.CompleteAsync();

        Assert.All(federation.Reports.All, r => Assert.Equal(Nodes - 1, r.Intersection));
        Assert.Contains(
            "of its lifetime privacy budget",
            (await federation.Events.WhenAsync<CoordinatorEvent.Refused>()).Reason,
            StringComparison.Ordinal
        );
        Assert.Equal(
            [0, 1, 1, 1],
            Enumerable.Range(0, Nodes).Select(i => Math.Round(OwnerBook.Open(Folder[$"{i}.book"]).Loss().EpsilonAt(1e-5), 4))
        );
    }

    private static Job JobOf(Model model, NoiseTerms terms, Layout layout) =>
        Rules.JobOf(
            Rules.Of(Nodes, terms.Rounds, layout) with
            {
                Noise = terms,
                Training = Rules.PlanOf(model.Layout.Length) with { LearningRate = 1 },
            },
            model
        );
}
