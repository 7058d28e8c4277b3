using DemoFl.Node.Rounds;

namespace DemoFl.Node.Tests.Rounds;

public sealed class ModelCallsTests
{
    private static readonly Hash256 Content = Hash256.Of("state"u8);

    private readonly List<string> _log = [];
    private readonly ModelCalls _calls;
    private Func<V1.VectorFrame?> _prefetched = () => Header(2);

    public ModelCallsTests() =>
        _calls = new ModelCalls(request =>
        {
            string name = request.Next ? "prefetch" : $"fetch {request.Round}";
            _log.Add(name);
            var frames = new FirstFrame(request.Next ? _prefetched : () => Header(request.Round));
            return new(frames, Task.FromResult(new Metadata()), () => default, () => [], () => _log.Add($"{name} disposed"));
        });

    [Theory]
    [InlineData(0)]
    [InlineData(5)]
    public async Task OpenAsync_Prefetched_MakesNoCall(ulong offset)
    {
        _prefetched = () => Header(2, offset);
        await PrefetchAsync();

        await OpenAsync(2, known: Content);

        Assert.Equal("fetch 1, prefetch", string.Join(", ", _log));
    }

    [Theory]
    [InlineData("expired")]
    [InlineData("broken")]
    [InlineData("of another round")]
    [InlineData("continues another state")]
    [InlineData("cancelled")]
    public async Task OpenAsync_UnusablePrefetch_FetchesAgain(string fault)
    {
        _prefetched = () =>
            fault switch
            {
                "expired" => null,
                "broken" => throw new RpcException(new Status(StatusCode.Unavailable, "reset")),
                "of another round" => Header(2),
                "continues another state" => Header(3, offset: 5),
                _ => Header(3),
            };
        await PrefetchAsync();
        if (fault == "cancelled")
        {
            _calls.Cancel();
        }

        await OpenAsync(3);

        Assert.Equal("fetch 1, prefetch, prefetch disposed, fetch 3", string.Join(", ", _log));
    }

    [Fact]
    public async Task OpenAsync_TheOpenRoundAgain_KeepsThePrefetch()
    {
        await PrefetchAsync();

        await OpenAsync(1);
        await OpenAsync(2);

        Assert.Equal("fetch 1, prefetch, fetch 1", string.Join(", ", _log));
    }

    [Fact]
    public void Prefetch_TaskThatNeverDownloaded_MakesNoCall()
    {
        _calls.Prefetch(new Round(1));

        Assert.Empty(_log);
    }

    private static V1.VectorFrame Header(ulong round, ulong offset = 0) =>
        new()
        {
            Header = new V1.VectorHeader
            {
                Key = new V1.VectorKey { Round = round },
                Offset = offset,
            },
        };

    private async Task PrefetchAsync()
    {
        await OpenAsync(1);
        _calls.Prefetch(new Round(1));
    }

    private async Task OpenAsync(ulong round, Hash256 known = default)
    {
        var call = await _calls.OpenAsync(new V1.ModelRequest { Round = round, Known = Field.Of(known) }, Content, default);
        Assert.Equal(round, call.ResponseStream.Current.Header.Key.Round);
    }

    private sealed class FirstFrame(Func<V1.VectorFrame?> read) : IAsyncStreamReader<V1.VectorFrame>
    {
        public V1.VectorFrame Current { get; private set; } = null!;

        public Task<bool> MoveNext(CancellationToken cancellationToken) => Task.FromResult((Current = read()!) is not null);
    }
}
