using System.Security.Cryptography;
using System.Text;
using DemoFl.Hosting.Runs;
using DemoFl.JobCode;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Hosting.Drivers;

/// <summary>The folder of a <see cref="Rehearsal"/>, which one driver uses at a time. A temporary one is removed with it.</summary>
internal sealed class RehearsalFolder : IDisposable
{
    private readonly FileStream? _lock;

    /// <param name="kept">The full path of a folder that is kept; null for a temporary one.</param>
    /// <exception cref="CliException">Another rehearsal has the folder.</exception>
    public RehearsalFolder(string? kept)
    {
        Path = kept ?? Directory.CreateTempSubdirectory("demofl.").FullName;
        _lock = kept is null ? null : Lock(kept);
    }

    public string Path { get; }

    /// <summary>Records the sites' data for a new job, and compares it for a resumed one, whose stored totals would be outdated.</summary>
    /// <exception cref="CliException">The data has changed.</exception>
    public void RequireSameData(uint job, LocalParty[] parties)
    {
        if (_lock is null)
        {
            return;
        }

        string record = System.IO.Path.Combine(Path, $"rehearsal-{job}.data");
        string[] lines = Array.ConvertAll(parties, party => $"{party.Name} {DigestOf(party.Data)}");
        if (!File.Exists(record))
        {
            DurableFile.Write(record, file => file.Write(Encoding.UTF8.GetBytes(string.Join('\n', lines))));
        }

        string[] changed = [.. lines.Except(File.ReadAllLines(record)).Select(line => line.Split(' ')[0])];
        if (changed is not [])
        {
            throw new CliException(
                $"The data of {string.Join(", ", changed)} has changed since job {job} began, so its stored totals are outdated. "
                    + "Restore the data, or open a new job."
            );
        }
    }

    public void Dispose()
    {
        if (_lock is null)
        {
            CodeFolders.Remove(Path);
        }

        _lock?.Dispose();
    }

    private static FileStream Lock(string folder)
    {
        RunPlace.MakePrivate(folder);
        string path = System.IO.Path.Combine(folder, "rehearsal.lock");
        try
        {
            return new FileStream(path, FileMode.OpenOrCreate, FileAccess.Write, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            throw new CliException($"Another rehearsal is open in {folder}. Close or detach it, or name another --folder.");
        }
    }

    /// <summary>A file counts by its content, because a driver writes a data frame to a new file at each opening.</summary>
    private static string DigestOf(string data)
    {
        string path = data switch
        {
            _ when data.StartsWith(DataSettings.CodePrefix, StringComparison.Ordinal) => data[DataSettings.CodePrefix.Length..],
            _ when Learning.Datasets.IsTable(data) => Learning.Datasets.TableOf(data).Path,
            _ => data,
        };
        if (Directory.Exists(path))
        {
            return SiteData.DigestOfFiles(path, hiddenPaths: []);
        }

        using Stream content = File.Exists(path) ? File.OpenRead(path) : new MemoryStream(Encoding.UTF8.GetBytes(data));
        return Convert.ToHexStringLower(SHA256.HashData(content));
    }
}
