using System.Globalization;
using DemoFl.Analytics.Studies;
using DemoFl.Analytics.Tests.Levels;

namespace DemoFl.Analytics.Tests.Studies;

/// <summary>Models equal R's where a site's rows fill several segments, blocks and batches of event times, with a rest.</summary>
public sealed class LargeSiteTests : InMemoryFolderTests
{
    private const string Schema = """
        {"fields": [
          {"name": "arm", "type": "integer"}, {"name": "age", "type": "integer"}, {"name": "dose", "type": "number"},
          {"name": "w", "type": "integer"}, {"name": "ward", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "time", "type": "integer"}, {"name": "month", "type": "integer"}, {"name": "start", "type": "integer"},
          {"name": "died", "type": "integer"}]}
        """;

    private static readonly int[] Sizes = [35_001, 258, 700];

    private static readonly Dictionary<string, string[]> Expected = StudyReferenceTests.Read("expected-large.txt");

    /// <summary>The state of the generator that large.R has too.</summary>
    private long _state = 1;

    public static TheoryData<string> Questions => [.. Expected.Keys];

    [Theory]
    [MemberData(nameof(Questions))]
    public async Task Ask_AtAudited_EqualsR(string question)
    {
        Assert.True(Sizes[0] > 2 * RowSegments.Length);
        string[][] tables = Array.ConvertAll(Sizes, TableOf);
        var sites = new Hospitals(Folder, Schema, tables) { KeepsBooks = false };

        var result = await sites.AskAsync($"{question} | level=audited");

        Assert.All(Expected[question].Select(line => line.Split(" | ")), line =>
            Assert.Equal(
                line[2].Split(' ').Select(value => double.Parse(value, CultureInfo.InvariantCulture)),
                result.Column(line[0], line[1]),
                (expected, actual) => Math.Abs(expected - actual) <= 1e-7 * Math.Abs(expected)
            )
        );
    }

    [Fact]
    public void Select_WorkThatFailsInOneSegment_ThrowsItsException() =>
        Assert.Throws<InvalidDataException>(() =>
            RowSegments.Select(9 * RowSegments.Length, isParallel: true, (first, _) =>
                first == 5 * RowSegments.Length ? throw new InvalidDataException() : first
            )
        );

    private string[] TableOf(int rows) =>
        ["arm,age,dose,w,ward,time,month,start,died", .. Enumerable.Range(0, rows).Select(_ => Patient())];

    private string Patient()
    {
        long arm = Draw(2);
        long age = 30 + Draw(60);
        double dose = Draw(1000) / 100.0;
        long w = 1 + Draw(3);
        char ward = "abc"[(int)Draw(3)];
        long time = 1 + (Draw(1_000_000) / (1 + arm)) + (2000 * (90 - age));
        long start = Draw(time) * (w == 1 ? 1 : 0);
        int died = Draw(200) < 60 + age - (20 * arm) ? 1 : 0;
        return FormattableString.Invariant($"{arm},{age},{dose},{w},{ward},{time},{1 + (time / 30_000)},{start},{died}");
    }

    private long Draw(long limit)
    {
        _state = _state * 48271 % int.MaxValue;
        return _state % limit;
    }
}
