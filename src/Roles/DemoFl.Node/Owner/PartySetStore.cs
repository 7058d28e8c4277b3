using System.Collections.Concurrent;
using DemoFl.Consent;
using DemoFl.Storage;

namespace DemoFl.Node.Owner;

/// <summary>
/// Keeps the digest of each run's fixed parties, one file for a run, where there is no <see cref="SiteRecord"/>: at an institution, in an
/// embedded node, and for a job that is not compared. In a run of several groups it keeps that of the node's own. None is deleted, because
/// a finished run can be resumed. Thread-safe.
/// </summary>
/// <param name="ownerFolder">The node's folder; null to keep the digests for the life of the process only.</param>
internal sealed class PartySetStore(string? ownerFolder = null)
{
    /// <summary>An empty file beside each digest whose set was compared with no other job's.</summary>
    private const string UncomparedExtension = ".uncompared";

    private readonly string? _folder = ownerFolder is null ? null : Path.Combine(ownerFolder, "fixed-parties");
    private readonly ConcurrentDictionary<RunId, Hash256> _unstored = new();

    /// <exception cref="RecordException">The file is damaged, or cannot be read.</exception>
    public Hash256? Find(RunId run)
    {
        if (_folder is null)
        {
            return _unstored.TryGetValue(run, out var digest) ? digest : null;
        }

        string path = Path.Combine(_folder, $"{run}");
        return File.Exists(path) ? Read(path) : null;
    }

    /// <summary>The stored digests of all runs.</summary>
    /// <inheritdoc cref="Find" path="/exception"/>
    public StoredDigest[] All()
    {
        string[] files = Directory.Exists(_folder) ? Directory.GetFiles(_folder) : [];
        var digests = files.Where(path => !Path.HasExtension(path));
        return [.. digests.Select(path => new StoredDigest(Read(path), File.Exists(path + UncomparedExtension))).Distinct()];
    }

    /// <exception cref="RecordException">The file cannot be written.</exception>
    public void Store(RunId run, Hash256 digest)
    {
        if (_folder is null)
        {
            _unstored[run] = digest;
            return;
        }

        try
        {
            Directory.CreateDirectory(_folder);
            DurableFile.SyncDirectory(Path.GetDirectoryName(_folder)!);
            DurableFile.Write(Path.Combine(_folder, $"{run}{UncomparedExtension}"), _ => { }, OwnerFolder.PrivateMode);
            DurableFile.Write(Path.Combine(_folder, $"{run}"), file => file.Write(digest.ToArray()), OwnerFolder.PrivateMode);
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(_folder, e);
        }
    }

    private static Hash256 Read(string path)
    {
        try
        {
            return new Hash256(File.ReadAllBytes(path));
        }
        catch (ArgumentException e)
        {
            throw new RecordException($"{path} is damaged. Restore it, or delete it to accept the parties that the server names.", e);
        }
        catch (Exception e) when (RecordException.IsDenial(e))
        {
            throw RecordException.Of(Path.GetDirectoryName(path)!, e);
        }
    }
}
