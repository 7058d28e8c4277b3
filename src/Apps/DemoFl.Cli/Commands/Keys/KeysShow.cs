using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl keys show</c>: says what a key, certificate, roster or peers file holds; never anything secret.</summary>
internal static class KeysShow
{
    private const int PeekBytes = 4_096;

    public static Command Create()
    {
        var file = new PathArgument<string>("FILE") { Description = "A private key, a certificate, a .pub file, a roster or a peers file." };
        var json = Facts.JsonOption();
        var command = new Command("show", """
            Show the id, short id, kind and validity of a key file. For a private key, only the public key is shown;
            a roster lists it as `node NAME PUBLICKEY` or `server NAME PUBLICKEY`. A peers file's digest must match at every institution.

            Examples:
              demofl keys show keys/alice.key
              demofl keys show roster.txt
            """) { file, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            if (!File.Exists(path))
                throw new CliException($"'{path}' does not exist. Give the path of a key, certificate, .pub, roster or peers file.");
            Show(parsed, json, path, Peek(path));
        });
        return command;
    }

    private static void Show(ParseResult parsed, Option<bool> json, string path, string start)
    {
        if (start.Contains("-----BEGIN CERTIFICATE-----", StringComparison.Ordinal))
        {
            var all = PemFiles.LoadCertificates(path);
            var facts = new CertificateFacts(all[0], DateTimeOffset.UtcNow).Json();
            if (all.Count > 1) facts["besides"] = string.Join(", ", all.Skip(1).Select(one => new CertificateFacts(one, DateTimeOffset.UtcNow).Subject));
            WriteFlat(parsed, json, facts);
        }
        else if (start.Contains("PRIVATE KEY-----", StringComparison.Ordinal))
        {
            using var key = IdentityKey.Load(path);
            WriteFlat(parsed, json, KeyFacts(path, key));
        }
        else if (PeersFile.IsLike(start))
        {
            var list = PeersFile.Read(path);
            Facts.Write(parsed, json, PeersFacts.Json(list, path), output => PeersFacts.Write(list, output));
        }
        else
        {
            var roster = Roster.Load(path);
            var facts = new JsonObject { ["kind"] = "roster", ["entries"] = RosterFacts.Json(roster) };
            Facts.Write(parsed, json, facts, RosterFacts.Table(roster).Write);
        }
    }

    private static JsonObject KeyFacts(string path, IdentityKey key) => new()
    {
        ["kind"] = "private key", ["id"] = Convert.ToHexStringLower(key.Id.Span),
        ["shortId"] = ShortId.Of(Path.GetFileNameWithoutExtension(path), key.Id.Span),
        ["publicKey"] = Convert.ToBase64String(key.PublicKey.Span),
    };

    private static void WriteFlat(ParseResult parsed, Option<bool> json, JsonObject facts) => Facts.Write(parsed, json, facts, output =>
    {
        var width = facts.Max(fact => fact.Key.Length) + 2;
        foreach (var (name, value) in facts)
        {
            if (value is not null) output.WriteLine($"{name.PadRight(width)}{TextTable.Printable($"{value}")}");
        }
    });

    private static string Peek(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.Read | FileShare.Delete);
        Span<byte> bytes = stackalloc byte[PeekBytes];
        return Encoding.ASCII.GetString(bytes[..file.ReadAtLeast(bytes, PeekBytes, throwOnEndOfStream: false)]);
    }
}
