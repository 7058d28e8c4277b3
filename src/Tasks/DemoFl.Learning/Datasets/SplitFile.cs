using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using DemoFl.Storage;

namespace DemoFl.Learning;

/// <summary>The file of a <see cref="StoredSplit"/>, beside a table's disclosure log, with which it follows the table.</summary>
/// <param name="Book">The path of the disclosure log.</param>
/// <param name="Terms">Everything but the rows on which a split depends. Each choice has a split of its own.</param>
internal sealed record SplitFile(string Book, string Terms)
{
    private const int NameBytes = 8;

    /// <summary>Every filter has a split, so only those that were used last are kept.</summary>
    private const int MaxFiles = 20;

    private string FilePath
    {
        get
        {
            byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(Terms));
            return Book + DisclosureLogPlace.SplitExtension + Convert.ToHexStringLower(hash, 0, NameBytes);
        }
    }

    /// <summary>Reads the split; null if there is none, or if it is another user's.</summary>
    /// <exception cref="InvalidDataException">The file is damaged, or has a later format version.</exception>
    public StoredSplit? Read()
    {
        StoredSplit? split;
        try
        {
            split = JsonSerializer.Deserialize(File.ReadAllBytes(FilePath), SplitJson.Default.StoredSplit);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException)
        {
            return null;
        }
        catch (JsonException)
        {
            split = null;
        }

        if (split is { Version: > StoredSplit.CurrentVersion })
        {
            throw new InvalidDataException($"{FilePath} is a held-out split of a later format version. Upgrade DemoFl.");
        }

        if (split is not { Version: StoredSplit.CurrentVersion } || !split.IsWhole())
        {
            throw new InvalidDataException(
                $"{FilePath}, the table's held-out split, is damaged. Restore it from a backup, or delete it to draw a new split."
            );
        }

        return split;
    }

    /// <summary>Replaces the file. If that fails, a later change of the table redraws the split, of which the node warns.</summary>
    public void Write(StoredSplit split)
    {
        void Serialize(Stream file) => JsonSerializer.Serialize(file, split, SplitJson.Default.StoredSplit);
        IfWritable(() =>
        {
            DurableFile.WriteShared(FilePath, Serialize, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            foreach (string unused in DisclosureLogPlace.SplitsBeside(Book).Skip(MaxFiles))
            {
                File.Delete(unused);
            }
        });
    }

    public void MarkUsed() => IfWritable(() => File.SetLastWriteTimeUtc(FilePath, TimeProvider.System.GetUtcNow().UtcDateTime));

    private static void IfWritable(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // No protection rests on this file, so a full disk stops no job here.
        }
    }
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredSplit))]
internal sealed partial class SplitJson : JsonSerializerContext;
