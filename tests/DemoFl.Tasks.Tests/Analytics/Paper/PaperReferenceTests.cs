using System.Globalization;
using DemoFl.Analytics.Tests.Levels;
using DemoFl.Analytics.Tests.Studies;
using DemoFl.Learning;

namespace DemoFl.Analytics.Tests.Paper;

/// <summary>
/// The further families, absolute risks and the rest of a survival analysis equal R on the pooled rows within 1e-6.
/// <c>scripts/differential paper</c> draws 200 cohorts.
/// </summary>
[Slow]
public sealed class PaperReferenceTests(ITestOutputHelper output) : InMemoryFolderTests
{
    private const double Tolerance = 1e-6;

    private readonly List<string> _failures = [];
    private double _largest;
    private int _questions;

    [RPackagesFact("survival", "sandwich", "MASS")]
    public Task Ask_DrawnCohorts_EqualsR() =>
        CompareAsync([.. Enumerable.Range(TestSeeds.First, Cohorts.Draws ?? 2).Select(seed => $"{seed}")]);

    [RPackagesFact("survival", "sandwich", "MASS")]
    public Task Ask_RealCohorts_EqualsR() => CompareAsync(Cohorts.Draws is null ? ["mgus2"] : ["mgus2", "rotterdam"]);

    [RPackagesFact("survival")]
    public Task Ask_RisksWithTiesAndWeights_HaveTheErrorsOfTheJackknife() => CompareAsync(["small"]);

    private async Task CompareAsync(string[] cohorts)
    {
        await Cohorts.RunRAsync("reference.R", [Folder.Path, .. cohorts]);
        foreach (string cohort in cohorts)
        {
            var sites = Cohorts.SitesOf(Folder, await File.ReadAllLinesAsync(Folder[$"{cohort}.rows"]));
            sites.KeepsBooks = false;
            foreach (string block in (await File.ReadAllTextAsync(Folder[$"{cohort}.txt"])).Trim().Split("\n\n"))
            {
                await CompareAsync(cohort, sites, block.Split('\n'));
            }
        }

        output.WriteLine($"{_questions} questions on {cohorts.Length} cohorts; the largest difference is {_largest:0.0e0}.");
        Assert.True(_failures is [], string.Join('\n', _failures.Take(25).Prepend($"{_failures.Count} differences:")));
    }

    private async Task CompareAsync(string cohort, Hospitals sites, string[] lines)
    {
        _questions++;
        try
        {
            var result = await sites.AskAsync($"{lines[0].Trim()} | level=audited");
            foreach (string[] line in lines.Skip(1).Select(line => line.Split(" | ")))
            {
                double[] expected = [.. line[2].Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture))];
                double[] actual = result.Column(line[0], line[1]);
                double difference = expected.Zip(actual, (one, other) => Math.Abs(one - other) / Math.Max(1, Math.Abs(one))).Max();
                _largest = Math.Max(_largest, difference);
                if (expected.Length != actual.Length || !(difference <= Tolerance) || actual.Any(double.IsNaN))
                {
                    _failures.Add($"{cohort}: {lines[0]}: {line[0]} {line[1]} is {string.Join(' ', actual)}, not {line[2]}");
                }
            }
        }
        catch (NoAnswerException refusal)
        {
            _failures.Add($"{cohort}: {lines[0]}: {refusal.Message}");
        }
    }
}
