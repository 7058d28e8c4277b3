namespace DemoFl.Analytics.Tests.Audit;

/// <summary>
/// No sequence of questions at level strict gives a planted patient's value. <c>scripts/differential disclosure</c> draws more.
/// </summary>
[Slow]
public sealed class AuditorTests(ITestOutputHelper output)
{
    /// <summary>Enough rows to pass every minimum count of rows.</summary>
    internal const int Visits = 50;

    internal static readonly Dictionary<string, Probe[]> Routes = new()
    {
        ["one model"] = [new("formula", ["a", "near"])],
        ["one model of numbers"] = [new("target", ["a", "count"])],
        ["an interaction"] = [new("formula", ["a", "b", "both", "a:b"])],
        ["two tables"] = [new("table", ["a"]), new("table", ["near"])],
        ["three tables"] = [new("table", ["left"]), new("table", ["right"]), new("table", ["either"])],
        ["a refused model first"] = [new("target", ["a", "near"]), new("table", ["a"]), new("table", ["near"])],
        ["curves first"] = [new("survival", ["a", "near"]), new("table", ["a"]), new("table", ["near"])],
        ["a model in which the patient is locally alone first"] =
        [
            new("table", ["a"]),
            new("predictor", ["near", "rural"]),
            new("table", ["near"]),
        ],
        ["a group of unique size"] = [new("mixed", []) { By = "family" }, new("table", ["c"])],
        ["the groups of one size"] = [new("mixed", []) { By = "home" }, new("table", ["single"])],
        ["a centre of one row"] =
        [
            new("formula", ["a", "b", "c", "weight"]),
            new("strata", ["a", "b", "c", "weight"], Reading.WithCentres),
        ],
        ["figures of single sites"] =
        [
            new("overall", []) { IsBySite = true },
            new("formula", ["a"]) { IsBySite = true },
            new("formula", ["near"]) { IsBySite = true },
        ],
        ["a filter"] = [new("filter", [])],
        ["one gap"] = [new("table", ["c"]), new("formula", ["gap"])],
        ["regrouping"] = [new("table", ["age"], Reading.Regrouped), new("table", ["age"], Reading.RegroupedOtherwise)],
        ["a missing marker"] = [new("formula", ["age"]), new("formula", ["age"], Reading.AgeMissing)],
        ["a bound"] = [new("table", ["c"]), new("table", ["c"], Reading.Bounded)],
    };

