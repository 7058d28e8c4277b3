using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Cli.Tests.Institutions;

/// <summary>Three institutions and their peers file: a, b and c, on lines 4 to 6.</summary>
internal static class Clinics
{
    public static readonly PeerList List = new("spring", [.. new[] { "a", "b", "c" }.Select(NewPeer)]);

    public static readonly string File = PeersFile.Format(List);

    /// <summary>A member's key as the file has it.</summary>
    public static string KeyOf(int member) => Convert.ToBase64String(List.Members[member].PublicKey.Span);

    private static Peer NewPeer(string name)
    {
        using var key = IdentityKey.Create();
        return new Peer(name, new Uri($"https://{name}.example:7070"), key.PublicKey);
    }
}
