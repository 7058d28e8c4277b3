using DemoFl.Analytics.Projects;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Audit;

/// <summary>
/// Inside a project, the auditor reads a planted patient's value only through a finding that the project's request states, and that the
/// patient's site has logged. <c>scripts/differential disclosure 20 0 project</c> draws more sequences.
/// </summary>
[Slow]
public sealed class ProjectAuditTests(ITestOutputHelper output) : InMemoryFolderTests
{
    /// <summary>The first words of each finding that has let the auditor read a value, and the request's words for it.</summary>
    private static readonly Dictionary<string, string> Stated = new()
    {
        ["Missing values happen to set apart"] = "persons set apart by a missing",
        ["Rare or extreme values set apart"] = "rare or extreme value, or by a rare combination of values",
        ["Some groups differ by only"] = "groups or conditions that differ by two or more persons",
        ["A model has a random intercept"] = "random intercepts",
    };

    [Theory]
    [InlineData("one model", "Recovered")]
    [InlineData("the groups of one size", "Recovered")]
    [InlineData("a filter", "TellingRefusal")]
    [InlineData("regrouping", "Nothing")]
    public async Task Run_AKnownRoute_SucceedsOnlyAsTheRequestStates(string route, string finding)
    {
        var audit = await AuditAsync(new PlantedTable(seed: 1, oddShare: 1), AuditorTests.Routes[route]);

        Assert.Equal((Enum.Parse<Finding>(finding), null), (audit.AtMedium, audit.Fault));
    }

    [Fact]
    public async Task Run_DrawnSequences_SucceedOnlyAsTheRequestStates()
    {
        int sequences = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_SEQUENCES"), out int asked) ? asked : 1;
        List<Audit> audits = [];
        foreach (int seed in Enumerable.Range(TestSeeds.First, sequences))
        {
            // The project's schema fixes each column's reading, so any other one would only be refused.
            var random = new Random(seed);
            var drawn = Enumerable.Repeat(random, int.MaxValue).Select(Probe.Draw);
            Probe[] probes = [.. drawn.Where(probe => probe.Reading is Reading.Plain or Reading.WithCentres).Take(random.Next(2, 7))];
            var audit = await AuditAsync(new PlantedTable(seed, visits: seed % 4 == 3 ? AuditorTests.Visits : 1), probes);
            audits.Add(audit);
            if (audit.AtMedium != Finding.Nothing)
            {
                output.WriteLine($"Seed {seed}, {audit}: {string.Join("; ", probes.AsEnumerable())}");
            }
        }

        int questions = audits.Sum(audit => audit.Questions);
        int answered = audits.Sum(audit => audit.Answered);
        output.WriteLine($"{answered} of {questions} questions answered unasked at risk medium.");
        output.WriteLine($"At risk medium: {string.Join(", ", audits.CountBy(audit => audit.AtMedium))}");
        var repeated = audits.Select(audit => audit.AtLow).OfType<Finding>();
        output.WriteLine($"Those with a finding, again at risk low: {string.Join(", ", repeated.CountBy(finding => finding))}");
        output.WriteLine($"Read through: {string.Join(", ", audits.CountBy(audit => audit.Through).Where(count => count.Key != ""))}");
        Assert.DoesNotContain(audits, audit => audit.Fault is not null);
        Assert.InRange(answered, questions / 3, questions);
    }

    private static bool Reads(Finding? finding) => finding is Finding.Recovered or Finding.LocallyAlone;

    /// <summary>A sequence that finds anything is repeated at risk low, to see whether a medium risk is the cause.</summary>
    private async Task<Audit> AuditAsync(PlantedTable table, Probe[] probes)
    {
        var auditor = new Auditor(table) { ProjectRisk = Risk.Medium };
        var atMedium = await auditor.RunAsync(probes);
        Finding? atLow = atMedium == Finding.Nothing ? null : await new Auditor(table) { ProjectRisk = Risk.Low }.RunAsync(probes);
        string[] logged = [.. Stated.Keys.Where(words => auditor.Passed.Any(found => found.StartsWith(words, StringComparison.Ordinal)))];
        string through = Reads(atMedium) ? string.Join(" and ", logged) : "";
        return new Audit(probes.Length, auditor.Answered, atMedium, atLow, through) { Fault = FaultOf(atMedium, atLow, logged) };
    }

    private string? FaultOf(Finding atMedium, Finding? atLow, string[] logged)
    {
        if (Reads(atLow) || atLow == Finding.Unapproved)
        {
            return "it succeeds at risk low, whose request states no such finding";
        }

        if (Reads(atMedium) && logged is [])
        {
            return "the patient's site has logged no finding that explains it";
        }

        var request = ProjectWords.RequestOf(ProjectSites.TermsOf(Folder, Risk.Medium), persons: "");
        var needed = Reads(atMedium) ? logged.Select(finding => Stated[finding]).Append("compute that person's exact values") : [];
        needed = atMedium == Finding.TellingRefusal ? ["Whether a question waits for you depends on your rows"] : needed;
        var unstated = needed.Where(words => !request.Details.Any(line => line.Contains(words, StringComparison.Ordinal)));
        return unstated.Select(words => $"the request does not state: {words}").FirstOrDefault();
    }

    private sealed record Audit(int Questions, int Answered, Finding AtMedium, Finding? AtLow, string Through)
    {
        public string? Fault { get; init; }
    }
}
