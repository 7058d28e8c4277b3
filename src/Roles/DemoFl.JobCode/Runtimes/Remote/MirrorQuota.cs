using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// Bounds the bytes that the code sends to one folder of the node. The agent's own watch is not enough: it looks only now and then, and a
/// sparse file takes no room until it is sent. Not thread-safe.
/// </summary>
/// <param name="present">The sizes of the folder's files, by their names.</param>
/// <param name="scratch">The runtime's limit, or null.</param>
/// <param name="space">Measures the folder's file system.</param>
internal sealed class MirrorQuota(Dictionary<string, long> present, long? scratch, Func<DiskSpace?> space)
{
    /// <summary>The node keeps this much free for its own records, or a twentieth of a small volume.</summary>
    private const long ReservedBytes = 256 << 20;
    private const int ReservedShare = 20;

    private long _total = present.Values.Sum();
    private long _incoming;

    /// <summary>Counts a frame about a file, before it is applied.</summary>
    /// <exception cref="MirrorException">There is no room for it.</exception>
    public void Admit(Frame frame)
    {
        _incoming += frame.Data.Length;
        if (frame.Kind != FrameKind.FilePart)
        {
            present.Remove(frame.Text, out long replaced);
            _total -= replaced;
        }

        // Old files go only after the new ones have come, so for a moment the folder may have both.
        if (scratch is { } limit && (_incoming > limit || _total + _incoming - limit > limit))
        {
            throw new MirrorException(LimitWatch.OfScratch(limit));
        }

        if (frame.Data is not [] && space() is { Total: > 0 } disk && disk.Free - frame.Data.Length < ReserveOf(disk))
        {
            throw new MirrorException("the node's disk has no room for the code's files; free some space, or set the runtime's scratch");
        }

        if (frame.Kind == FrameKind.FileEnd)
        {
            present[frame.Text] = _incoming;
            _total += _incoming;
            _incoming = 0;
        }
    }

    private static long ReserveOf(DiskSpace disk) => Math.Min(ReservedBytes, disk.Total / ReservedShare);
}
