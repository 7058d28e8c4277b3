using DemoFl.Coordinator.Storage;
using DemoFl.Rounds.Functions;

namespace DemoFl.Coordinator.Calls;

/// <summary>
/// An answered call, and through <see cref="Earlier"/> the history before it. Files are read only as far back as a driver asks.
/// Thread-safe.
/// </summary>
internal sealed class StoredCall(CallRecord record, Hash256 hash, long length)
{
    public CallRecord Record => record;

    public CallLink Link { get; } = new(record.Round, hash);

    /// <summary>The size of its file.</summary>
    public long Length => length;

    /// <summary>The call before it; null until that has been read, and for the first call.</summary>
    public StoredCall? Earlier { get; set; }

    /// <summary>The call whose answer a job's state is; null for its first state.</summary>
    public static StoredCall? In(Blob state) =>
        CallRecord.In(state) is { } record ? new StoredCall(record, state.Hash, state.Length) : null;

    /// <summary>The name and the hash of an answer's file in its job's folder.</summary>
    public static V1.JobFileInfo FileOf(CallLink link) =>
        new() { Name = $"{RunFiles.Checkpoints}/{CheckpointSeries.NameOf(link.Round, CheckpointSeries.States)}", Sha256 = $"{link.Hash}" };

    /// <summary>The names of a folder's answers from the rounds before this one.</summary>
    public static IEnumerable<string> NamesIn(string folder, ulong before) =>
        new CheckpointSeries(Path.Combine(folder, RunFiles.Checkpoints), CheckpointSeries.States)
            .NamesBefore(before)
            .Select(name => $"{RunFiles.Checkpoints}/{name}");

    /// <summary>The content of an answer's file; null if it is missing or differs from its hash.</summary>
    public static Blob? Read(string folder, V1.JobFileInfo file)
    {
        string path = Path.Combine(folder, file.Name);
        return File.Exists(path) && Blob.OfFile(path) is var content && $"{content.Hash}" == file.Sha256 ? content : null;
    }

    /// <summary>The call at this position or an earlier one.</summary>
    /// <param name="position">Its position.</param>
    /// <param name="read">Gives the verified content of a file, or throws.</param>
    public async Task<StoredCall> AtAsync(int position, Func<V1.JobFileInfo, Task<Blob>> read)
    {
        var call = this;
        while (call.Record.Position > position)
        {
            call.Earlier ??= In(await read(FileOf(call.Record.Previous!)));
            call = call.Earlier!;
        }

        return call;
    }
}
