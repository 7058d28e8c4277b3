using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace DemoFl.Rounds.Functions;

/// <summary>The source of one site's random numbers in one call. They follow from a seed and the site's name, and are no secret.</summary>
internal sealed class SiteRandom(string site)
{
    private static readonly AsyncLocal<SiteRandom?> OfFlow = new();

    /// <summary>That of the C# function which is running; null outside one.</summary>
    public static SiteRandom? Current
    {
        get => OfFlow.Value;
        set => OfFlow.Value = value;
    }

    /// <summary>Whether <see cref="Create"/> has been called.</summary>
    public bool IsUsed { get; private set; }

    /// <summary>The first 31 bits of a text's SHA-256. A runner combines that of the site's name with a seed.</summary>
    public static int KeyOf(string text)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(text));
        return (int)(BinaryPrimitives.ReadUInt32BigEndian(hash) >> 1);
    }

    /// <summary>The seed is hashed too, because .NET's generator draws related numbers from consecutive seeds.</summary>
    public Random Create(long seed)
    {
        IsUsed = true;
        return new Random(KeyOf(string.Create(CultureInfo.InvariantCulture, $"{seed} {site}")));
    }
}
