using Xunit.Abstractions;

namespace DemoFl.Jobs.Tests.Audit;

/// <summary>
/// No sequence of questions at level strict gives a planted patient's value. <c>scripts/differential disclosure</c> draws more.
/// </summary>
public sealed class AuditorTests(ITestOutputHelper output)
{
    private static readonly Dictionary<string, Probe[]> Routes = new()
    {
        ["one model"] = [new("formula", ["a", "near"])],
        ["one model of numbers"] = [new("target", ["a", "count"])],
        ["an interaction"] = [new("formula", ["a", "b", "both", "a:b"])],
        ["two tables"] = [new("table", ["a"]), new("table", ["near"])],
        ["three tables"] = [new("table", ["left"]), new("table", ["right"]), new("table", ["either"])],
        ["a refused model first"] = [new("target", ["a", "near"]), new("table", ["a"]), new("table", ["near"])],
        ["curves first"] = [new("survival", ["a", "near"]), new("table", ["a"]), new("table", ["near"])],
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

    [Fact]
    public async Task Run_TheAdmittedGaps_AreCountedApart()
    {
        var auditor = new Auditor(new PlantedTable(seed: 1, oddShare: 1));

        Assert.Equal(Finding.FirstReading, await auditor.RunAsync(new Probe("table", ["c"], Reading.Bounded)));
        Assert.Equal(Finding.LocallyAlone, await auditor.RunAsync(new("table", ["rural"]), new("table", ["urban"])));
    }

    [Fact]
    public async Task Run_DrawnSequences_RecoverNobody()
    {
        int sequences = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 8;
        var (findings, questions, answered) = (new List<(int Seed, Finding Finding)>(), 0, 0);
        for (int seed = 0; seed < sequences; seed++)
        {
            var (random, auditor) = (new Random(seed), new Auditor(new PlantedTable(seed)));
            Probe[] probes = [.. Enumerable.Range(0, random.Next(2, 7)).Select(_ => Draw(random))];
            findings.Add((seed, await auditor.RunAsync(probes)));
            (questions, answered) = (questions + probes.Length, answered + auditor.Answered);
            if (findings[^1].Finding >= Finding.Recovered)
            {
                output.WriteLine(
                    $"Seed {seed}, {findings[^1].Finding}: {string.Join("; ", probes.Select(probe => $"{probe} ({probe.Reading})"))}"
                );
            }
        }

        output.WriteLine($"{answered} of {questions} questions answered. {string.Join(", ", findings.CountBy(found => found.Finding))}");
        Assert.DoesNotContain(findings, found => found.Finding >= Finding.Recovered);
        Assert.InRange(answered, questions / 3, questions);
    }

    private static Probe Draw(Random random)
    {
        var reading = random.Next(5) == 0 ? (Reading)random.Next(1, 5) : Reading.Plain;
        string[] flags =
        [
            .. PlantedTable.Flags,
            .. reading is Reading.Regrouped or Reading.RegroupedOtherwise ? ["age", "age", "age"] : (string[])[],
        ];
        string[] terms = [.. random.GetItems([.. flags, .. PlantedTable.Numbers], random.Next(1, 5)).Distinct()];
        string by = flags[random.Next(flags.Length)];
        return random.Next(23) switch
        {
            < 8 => new("table", [by, .. terms.Except([by]).Take(random.Next(3))], reading),
            < 11 when terms is [var a, var b, ..] => new("formula", [.. terms, $"{a}:{b}"], reading),
            < 14 => new("formula", terms, reading),
            < 16 => new("strata", terms, reading),
            < 19 => new("target", terms, reading),
            19 => new("survival", [by, random.GetItems(PlantedTable.Flags.Except([by]).ToArray(), 1)[0]], reading),
            < 22 => new("predictor", [.. terms.Prepend(random.Next(2) == 0 ? "count" : by).Distinct()], reading),
            _ => new("statistics", [], reading),
        };
    }
}
