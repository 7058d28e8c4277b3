using DemoFl.Coordinator.Storage;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;

namespace DemoFl.Relay.Jobs;

/// <summary>Moves a job's file through a gRPC stream in pieces, in either direction.</summary>
internal static class JobFileStream
{
    public static async Task SendAsync(Stream content, Func<ByteString, Task> send, CancellationToken cancellation)
    {
        var buffer = new byte[WireLimits.PieceBytes];
        content.Position = 0;
        for (int count; (count = await content.ReadAsync(buffer, cancellation)) > 0; )
        {
            await send(ByteString.CopyFrom(buffer, 0, count));
        }
    }

    /// <summary>Writes pieces to a new file, and returns whether they had the described size and hash.</summary>
    /// <param name="file">The description.</param>
    /// <param name="path">The new file, which the caller deletes on failure.</param>
    /// <param name="next">Returns the next piece; null or empty if there is none.</param>
    public static async Task<bool> ReceiveAsync(JobFileInfo file, string path, Func<Task<ByteString?>> next)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        await using var content = new FileStream(path, FileMode.CreateNew, FileAccess.ReadWrite);
        while ((ulong)content.Position < file.Size && await next() is { IsEmpty: false } piece)
        {
            await content.WriteAsync(piece.Memory);
        }

        content.Flush(flushToDisk: true);
        var received = JobFolder.Describe(content, file.Name);
        return (received.Size, received.Sha256) == (file.Size, file.Sha256);
    }
}
