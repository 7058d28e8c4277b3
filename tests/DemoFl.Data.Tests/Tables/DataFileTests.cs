using System.IO.Compression;
using System.Text;

namespace DemoFl.Tables.Tests;

public sealed class DataFileTests : FolderTests
{
    /// <summary>CSV has no length field, so undetected truncation would silently drop rows.</summary>
    [Fact]
    public void ReadUpTo_GzipOfTwoMembersCutAnywhere_IsRefusedUnlessBetweenThem()
    {
        string rows = string.Concat(Enumerable.Range(0, 100).Select(i => $"{i},{i * 7919 % 1_000},{i % 2}\n"));
        byte[] first = Gzip(rows),
            whole = [.. first, .. Gzip(rows)];
        for (int length = 2; length <= whole.Length; length++)
        {
            File.WriteAllBytes(Folder["t.gz"], whole[..length]);
            using var file = DataFile.Open(Folder["t.gz"]);
            byte[] buffer = new byte[10_000];
            if (length == first.Length || length == whole.Length)
            {
                Assert.Equal(rows.Length * (length / first.Length), file.ReadUpTo(buffer));
            }
            else
            {
                string message = Assert.Throws<InvalidDataException>(() => file.ReadUpTo(buffer)).Message;
                Assert.StartsWith($"{Folder["t.gz"]}: the gzip stream is damaged after ", message, StringComparison.Ordinal);
            }
        }
    }

    [Fact]
    public void ReadUpTo_GzipWhoseSecondMemberHasADamagedHeader_IsRefused()
    {
        byte[] member = Gzip("1,2,3\n");
        File.WriteAllBytes(Folder["t.gz"], [.. member, 0, .. member[1..]]);
        using var file = DataFile.Open(Folder["t.gz"]);
        Assert.Throws<InvalidDataException>(() => file.ReadUpTo(new byte[100]));
    }

    /// <summary>The last bytes are returned for every read size.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(64 * 1024)]
    [InlineData(1_000_000)]
    public void ReadUpTo_GzipInPieces_GivesAllBytes(int piece)
    {
        byte[] content = [.. Enumerable.Range(0, 300_000).Select(i => (byte)(i * i >> 3))];
        File.WriteAllBytes(Folder["t.gz"], Gzip(Encoding.Latin1.GetString(content)));
        using var file = DataFile.Open(Folder["t.gz"]);
        var read = new MemoryStream();
        byte[] buffer = new byte[piece];
        for (int count; (count = file.ReadUpTo(buffer)) > 0; )
        {
            read.Write(buffer, 0, count);
        }

        Assert.Equal(content, read.ToArray());
    }

    private static byte[] Gzip(string content)
    {
        using var buffer = new MemoryStream();
        using (var gzip = new GZipStream(buffer, CompressionLevel.Optimal))
        {
            gzip.Write(Encoding.Latin1.GetBytes(content));
        }

        return buffer.ToArray();
    }
}
