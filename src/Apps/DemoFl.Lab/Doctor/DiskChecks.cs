using System.Diagnostics;
using System.Globalization;
using DemoFl.Sites;

namespace DemoFl.Lab.Doctor;

/// <summary>The folder that runs would be kept in.</summary>
internal static class DiskChecks
{
    private const long LeastSpace = 16L << 20;
    private const long ComfortableSpace = 1L << 30;
    private const int ProbeBytes = 4096;
    private const int Probes = 5;

    /// <summary>A round waits for a handful of them.</summary>
    private static readonly TimeSpan SlowSync = TimeSpan.FromMilliseconds(100);

    public static Finding Space(string folder, long free) => free switch
    {
        >= ComfortableSpace => Finding.Ok("disk", $"{Bytes.Show(free)} free in {folder}"),
        >= LeastSpace => Finding.Warn("disk", $"{Bytes.Show(free)} free in {folder}", "make room, or name another folder; `demofl run --dry-run` says what a run needs."),
        _ => Finding.Fail("disk", $"{Bytes.Show(free)} free in {folder}", "make room, or name another folder by --folder."),
    };

    /// <summary>The disk of a folder to which a server or node writes this content, as in "the runs".</summary>
    public static Finding Room(string folder, long free, string content)
    {
        string detail = $"{Bytes.Show(free)} free in {folder}, for {content}";
        return free >= LeastSpace ? Finding.Ok("disk", detail) : Finding.Fail("disk", $"only {detail}.", "make room on that disk.");
    }

    /// <summary>Writes through to the disk as a journal does.</summary>
    public static Finding Sync(string folder)
    {
        if (OptionFolder.Unwritable(folder) is { } unwritable)
        {
            return Finding.Fail("fsync", unwritable, "change its permissions, or name another folder by --folder.");
        }

        try
        {
            return Sync(Measure(folder));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Finding.Fail("fsync", e.Message, "keep runs on a disk that supports fsync; name another folder by --folder.");
        }
    }

    public static Finding Sync(TimeSpan median)
    {
        string detail = string.Create(CultureInfo.InvariantCulture, $"{median.TotalMilliseconds:0.0} ms per fsync");
        return median < SlowSync ? Finding.Ok("fsync", detail) : Finding.Warn("fsync", detail, "keep runs on a faster disk; every round waits for several.");
    }

    private static TimeSpan Measure(string folder)
    {
        using var file = new FileStream(
            Path.Combine(folder, Path.GetRandomFileName()), FileMode.CreateNew, FileAccess.Write, FileShare.None, ProbeBytes, FileOptions.DeleteOnClose);
        var times = new TimeSpan[Probes];
        foreach (ref var time in times.AsSpan())
        {
            long start = Stopwatch.GetTimestamp();
            file.Write(new byte[ProbeBytes]);
            file.Flush(flushToDisk: true);
            time = Stopwatch.GetElapsedTime(start);
        }

        Array.Sort(times);
        return times[Probes / 2];
    }
}
