namespace DemoFl.Analytics.Tests.Audit;

/// <summary>
/// No curves of a project with default terms give a planted patient's time. <c>scripts/differential disclosure 20 0 curves</c> draws more.
/// </summary>
[Slow]
public sealed class CurveAuditTests(ITestOutputHelper output)
{
    private static readonly CurveProbe Plain = new("c");

    private static readonly Dictionary<string, (CurveRules Without, CurveProbe[] Probes)> Routes = new()
    {
        ["one curve"] = (CurveRules.ExactCurves, [Plain]),
        ["neighbouring times"] = (CurveRules.PoolingAlone, [Plain with { Aim = -1 }, Plain with { Aim = 0 }]),
        ["a shifted time"] = (CurveRules.PoolingAlone, [Plain with { Aim = 0 }, Plain with { Aim = 0, Shift = 1 }]),
        ["two groups"] = (CurveRules.PoolingAlone, [Plain with { Where = "a", Aim = 0 }, Plain with { Where = "near", Aim = 0 }]),
    };

    public static TheoryData<string> Names => [.. Routes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_AKnownRoute_SucceedsOnlyWithoutTheDefaultRules(string route)
    {
        var (without, probes) = Routes[route];
        var table = new PlantedTable(seed: 1, oddShare: 1);
        var inProject = new CurveAuditor(table, CurveRules.Project);

        Assert.True(await new CurveAuditor(table, without).ReadsAsync(probes));
        Assert.False(await inProject.ReadsAsync(probes));
        Assert.NotEqual(0, inProject.Answered);
    }

    [Fact]
    public async Task Run_DrawnSequences_ReadNobody()
    {
        int sequences = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 1;
        var read = Enum.GetValues<CurveRules>().ToDictionary(rules => rules, _ => new List<int>());
        int questions = 0;
        int answered = 0;
        foreach (int seed in Enumerable.Range(TestSeeds.First, sequences))
        {
            var probes = Draw(new Random(seed));
            questions += probes.Length;
            foreach (var (rules, seeds) in read)
            {
                var auditor = new CurveAuditor(new PlantedTable(seed), rules);
                seeds.AddRange(await auditor.ReadsAsync(probes) ? [seed] : []);
                answered += rules == CurveRules.Project ? auditor.Answered : 0;
            }
        }

        output.WriteLine($"{answered} of {questions} questions answered unasked with default terms.");
        output.WriteLine($"Read in {sequences} sequences: {string.Join(", ", read.Select(of => $"{of.Key} {of.Value.Count}"))}");
        Assert.Empty(read[CurveRules.Project]);
        Assert.InRange(answered, questions / 4, questions);
    }

    private static CurveProbe[] Draw(Random random)
    {
        string[] flags = ["a", "near", "b", "opposite", "left", "either"];
        return [.. Enumerable.Range(0, random.Next(3, 7)).Select(_ => One())];

        CurveProbe One() =>
            Plain with
            {
                By = random.Next(4) == 0 ? flags[random.Next(2, 4)] : null,
                Where = random.Next(3) == 0 ? flags[random.Next(2)] : null,
                Competing = random.Next(6) == 0 ? flags[random.Next(4, 6)] : null,
                Aim = random.Next(4) == 0 ? null : -random.Next(2),
                Shift = random.Next(6) == 0 ? 1 : 0,
            };
    }
}
