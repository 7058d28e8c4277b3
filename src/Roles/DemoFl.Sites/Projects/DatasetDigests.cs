using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using DemoFl.JobCode;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Storage;
using DemoFl.Tables;

namespace DemoFl.Sites;

/// <summary>
/// Digests all that decides which values a project's code can read: a table's bytes, its options and mapping, and the policy's columns.
/// The order of the rows counts, because a kept column has its values in that order. Thread-safe.
/// </summary>
/// <remarks>Each job has its own, because a copy of a file can have the size and the date of the one that it replaces.</remarks>
internal sealed class DatasetDigests(SiteSettings host)
{
    /// <summary>By path. A file is read again only after it has been written.</summary>
    private readonly ConcurrentDictionary<string, HashedFile> _files = new();

    /// <exception cref="IOException">The data cannot be read.</exception>
    public string Of(string dataset)
    {
        string spec = host.Data.Specs[dataset];
        if (DataSettings.CodePathOf(spec) is { } path)
        {
            return SiteData.DigestOfFiles(Links.RealPath(path), host.Data.CodeFor(host.Owner, path).Hidden);
        }

        if (!Datasets.IsTable(spec))
        {
            // A party's own functions or trainer hold the data, and get no workspace.
            return "";
        }

        var (table, options) = Datasets.TableOf(spec);
        string mapping = Datasets.MappingPathOf(spec) is { } file ? HashOf(file) : "";
        string columns = string.Join('\n', host.Owner.Policy?.Columns?.Order(StringComparer.Ordinal).AsEnumerable() ?? []);
        string reading = $"{options.HasNames}\n{options.Mark}\n{options.Encoding?.WebName}\n{options.Sheet}";
        return $"{Hash256.Of(Encoding.UTF8.GetBytes($"{ContentOf(table)}\n{mapping}\n{reading}\n{columns}"))}";
    }

    /// <summary>In a Parquet folder, the parts' paths decide the order of the rows, and hold the values of the partitions.</summary>
    private string ContentOf(string table) =>
        Directory.Exists(table)
            ? string.Concat(ParquetParts.In(table).Select(part => $"{Path.GetRelativePath(table, part.Path)}\0{HashOf(part.Path)}\0"))
            : HashOf(table);

    private string HashOf(string path)
    {
        var file = new FileInfo(Links.RealPath(path));
        var stamp = (file.FullName, file.Length, file.LastWriteTimeUtc);
        if (_files.GetValueOrDefault(path) is { } known && known.Stamp == stamp)
        {
            return known.Hash;
        }

        using var content = new FileStream(file.FullName, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var hashed = new HashedFile(stamp, Convert.ToHexStringLower(SHA256.HashData(content)));
        _files[path] = hashed;
        return hashed.Hash;
    }

    private sealed record HashedFile((string Target, long Length, DateTime Written) Stamp, string Hash);
}
