namespace DemoFl.Privacy.Tests.Noise;

public sealed class CountNoiseTests
{
    private readonly CountNoise _noise = new([.. Enumerable.Range(0, 32).Select(i => (byte)i)]);

    /// <summary>Otherwise a server could average out the noise by repeating the query.</summary>
    [Fact]
    public void Of_TheSameRowsOfTheSameCell_IsTheSameHoweverOftenItIsAsked()
    {
        long[] first = [.. Enumerable.Range(0, 100).Select(cell => _noise.Of(1, (ulong)cell, 3))];
        Assert.Equal(first, Enumerable.Range(0, 100).Select(cell => _noise.Of(1, (ulong)cell, 3)));
        Assert.True(first.Distinct().Count() > 3);
    }

    /// <summary>Otherwise unchanged cells would reveal the categories that a new patient is not in.</summary>
    [Fact]
    public void Of_AChangedColumn_IsOtherNoiseInAllCells()
    {
        int same = Enumerable.Range(0, 1_000).Count(cell => _noise.Of(1, (ulong)cell, 3) == _noise.Of(2, (ulong)cell, 3));
        Assert.InRange(same, 200, 450);
    }

    /// <summary>A sum over fewer parties has less noise, so more counts can be revealed.</summary>
    [Fact]
    public void Threshold_OfMoreParties_IsHigher()
    {
        long[] thresholds = [.. new[] { 1, 3, 20, 1_000 }.Select(parties => new SmallestCount(10, parties).Threshold())];
        Assert.Equal(thresholds.Order(), thresholds);
        Assert.InRange(thresholds[0], 20, 30);
        Assert.False(new SmallestCount(10, 3).IsReachedBy(10));
        Assert.True(new SmallestCount(10, 3).IsReachedBy(40));
    }
}
