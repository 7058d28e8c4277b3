using DemoFl.Measurements.Bench.Ledgers;

namespace DemoFl.Measurements.Tests.Bench;

[Long]
public sealed class LedgerCourseTests
{
    /// <summary>Deterministic: there is no noise, and the Byzantine parties always send the same vector.</summary>
    [Fact]
    public void Model_WithoutVotes_IsThatWithVotesBitByBit()
    {
        var course = new LedgerCourse(LedgerSuite.SyntheticOf(seed: 1), Holders: 12, new AggregationRule(RuleKind.Nearest, 9), Rounds: 5)
        {
            Byzantine = 2,
            CreateByzantine = (index, key, examples) => new NoiseAttacker(index, key, examples, sigma: 200, isColluding: true),
        };
        float[] voted = course.Model().ToTensors();
        Assert.Contains(voted, weight => weight != 0);
        Assert.Equal(voted, (course with { HasVotes = false }).Model().ToTensors());
    }
}
