using System.Security.Cryptography;
using DemoFl.Privacy;

namespace DemoFl.Analytics.Tests.Studies;

internal static class StoredLogs
{
    /// <summary>A log without spending or projects, as release 8 wrote it: with another header, and without those sections.</summary>
    public static byte[] AsVersion1(DisclosureLogFile log)
    {
        using var stream = new MemoryStream();
        log.Write(stream);
        byte[] file = stream.ToArray();
        var header = "demofl book 1\n"u8;
        var emptySections = "\0\u0002[]"u8;
        int start = file.AsSpan().IndexOf(emptySections);
        byte[] content = [.. header, .. file[header.Length..start], .. file[(start + emptySections.Length)..^SHA256.HashSizeInBytes]];
        return [.. content, .. SHA256.HashData(content)];
    }
}
