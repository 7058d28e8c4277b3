using DemoFl.Measurements.Figures.Elections;

namespace DemoFl.Measurements.Tests.Figures;

[Long]
public class ElectionRunTests
{
    /// <summary>Real institutions: what each kind comes to is known but for how many stand before the votes are in.</summary>
    [Fact]
    public async Task RunAsync_FourInstitutions_SeesTwoElectionsAndCountsTheWordsOfOne()
    {
        const int N = 4;
        var run = await ElectionRun.RunAsync(N, CancellationToken.None);

        Assert.All([run.Start, run.Death], t => Assert.True(0 < t.Coordinator && t.Coordinator < t.Leaders && t.Leaders < t.Round, $"{t}"));
        Assert.Equal(N, run.Words[ElectionWord.Vote].Messages);
        Assert.Equal(2 * N, run.Words[ElectionWord.Notice].Messages);
        Assert.Equal(4 * (N - 1), run.Words[ElectionWord.Agreement].Messages);
        Assert.InRange(run.Words[ElectionWord.Recommendation].Messages, 3 * (N - 1), N * (N - 1));
    }

    [Fact]
    public void Record_RunAfterRun_KeepsEachAndSumsItsWords()
    {
        var words = Enum.GetValues<ElectionWord>().ToDictionary(w => w, w => new Tally((int)w, 10));
        var run = new ElectionRun(0.5, new Takeover(1, 2, 3, 0.1), new Takeover(4, null, null, 0.2), words, Load: 7);

        var point = ElectionPoint.None(3).With(run).With(run with { Load = null, Listening = 0.7 });

        Assert.Equal([0.5, 0.7], point.Listening);
        Assert.Equal([3.0, 3.0], point.Start.Round);
        Assert.Equal([4.0, 4.0], point.Death.Coordinator);
        Assert.Empty(point.Death.Leaders);
        Assert.Equal([7.0], point.Load);
        Assert.Equal([6.0, 6.0], point.Messages());
        Assert.Equal([40.0, 40.0], point.Bytes());
    }
}