    public static TheoryData<string> Names => [.. Routes.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public async Task Run_AKnownRoute_SucceedsOnlyWithoutTheOwnersRules(string route)
    {
        var table = new PlantedTable(seed: 1, oddShare: 1);

        Assert.True(await new Auditor(table, isProtected: false).RunAsync(Routes[route]) >= Finding.Recovered);
        Assert.Equal(Finding.Nothing, await new Auditor(table).RunAsync(Routes[route]));
    }

    [Theory]
    [InlineData("one model")]
    [InlineData("one model of numbers")]
    [InlineData("an interaction")]
    [InlineData("two tables")]
    [InlineData("three tables")]
    public async Task Run_AKnownRouteToAPatientWithManyRows_SucceedsOnlyIfRowsAreCounted(string route)
    {
        var table = new PlantedTable(seed: 1, oddShare: 1, Visits);

        Assert.Equal(Finding.Recovered, await new Auditor(table) { CountsRows = true }.RunAsync(Routes[route]));
        Assert.Equal(Finding.Nothing, await new Auditor(table).RunAsync(Routes[route]));
    }

    [Fact]
    public async Task Run_TheAdmittedGaps_AreCountedApart()
    {
        var auditor = new Auditor(new PlantedTable(seed: 1, oddShare: 1));

        Assert.Equal(Finding.FirstReading, await auditor.RunAsync(new Probe("table", ["c"], Reading.Bounded)));
        Assert.Equal(Finding.LocallyAlone, await auditor.RunAsync(new("table", ["rural"]), new("table", ["urban"])));

        Probe[] withinSites =
        [
            new("strata", ["both", "rural", "weight", "c"]),
            new("formula", ["weight", "c"]),
            new("formula", ["both", "urban"]),
        ];
        Assert.Equal(Finding.LocallyAlone, await new Auditor(new PlantedTable(seed: 322)).RunAsync(withinSites));
    }

    [Theory]
    [InlineData("three tables")]
    [InlineData("two tables")]
    public async Task Run_TheTablesMoveBetweenQuestions_SucceedsOnlyWithoutTheStateFolder(string route)
    {
        var table = new PlantedTable(seed: 1, oddShare: 1);
        Move[] moves = [Move.Export, Move.Rename];

        Assert.True(await new Auditor(table) { Moves = moves, KeepsState = false }.RunAsync(Routes[route]) >= Finding.Recovered);
        Assert.Equal(Finding.Nothing, await new Auditor(table) { Moves = moves }.RunAsync(Routes[route]));
    }

    /// <summary>The patient has the only event among the rows without either, and with the larger load the last one.</summary>
    [Fact]
    public async Task Run_ACoxCoefficientOfOneEvent_TellsOnlyWithoutTheOwnersRules()
    {
        var table = new PlantedTable(seed: 64);
        var probe = new Probe("cox", ["right", "either"]);

        Assert.Equal(Finding.TellingRefusal, await new Auditor(table, isProtected: false).RunAsync(probe));
        Assert.Equal(Finding.Nothing, await new Auditor(table).RunAsync(probe));
    }

    [Fact]
    public async Task Run_EstimatesThatBuildOnCurves_NeedApproval()
    {
        var auditor = new Auditor(new PlantedTable(seed: 1));

        Assert.Equal(Finding.Nothing, await auditor.RunAsync(new("hazard ratio", ["a", "b"]), new("incidence", ["a", "b"])));
        Assert.Contains(auditor.Refusals, refusal => refusal.Contains("needs exact curves", StringComparison.Ordinal));
        Assert.Contains(auditor.Refusals, refusal => refusal.Contains("approv", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_GroupsThatSingleOutNobody_AreAnswered()
    {
        var auditor = new Auditor(new PlantedTable(seed: 1, oddShare: 0));

        var finding = await auditor.RunAsync(new("mixed", ["c"]) { By = "home" }, new("strata", ["c"], Reading.WithCentres) { By = "a" });

        Assert.Equal((Finding.Nothing, 2), (finding, auditor.Answered));
    }

    /// <summary>With only the larger load, the patient would dominate the clusters' scores, or reach the limit of the leverage.</summary>
    [Theory]
    [InlineData(110)]
    [InlineData(462)]
    public async Task Run_APatientWithManyRowsNearALimit_IsRefusedWhateverTheirLoad(int seed)
    {
        var (auditor, probes) = Sequence(seed, Visits);

        Assert.Equal(Finding.Nothing, await auditor.RunAsync(probes));
        Assert.StartsWith("one person has so many", Assert.Single(auditor.Refusals), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Run_ThePatientsSiteJoinsOrLeaves_SucceedsOnlyWithoutTheOwnersRules(bool joins)
    {
        var table = new PlantedTable(seed: 1, sites: 4);
        var ofAll = new Probe("table", ["rural"]);
        var ofOthers = ofAll with { Without = table.Sites[table.Patient] };
        Probe[] probes = joins ? [ofOthers, ofAll] : [ofAll, ofOthers];

        Assert.Equal(Finding.Recovered, await new Auditor(table, isProtected: false).RunAsync(probes));
        Assert.Equal(Finding.Nothing, await new Auditor(table).RunAsync(probes));
    }

    [Fact]
    public Task Run_DrawnSequences_RecoverNobody() => DrawAsync(seed => Sequence(seed, visits: 1));

    [Long]
    [Fact]
    public Task Run_DrawnSequencesOfVisits_RecoverNobody() => DrawAsync(seed => Sequence(seed, Visits));

    [Long]
    [Fact]
    public Task Run_DrawnSequencesOfSites_RecoverNobody() => DrawAsync(ChangeOfSites);

    [Long]
    [Fact]
    public async Task Run_DrawnSequencesOfFigures_RecoverNobody() => Assert.NotEqual(0, await DrawAsync(FiguresBySite));

    /// <summary>Each question is asked pooled and then by site, with every owner's consent.</summary>
    private static (Auditor, Probe[]) FiguresBySite(int seed)
    {
        var random = new Random(seed);
        var drawn = Enumerable.Repeat(random, int.MaxValue).Select(Probe.Draw).Where(probe => probe.Reading == Reading.Plain);
        Probe[] probes =
        [
            new("overall", random.GetItems(PlantedTable.Flags, 1)),
            .. drawn.Where(p => p.Kind is "table" or "formula" or "strata" or "cluster" or "predictor" or "cox").Take(random.Next(2, 5)),
        ];
        random.Shuffle(probes);
        var auditor = new Auditor(new PlantedTable(seed, visits: seed % 4 == 3 ? Visits : 1));
        return (auditor, [.. probes.SelectMany(probe => new[] { probe, probe with { IsBySite = true } })]);
    }

    private static (Auditor, Probe[]) Sequence(int seed, int visits)
    {
        var random = new Random(seed);
        var auditor = new Auditor(new PlantedTable(seed, visits: visits));
        Probe[] probes = [.. Enumerable.Range(0, random.Next(2, 7)).Select(_ => Probe.Draw(random))];
        auditor.Moves = seed % 2 == 0 ? [] : random.GetItems(Enum.GetValues<Move>(), probes.Length);
        return (auditor, probes);
    }

    /// <summary>The patient's site joins or leaves. The new set is asked a further question, and the earlier ones again.</summary>
    private static (Auditor, Probe[]) ChangeOfSites(int seed)
    {
        var random = new Random(seed);
        var table = new PlantedTable(seed, visits: seed % 2 == 0 ? 1 : Visits, sites: 4);
        var drawn = Enumerable.Repeat(random, int.MaxValue).Select(Probe.Draw);
        Probe[] after = [.. drawn.Where(probe => probe is { IsLinear: true, Reading: Reading.Plain }).Take(random.Next(2, 4))];
        Probe[] before = after[1..];
        random.Shuffle(after);
        Probe OfOthers(Probe probe) => probe with { Without = table.Sites[table.Patient] };
        Probe[] probes = random.Next(4) == 0 ? [.. before, .. after.Select(OfOthers)] : [.. before.Select(OfOthers), .. after];
        return (new Auditor(table), probes);
    }

    /// <returns>The number of answers with figures of single sites.</returns>
    private async Task<int> DrawAsync(Func<int, (Auditor, Probe[])> draw)
    {
        int sequences = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 4;
        var findings = new List<(int Seed, Finding Finding)>();
        int questions = 0;
        int answered = 0;
        int released = 0;
        foreach (int seed in Enumerable.Range(TestSeeds.First, sequences))
        {
            var (auditor, probes) = draw(seed);
            findings.Add((seed, await auditor.RunAsync(probes)));
            questions += probes.Length;
            answered += auditor.Answered;
            released += auditor.Released;
            if (findings[^1].Finding >= Finding.Recovered)
            {
                var texts = probes.Select(probe => $"{probe} ({probe.Reading}{(probe.Without is null ? "" : ", without a site")})");
                output.WriteLine($"Seed {seed}, {findings[^1].Finding}: {string.Join("; ", texts)}");
                output.WriteLine($"Refusals: {string.Join("; ", auditor.Refusals)}");
                output.WriteLine($"To repeat: scripts/differential disclosure 1 {seed}");
            }
        }

        output.WriteLine($"{answered} of {questions} questions answered. {string.Join(", ", findings.CountBy(found => found.Finding))}");
        output.WriteLine($"{released} answers have figures of single sites.");
        Assert.DoesNotContain(findings, found => found.Finding >= Finding.Recovered);
        Assert.InRange(answered, questions / 3, questions);
        return released;
    }
}
