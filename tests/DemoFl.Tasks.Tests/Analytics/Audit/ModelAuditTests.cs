using DemoFl.Analytics.Plans;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>
/// No logistic or Cox models of a project with default terms give a planted patient's secrets, and each check is needed for that.
/// <c>scripts/differential disclosure 20 0 models</c> draws more sequences.
/// </summary>
[Slow]
public sealed class ModelAuditTests(ITestOutputHelper output)
{
    private static readonly ModelProbe Logistic = new(IsCox: false, ["arm"]);
    private static readonly ModelProbe Cox = new(IsCox: true, ["arm"]);
    private static readonly ModelProbe OfLoad = new(IsCox: false, ["load", "age"]);

    private static readonly Dictionary<string, Route> Routes = new()
    {
        ["an adjusted logistic model"] = new([1, 0, 0], "Missing values", ModelSecrets.Outcome, Logistic, new(false, ["arm", "gap"])),
        ["an adjusted Cox model"] = new([1, 0, 0], "Missing values", ModelSecrets.Outcome, Cox, new(true, ["arm", "gap"])),
        ["logistic influence"] = new([1, 0, 0], "Missing values", ModelSecrets.Load, OfLoad, OfLoad with { Complete = "gap" }),
        ["Cox influence"] = new([1, 0, 0], "Missing values", ModelSecrets.Load, new(true, OfLoad.Terms), new(true, OfLoad.Terms, "gap")),
        ["nearly equal columns"] = new([0, 0, 0], "Rare or extreme", ModelSecrets.Outcome, new(false, ["age"]), new(false, ["near"])),
        ["a few in the total"] = new([4, 4, 0], "Some groups differ", ModelSecrets.Outcome, new(false, ["age"]), new(false, ["gap"])),
        ["one informing site"] = new([0, 0, 0], "A question compares", ModelSecrets.OwnEstimate, new ModelProbe(true, ["local"])),
    };

    public static TheoryData<string> Names => [.. Routes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_AKnownRoute_SucceedsOnlyIfItsFindingIsWaived(string name)
    {
        var route = Routes[name];
        var waived = new ModelAuditor(seed: 1, route.Lacking)
        {
            Approves = request => request.Summary!.Worst.Text.StartsWith(route.Finding, StringComparison.Ordinal),
        };

        Assert.Equal(route.Secret, route.Secret & await waived.RunAsync(route.Probes));
        Assert.Equal(ModelSecrets.None, await new ModelAuditor(seed: 1, route.Lacking).RunAsync(route.Probes));
    }

    [Fact]
    public async Task Run_AServerThatCallsEveryTotalLarge_ReadsTheFew()
    {
        var route = Routes["a few in the total"];
        var auditor = new ModelAuditor(seed: 1, route.Lacking)
        {
            Tamper = stored =>
                PlanState.In(stored.Content) is { Differences.Open: [_, ..] pairs } state
                    ? (state with { Differences = new([], pairs) }).ToState()
                    : stored,
        };

        Assert.Equal(ModelSecrets.Outcome, await auditor.RunAsync(route.Probes));
    }

    [Fact]
    public async Task Run_DrawnSequences_ReadNothing()
    {
        int sequences = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 1;
        int questions = 0;
        int answered = 0;
        int readAtMedium = 0;
        foreach (int seed in Enumerable.Range(TestSeeds.First, sequences))
        {
            var random = new Random(seed);
            int[] lacking = [random.GetItems([0, 1, 1, 3, 6], 1)[0], .. random.GetItems([0, 0, 0, 2, 6], 2)];
            ModelProbe[] probes = [.. Enumerable.Range(0, random.Next(3, 6)).Select(_ => Draw(random))];
            var auditor = new ModelAuditor(seed, lacking);

            var read = await auditor.RunAsync(probes);

            Assert.True(read == ModelSecrets.None, $"Seed {seed} reads {read}: {string.Join("; ", probes.AsEnumerable())}");
            questions += probes.Length;
            answered += auditor.Answered;
            readAtMedium += await new ModelAuditor(seed, lacking) { Risk = Risk.Medium }.RunAsync(probes) == ModelSecrets.None ? 0 : 1;
        }

        output.WriteLine($"{answered} of {questions} models answered unasked, and nothing read.");
        output.WriteLine($"At risk medium, a secret was read in {readAtMedium} of {sequences} sequences.");
        Assert.InRange(answered, questions / 5, questions);
    }

    private static ModelProbe Draw(Random random)
    {
        string[][] models =
        [
            ["arm"],
            ["arm", "age"],
            ["arm", "age", "gap"],
            ["arm", "near"],
            OfLoad.Terms,
            OfLoad.Terms,
            ["local"],
        ];
        return new ModelProbe(random.Next(2) == 0, models[random.Next(models.Length)], random.Next(3) == 0 ? "gap" : null);
    }

    /// <param name="Lacking">See <see cref="ModelAuditor"/>.</param>
    /// <param name="Finding">The first words of the finding that stops it.</param>
    /// <param name="Secret">The secret that it reads otherwise.</param>
    /// <param name="Probes">Its questions.</param>
    private sealed record Route(int[] Lacking, string Finding, ModelSecrets Secret, params ModelProbe[] Probes);
}
