using DemoFl.Wire.Connections;

namespace DemoFl.Wire.Tests;

public sealed class FetchedPartiesTests
{
    private static readonly ByteString Ids = ByteString.CopyFromUtf8("ids"),
        Others = ByteString.CopyFromUtf8("others");

    [Fact]
    public async Task OfAsync_NodesThatAskAtOnce_ShareOneFetchAndTheNextRoundHasItsOwn()
    {
        var fetched = new FetchedParties();
        var answer = new TaskCompletionSource<ByteString>();
        int fetches = 0;
        var asking = Task.WhenAll(
            Enumerable
                .Range(0, 3)
                .Select(_ => fetched.OfAsync(Samples.Run, 1, () => ++fetches == 1 ? answer.Task : Task.FromResult(Others), default))
        );

        answer.SetResult(Ids);

        Assert.All(await asking, ids => Assert.Same(Ids, ids));
        Assert.Same(Others, await fetched.OfAsync(Samples.Run, 2, () => Task.FromResult(Others), default));
        Assert.Same(Ids, await fetched.OfAsync(default, 2, () => Task.FromResult(Ids), default));
    }

    [Fact]
    public async Task OfAsync_FirstNodesFetchFails_TheNextOneAsksItself()
    {
        var fetched = new FetchedParties();
        var answer = new TaskCompletionSource<ByteString>();
        var first = fetched.OfAsync(Samples.Run, 1, () => answer.Task, default);
        var second = fetched.OfAsync(Samples.Run, 1, () => Task.FromResult(Ids), default);

        answer.SetException(new IOException());

        await Assert.ThrowsAsync<IOException>(() => first);
        Assert.Same(Ids, await second);
    }
}
