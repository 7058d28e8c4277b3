using DemoFl.Coordinator.Storage;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Cluster;

/// <summary>Reads and writes large files on this server's disk: in their run folder if possible, and otherwise staged. Thread-safe.</summary>
internal sealed class LargeFileStore(IClusterWork work, StagedFiles staged, ILogger logger)
{
    /// <summary>Any stored content with this hash, or null.</summary>
    public ModelSnapshot? Find(Hash256 hash)
    {
        if (Verified(hash, () => Bytes(staged.Find(hash))) is { } content)
        {
            return content;
        }

        return work.FileOf(hash) is { } file ? Read(file) : null;
    }

    /// <summary>
    /// Reads a file from its run folder, whether or not its writer saw it committed: after a power cut, disks hold the only copies. Needs
    /// no job. Returns null for a missing or corrupt file, which must come from a peer.
    /// </summary>
    public ModelSnapshot? Read(LargeFile file)
    {
        string folder = work.FolderOf(file.Job);
        string In(string series, string extension) => Path.Combine(folder, series, CheckpointSeries.NameOf(file.Round, extension));
        return Verified(file.Hash, () => file.Kind switch
            {
                LargeFileKind.State => Tensors(In(RunFiles.Checkpoints, CheckpointSeries.Tensors))
                    ?? Bytes(In(RunFiles.Checkpoints, CheckpointSeries.States)),
                LargeFileKind.Moments => Tensors(In(RunFiles.Moments, CheckpointSeries.Tensors)),
                LargeFileKind.Sum => new ClosingSums(Path.Combine(folder, RunFiles.Closing)).Find(file.Round) is { } sum ? Of(sum) : null,
                _ => Bytes(Path.Combine(folder, file.Info!.Name)),
            });
    }

    public void Write(LargeFile file, ModelSnapshot content)
    {
        if (file.Kind == LargeFileKind.JobFile || work.StorageOf(file.Job) is not { } job)
        {
            staged.Write(file, content.Blob.WriteTo);
            return;
        }

        switch (file.Kind)
        {
            case LargeFileKind.State:
                job.Contents.Save(file.Round, content);
                break;
            case LargeFileKind.Moments:
                job.Contents.Save(file.Round, job.Job.Definition.MomentsOf(content.Blob));
                break;
            case LargeFileKind.Sum:
                job.Contents.SaveClosing(file.Round, content.Blob);
                break;
        }

        staged.Delete(file);
    }

    public static ModelSnapshot Of(Blob bytes) => new(bytes);

    private static ModelSnapshot? Bytes(string? path) => File.Exists(path) ? Of(Blob.OfFile(path)) : null;

    private static ModelSnapshot? Tensors(string path) => File.Exists(path) ? new ModelSnapshot(CheckpointFile.Load(path).Values) : null;

    private ModelSnapshot? Verified(Hash256 hash, Func<ModelSnapshot?> read)
    {
        try
        {
            return read() is { } found && found.Hash == hash ? found : null;
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            Log.Incomplete(logger, e.Message);
            return null;
        }
    }
}
