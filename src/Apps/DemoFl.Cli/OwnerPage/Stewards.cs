using System.Security.Cryptography;
using System.Text;
using DemoFl.Identity;
using DemoFl.Storage;

namespace DemoFl.Cli.OwnerPage;

/// <summary>The people who can sign in to the owner's page. Each has a file with the hash of their key, which is never cached.</summary>
/// <param name="state">The node's state folder.</param>
internal sealed class Stewards(string state)
{
    private const string Extension = ".sha256";

    /// <summary>Without letters and digits that look alike. A key has 138 random bits, so a fast hash suffices.</summary>
    private const string Letters = "abcdefghjkmnpqrstuvwxyz23456789";
    private const int KeyLength = 28;

    private readonly string _folder = Path.Combine(state, "stewards");

    public string[] Names =>
        Directory.Exists(_folder)
            ?
            [
                .. Directory
                    .GetFiles(_folder, $"*{Extension}")
                    .Select(path => Path.GetFileNameWithoutExtension(path))
                    .Where(name => NodeName.IsValid(name))
                    .Order(StringComparer.Ordinal),
            ]
            : [];

    /// <summary>Ignores hyphens, spaces and case, because a key may be typed.</summary>
    public static string HashOf(string key)
    {
        string letters = string.Concat(key.Where(char.IsAsciiLetterOrDigit)).ToLowerInvariant();
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(letters)));
    }

    /// <summary>Returns a new key, which replaces the person's earlier one.</summary>
    public string Add(string name)
    {
        string path = PathOf(name);
        string key = string.Join('-', RandomNumberGenerator.GetString(Letters, KeyLength).Chunk(4).Select(group => new string(group)));
        Directory.CreateDirectory(_folder);
        DurableFile.WriteShared(path, file => file.Write(Encoding.UTF8.GetBytes($"{HashOf(key)}\n")));
        return key;
    }

    public void Remove(string name)
    {
        if (!File.Exists(PathOf(name)))
        {
            throw new CliException($"There is no steward '{name}' in {state}. `demofl node steward` lists them.");
        }

        File.Delete(PathOf(name));
        DurableFile.SyncDirectory(_folder);
    }

    /// <summary>The person whose key has this hash, or null.</summary>
    public string? Find(string hash) => Array.Find(Names, name => File.ReadAllText(PathOf(name)).Trim() == hash);

    private string PathOf(string name) =>
        NodeName.IsValid(name)
            ? Path.Combine(_folder, name + Extension)
            : throw new CliException($"The steward's name is not valid; use {NodeName.Rule}.");
}
