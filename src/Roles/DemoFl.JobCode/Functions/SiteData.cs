using System.Security.Cryptography;
using System.Text;
using DemoFl.Analytics;
using DemoFl.Jobs;
using DemoFl.Rounds.Functions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>
/// The data of one job of site functions: a table that the node reads, a path that the code reads, or neither for a party whose own
/// functions hold it. Its digest shows whether it has changed. Not thread-safe.
/// </summary>
internal sealed class SiteData
{
    private DateTime? _written;
    private string? _digest;

    /// <summary>Null if the job has no schema.</summary>
    public TableHandover? Handover { get; init; }

    /// <summary>Opens the table under the present policy.</summary>
    public required Func<OwnerTableSource> Source { get; init; }

    /// <summary>The time at which the dataset was last written; null if that is unknown.</summary>
    public required Func<DateTime?> LastWrite { get; init; }

    /// <summary>Computes the dataset's digest as a workspace records it; null if the job has no workspace.</summary>
    public Func<string>? DatasetDigest { get; init; }

    /// <summary>The file or folder that the code reads itself, or null.</summary>
    public string? Offered { get; init; }

    /// <summary>The service that the code queries, or null. Only its address and account can be compared.</summary>
    public DataService? Service { get; init; }

    /// <summary>The paths in it that are not data, such as the node's state.</summary>
    public IReadOnlyList<string> Hidden { get; init; } = [];

    /// <summary>The table as <see cref="Digest"/> has last read it, or null.</summary>
    public HandedTable? Table { get; private set; }

    /// <summary>The <see cref="DatasetDigest"/> from just before <see cref="Table"/> was read, or null.</summary>
    public string? DataOfTable { get; private set; }

    /// <summary>The digest of the data as it is now. A table is read again only after its file has been written.</summary>
    /// <inheritdoc cref="TableHandover.Read" path="/exception"/>
    public string Digest(CancellationToken cancellation)
    {
        if (Handover is null)
        {
            return Offered is null ? Service?.Id ?? "" : DigestOfFiles(Links.RealPath(Offered), Hidden);
        }

        var written = LastWrite();
        string? data = DatasetDigest?.Invoke();
        if (_digest is null || written != _written || data != DataOfTable)
        {
            Table = Handover.Read(Source(), cancellation);
            _digest = DigestOf(Table.Value);
            _written = written;
            DataOfTable = data;
        }

        return _digest;
    }

    /// <summary>Checks a job's arguments against this table's columns.</summary>
    /// <param name="rules">The job's declarations.</param>
    /// <param name="code">Its code; null for a party's own functions.</param>
    public ArgumentCheck CheckOf(ArgumentRules rules, CodeArchive? code)
    {
        return new ArgumentCheck(rules, Handover, isForR: code?.Entry == CodeArchive.RFunctions, OwnersColumns);

        string[] OwnersColumns()
        {
            try
            {
                return Handover!.OwnersColumns(Source());
            }
            catch (Exception e) when (e is InvalidDataException or IOException)
            {
                throw new CallFaultException(CallFault.BadArguments, $"the table's header cannot be read to check a name: {e.Message}");
            }
        }
    }

    /// <summary>Names, lengths and times stand for the content, which may be too large to read at every call.</summary>
    public static string DigestOfFiles(string root, IEnumerable<string> hiddenPaths)
    {
        var options = new EnumerationOptions { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        var files = Directory.Exists(root) ? new DirectoryInfo(root).EnumerateFiles("*", options) : [new FileInfo(root)];
        string[] hidden = [.. hiddenPaths.Select(path => Links.RealPath(path) + Path.DirectorySeparatorChar)];
        var lines = files
            .Where(file => file.FullName == root || IsData(file.FullName))
            .Select(file => $"{file.FullName[root.Length..]}\0{file.Length}\0{file.LastWriteTimeUtc.Ticks}\0")
            .Order(StringComparer.Ordinal);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Concat(lines))));

        // The disclosure log of a table in the folder changes with every study, and so do its companions.
        bool IsData(string file) =>
            !$"{file[root.Length..]}.".Contains(".book.", StringComparison.Ordinal)
            && !Array.Exists(hidden, path => path.Length > root.Length + 1 && IsWithin(file, path));
    }

    public static string DigestOf(CallValue value)
    {
        using var hash = SHA256.Create();
        using (var stream = new CryptoStream(Stream.Null, hash, CryptoStreamMode.Write))
        {
            ValueFormat.Write(stream, value);
        }

        return Convert.ToHexStringLower(hash.Hash!);
    }

    private static bool IsWithin(string file, string folder) =>
        (file + Path.DirectorySeparatorChar).StartsWith(folder, StringComparison.Ordinal);
}
