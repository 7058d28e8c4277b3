namespace DemoFl.Learning.Tests.Threads;

public sealed class TeamTests
{
    private static readonly PartialWork<int[]> CountUnits = (in int[] counts, in Part part) =>
    {
        var (begin, end) = part.Of(counts.Length);
        for (var i = begin; i < end; i++) Interlocked.Increment(ref counts[i]);
    };

    [Theory]
    [InlineData(0, 50)]
    [InlineData(1, 1)]
    [InlineData(3, 5)]
    [InlineData(3, 50)]
    public void Run_AnyNumberOfHelpers_DoesEveryUnitOnce(int helpers, int units)
    {
        using var processors = new SemaphoreSlim(helpers);
        var team = new Team();
        var counts = new int[units];
        for (var run = 1; run <= 2_000; run++)
        {
            // Helpers come and go at any moment.
            if (run % 10 == 0) team.GiveBack(processors);
            else team.Borrow(processors);
            team.Run(counts, CountUnits, units);
            Assert.All(counts, count => Assert.Equal(run, count));
        }

        team.GiveBack(processors);
        Assert.Equal(helpers, processors.CurrentCount);
    }

    [Fact]
    public void Run_PartThatThrows_ThrowsWhenAllOthersAreDone()
    {
        using var processors = new SemaphoreSlim(2);
        var team = new Team();
        team.Borrow(processors);
        var counts = new int[40];

        Assert.Throws<InvalidDataException>(() => team.Run(
            counts,
            (in int[] state, in Part part) =>
            {
                CountUnits(state, part);
                if (part.Index == 1) throw new InvalidDataException();
            },
            counts.Length));

        Assert.All(counts, count => Assert.Equal(1, count));
        team.Run(counts, CountUnits, counts.Length);
        Assert.All(counts, count => Assert.Equal(2, count));
        team.GiveBack(processors);
    }

    [Fact]
    public void Borrow_SomebodyWaits_LetsHimIn()
    {
        using var processors = new SemaphoreSlim(1);
        var team = new Team();
        team.Borrow(processors);
        var waiting = processors.WaitAsync();
        Assert.False(waiting.IsCompleted);

        team.Borrow(processors);

        Assert.True(waiting.IsCompletedSuccessfully);
        team.GiveBack(processors);
        Assert.Equal(0, processors.CurrentCount);
    }
}
