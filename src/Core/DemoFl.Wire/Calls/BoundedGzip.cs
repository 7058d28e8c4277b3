using System.Buffers;
using System.IO.Compression;
using Grpc.Core;
using Grpc.Net.Compression;

namespace DemoFl.Wire;

/// <summary>
/// gzip that stops decompressing at <see cref="WireLimits.MaxMessageBytes"/>. gRPC's own decompresses the whole message before checking its
/// limit. Thread-safe.
/// </summary>
internal sealed class BoundedGzip : ICompressionProvider
{
    public string EncodingName => "gzip";

    public Stream CreateCompressionStream(Stream stream, CompressionLevel? compressionLevel) =>
        new GZipStream(stream, compressionLevel ?? CompressionLevel.Fastest, leaveOpen: true);

    public Stream CreateDecompressionStream(Stream stream)
    {
        byte[] buffer = ArrayPool<byte>.Shared.Rent(WireLimits.MaxMessageBytes + 1);
        try
        {
            using var decompressor = new GZipStream(stream, CompressionMode.Decompress, leaveOpen: true);
            int length = decompressor.ReadAtLeast(buffer, WireLimits.MaxMessageBytes + 1, throwOnEndOfStream: false);
            return length <= WireLimits.MaxMessageBytes
                ? new MemoryStream(buffer.AsSpan(0, length).ToArray(), writable: false)
                : throw new RpcException(
                    new Status(StatusCode.ResourceExhausted, $"A message decompresses to more than {WireLimits.MaxMessageBytes} bytes.")
                );
        }
        catch (InvalidDataException e)
        {
            throw new RpcException(new Status(StatusCode.Internal, "A compressed message is not valid gzip.", e));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
    }
}
