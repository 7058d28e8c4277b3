using DemoFl.Analytics.Tests.Levels;
using DemoFl.Consent;

namespace DemoFl.Analytics.Tests.Studies;

public sealed class PersonRequestTests : InMemoryFolderTests
{
    private const string Question = "table-one columns=y level=audited";

    /// <summary>Sixty persons with three rows each, under a name that says nothing.</summary>
    private Hospitals Sites => field ??= new(Folder, Hospitals.Schema, [TableOf(1), TableOf(2), TableOf(3)]);

    [Theory]
    [InlineData(true, 180)]
    [InlineData(false, 300)]
    public async Task Node_FindsPersons_CountsByThemUntilItsOwnerDecides(bool confirms, long persons)
    {
        Assert.Equal(180, (long)(await Sites.AskAsync(Question)).Details["persons"]!);
        var approvals = Sites.SourceOf(0).Approvals;

        approvals.Decide(Assert.Single(approvals.All), confirms ? RequestState.Approved : RequestState.Denied);

        await Sites.AskAsync(Question);
        Assert.NotEqual(RequestState.Pending, Assert.Single(approvals.All).State);
        Assert.Equal(persons, (long)(await Sites.AskAsync(Question)).Details["persons"]!);
        new PersonFile("age").Write(Sites.SourceOf(0).Book);
        Assert.Empty(approvals.All);
    }

    [Fact]
    public async Task Node_UnderAnEpsilon_SendsTheSameAndAsksNothing()
    {
        await Sites.AskAsync("statistics epsilon=1");
        long[] detected = [.. Sites.Seen.SelectMany(round => round.Sum)];
        Assert.Empty(Sites.SourceOf(0).Approvals.All);

        new PersonFile("").Write(Sites.SourceOf(0).Book);
        await Sites.AskAsync("statistics epsilon=1");

        Assert.Equal(detected, Sites.Seen.SelectMany(round => round.Sum));
    }

    private static string[] TableOf(int seed)
    {
        var random = new Random(seed);
        var persons = Enumerable.Range(0, 60).Select(person => $"{person},{random.Next(20, 90)},,cook,{"fm"[random.Next(2)]}");
        return ["eid,age,load,job,sex,y", .. persons.SelectMany(_ => Enumerable.Range(0, 3), (person, _) => $"{person},{random.Next(99)}")];
    }
}
