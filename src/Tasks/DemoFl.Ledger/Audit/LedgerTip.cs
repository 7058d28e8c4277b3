using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Storage;

namespace DemoFl.Ledger;

/// <summary>A party's signed statement of where its chain ends. The blocks cannot show this, because every prefix is valid.</summary>
/// <param name="Signer">The party's index.</param>
/// <param name="Height">The height of its last block.</param>
/// <param name="Block">That block's hash.</param>
/// <param name="Preprocessing">Hash of the columns and scales that the party trains with.</param>
/// <param name="Exported">The block of the model file; null until one is written.</param>
internal sealed record LedgerTip(int Signer, long Height, Hash256 Block, Hash256 Preprocessing, long? Exported)
{
    public const string FileName = "tip.json";

    private const string Domain = "ledger-tip";

    /// <summary>Reads and authenticates the tip in a ledger's folder; null if there is none.</summary>
    /// <exception cref="InvalidDataException">The file is malformed or not signed for these terms.</exception>
    public static LedgerTip? Read(string folder, LedgerTerms terms)
    {
        string path = Path.Combine(folder, FileName);
        if (!File.Exists(path))
        {
            return null;
        }

        try
        {
            var json = JsonNode.Parse(File.ReadAllBytes(path))!;
            byte[] Hex(string name) => Convert.FromHexString((string)json[name]!);
            var block = new Hash256(Hex("block"));
            var preprocessing = new Hash256(Hex("preprocessing"));
            var tip = new LedgerTip((int)json["signer"]!, (long)json["height"]!, block, preprocessing, (long?)json["exported"]);
            var signer = terms.Holders.ElementAtOrDefault(tip.Signer);
            bool isSigned = signer is not null && Signature.Verify(signer.Key.AsSpan(), Domain, tip.Statement(terms), Hex("signature"));
            if (!isSigned)
            {
                throw new InvalidDataException($"{path} has an invalid signature: it or terms.json was changed. Restore both.");
            }

            return tip;
        }
        catch (Exception e)
            when (e is JsonException or NullReferenceException or InvalidOperationException or FormatException or ArgumentException)
        {
            throw new InvalidDataException($"{path} is truncated or corrupt. Restore it, or delete it and resume the run.", e);
        }
    }

    public void Write(string folder, LedgerTerms terms, IdentityKey key)
    {
        var json = ToJson();
        ReadOnlyMemory<byte> signature = key.Sign(Domain, Statement(terms));
        json["signature"] = Convert.ToHexStringLower(signature.Span);
        DurableFile.Write(Path.Combine(folder, FileName), stream => stream.Write(Encoding.UTF8.GetBytes(json.ToJsonString() + "\n")));
    }

    private byte[] Statement(LedgerTerms terms)
    {
        byte[] json = Encoding.UTF8.GetBytes(ToJson().ToJsonString());
        return [.. terms.Hash.ToArray(), .. json];
    }

    private JsonObject ToJson() =>
        new()
        {
            ["signer"] = Signer,
            ["height"] = Height,
            ["block"] = Block.ToString(),
            ["preprocessing"] = Preprocessing.ToString(),
            ["exported"] = Exported,
        };
}
