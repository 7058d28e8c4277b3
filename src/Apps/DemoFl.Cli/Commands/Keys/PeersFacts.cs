using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Cli.Commands;

/// <summary>A peers file's institutions with their ids, and the digest by which they compare it.</summary>
internal static class PeersFacts
{
    public static JsonObject Json(PeerList list, string path) => new()
    {
        ["kind"] = "peers", ["path"] = path, ["run"] = list.Run, ["digest"] = $"{list.Digest}",
        ["institutions"] = new JsonArray([.. list.Members.Select(peer => new JsonObject
        {
            ["name"] = peer.Name, ["id"] = IdOf(peer), ["shortId"] = ShortIdOf(peer), ["address"] = peer.Address.OriginalString,
        })]),
    };

    public static void Write(PeerList list, TextWriter output)
    {
        output.WriteLine($"run     {list.Run}");
        if (list.Version > 1) output.WriteLine($"version {list.Version}");
        output.WriteLine($"digest  {list.Digest}");
        var table = new TextTable("short id", "address", "id");
        foreach (var peer in list.Members) table.Add(ShortIdOf(peer), peer.Address.OriginalString, IdOf(peer));
        table.Write(output);
        output.WriteLine("Before first use, all peers confirm the digest with each other by phone.");
    }

    private static string IdOf(Peer peer) => Convert.ToHexStringLower(IdentityPublicKey.IdOf(peer.PublicKey.Span));

    private static string ShortIdOf(Peer peer) => ShortId.Of(peer.Name, IdentityPublicKey.IdOf(peer.PublicKey.Span));
}
