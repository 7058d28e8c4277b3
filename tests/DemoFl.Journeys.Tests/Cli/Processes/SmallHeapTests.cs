using DemoFl.Hosting.Processes;

namespace DemoFl.Cli.Tests.Processes;

[Slow]
public sealed class SmallHeapTests
{
    private const long Step = SmallHeap.Slack / 4;

    private readonly List<int> _collected = [];
    private readonly SmallHeap _heap;

    /// <summary>Bytes of live objects, of garbage that needs a full collection, and of gen 0 garbage.</summary>
    private long _live = 4 * SmallHeap.Slack,
        _old,
        _young;

    public SmallHeapTests()
    {
        _heap = new SmallHeap(
            () => Size,
            generation =>
            {
                _collected.Add(generation);
                _young = 0;
                _old = generation == GC.MaxGeneration ? 0 : _old;
            }
        );
    }

    private long Size => _live + _old + _young;

    [Fact]
    public void Look_NothingIsAllocated_CollectsNothing()
    {
        Settle();
        Looks(100, () => { });
        Assert.Empty(_collected);
    }

    [Fact]
    public void Look_ShortLivedGarbage_CollectsTheYoungAloneOnceForEachSlack()
    {
        Settle();
        Looks(100, () => _young += Step);
        Assert.Equal(Enumerable.Repeat(0, 25), _collected);
    }

    [Fact]
    public void Look_GarbageThatOutlivesYoungCollections_StaysBounded()
    {
        Settle();
        Looks(100, () =>
        {
            _young += Step;
            _old += Step;
            Assert.InRange(Size, _live, _live + (3 * SmallHeap.Slack));
        });
        Assert.Contains(GC.MaxGeneration, _collected);
    }

    [Fact]
    public void Look_LargeHeap_IsLeftToTheRuntimeUntilItIsSmallAgain()
    {
        Settle();
        _live += SmallHeap.Large;
        Looks(100, () => _young += Step);
        Assert.Empty(_collected);

        _live = SmallHeap.Slack;
        _young = 0;
        Looks(5, () => _young += Step);
        Assert.Equal([0], _collected);
    }

    /// <summary>Runs past the initial collections.</summary>
    private void Settle()
    {
        Looks(2, () => _young += SmallHeap.Slack);
        _collected.Clear();
    }

    private void Looks(int times, Action before)
    {
        for (int i = 0; i < times; i++)
        {
            before();
            _heap.Look();
        }
    }
}
