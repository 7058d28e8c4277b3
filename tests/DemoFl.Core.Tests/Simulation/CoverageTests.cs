using System.Globalization;

namespace DemoFl.Simulation.Tests;

/// <summary>The seeds do to federations what they are meant to do.</summary>
[Slow]
public class CoverageTests
{
    private const int Seeds = 1500;
    private const int SeedsOfBlock = 50;

    private static readonly Lazy<Tally> Counted = new(CountUntilCovered);

    private static readonly string[] Kinds =
    [
        .. Enum.GetNames<Faults>().Where(n => n != nameof(Faults.None)), .. Enum.GetNames<Trouble>(),
        .. Enum.GetNames<Tampering>().Where(n => n != nameof(Tampering.None)),
        .. new[] { RoundStage.Uploading, RoundStage.Intersecting, RoundStage.Agreeing, RoundStage.Closing, RoundStage.Releasing }
            .Select(s => $"leader lost while {s}"),
        "reorganisations completed", "slots handed on", "leader sets voted for", "replacements pressed for", "accomplices answered Seed", "accomplices answered Announcement",
        "second nonces announced", "waits for acceptable leaders", "replacements without data",
        "early closings of all parties", "early closings with absent parties", "early sums released to an evil server",
        "closings in attempt 2 after an early one", "closings in attempt 3 after an early one",
        "updates kept from an earlier round", "waits for the last round's parties",
        "calibrations in round 0", "calibrations in later rounds", "leaders replaced in round 0",
        "overflows", "overflows with an evil server", "commits after an overflow", "views of an overflow and its repeat",
        "evaluations", "final evaluations skipped",
        "seeds that gave up, as they must or may", "seeds that succeeded", "seeds with an evil server", "views with a sum", "views beyond c + R",
    ];

    public static TheoryData<string> Everything => [.. Kinds];

    [Fact]
    public void Run_SeedsWithLocks_CoverEveryKindOfRelease()
    {
        var report = new Campaign(Subject.Federation, keepsGoing: true)
            .Run(LockPlan.FirstSeed, LockPlan.FirstSeed + 199, TimeSpan.MaxValue, Environment.ProcessorCount, CancellationToken.None);

        string[] kinds =
        [
            "keys after folded locked sums", "differences after folded locked sums",
            "keys after uploaded locked sums", "differences after uploaded locked sums", "whole sums after uploaded locked sums",
            "immediate releases", "immediate releases to an evil server",
        ];
        Assert.Null(report.Failure);
        Assert.All(kinds, kind => Assert.True(report.Tally.Of(kind) > 0, kind));
    }

    [Fact]
    public void Run_SeedsWithCode_ReleasePartiesThatRequireItsTerms()
    {
        var report = new Campaign(Subject.Federation, keepsGoing: true)
            .Run(CodePlan.FirstSeed, CodePlan.FirstSeed + 39, TimeSpan.MaxValue, Environment.ProcessorCount, CancellationToken.None);

        Assert.Null(report.Failure);
        Assert.True(report.Tally.Of("releases of a party that requires signed code") > 0);
    }

    [Theory]
    [MemberData(nameof(Everything))]
    public void Run_ManySeeds_Cover(string what) =>
        Assert.True(Counted.Value.Of(what) > 0, string.Create(CultureInfo.InvariantCulture, $"{what} did not happen in {Seeds} seeds"));

    private static Tally CountUntilCovered()
    {
        var tally = new Tally();
        for (ulong first = 0; first < Seeds && Kinds.Any(kind => tally.Of(kind) == 0); first += SeedsOfBlock)
        {
            var report = new Campaign(Subject.Federation, keepsGoing: true)
                .Run(first, first + SeedsOfBlock - 1, TimeSpan.MaxValue, Environment.ProcessorCount, CancellationToken.None);
            tally.Add(report.Tally);
        }

        return tally;
    }
}
