using System.IO.Compression;

namespace DemoFl.Learning.Tests;

/// <summary>Test files in the forms that datasets are published in: compressed or not.</summary>
internal static class Gzip
{
    public static byte[] Of(byte[] content)
    {
        using var buffer = new MemoryStream();
        using (var gzip = new GZipStream(buffer, CompressionLevel.Optimal))
            gzip.Write(content);
        return buffer.ToArray();
    }

    public static string Write(this TemporaryFolder folder, string name, byte[] content, bool gzip) =>
        folder.Write(name, gzip ? Of(content) : content);

    public static string Write(this TemporaryFolder folder, string name, string content, bool gzip) =>
        folder.Write(name, System.Text.Encoding.UTF8.GetBytes(content), gzip);
}
