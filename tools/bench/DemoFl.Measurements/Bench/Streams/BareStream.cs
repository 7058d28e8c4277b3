using System.Net;

namespace DemoFl.Measurements.Bench.Streams;

/// <summary>A connection to <see cref="BareServer"/> with one open stream, on which nothing moves.</summary>
internal sealed class BareStream : HttpContent
{
    private static readonly byte[] Word = [1];

    private readonly TaskCompletionSource _end = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HttpMessageInvoker _connection = new(new SocketsHttpHandler { UseProxy = false });

    public static async Task<IDisposable> OpenAsync(Uri server)
    {
        var stream = new BareStream();
        var request = new HttpRequestMessage(HttpMethod.Post, server)
        {
            Version = HttpVersion.Version20, VersionPolicy = HttpVersionPolicy.RequestVersionExact, Content = stream,
        };
        (await stream._connection.SendAsync(request, CancellationToken.None)).EnsureSuccessStatusCode();
        return stream;
    }

    protected override async Task SerializeToStreamAsync(Stream stream, TransportContext? context)
    {
        await stream.WriteAsync(Word);
        await stream.FlushAsync();
        await _end.Task;
    }

    protected override bool TryComputeLength(out long length)
    {
        length = 0;
        return false;
    }

    protected override void Dispose(bool disposing)
    {
        _end.TrySetResult();
        _connection.Dispose();
        base.Dispose(disposing);
    }
}
