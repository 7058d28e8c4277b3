using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace DemoFl.Market;

/// <summary>A signed document. The exact text is kept, so the signature survives changes in serialisation.</summary>
/// <param name="Text">JSON.</param>
/// <param name="Signature">EIP-191 signature of the text.</param>
internal sealed record SignedText(string Text, string Signature)
{
    private const int IdBytes = 8;

    /// <summary>Signs a document.</summary>
    public static SignedText Of<T>(T document, JsonTypeInfo<T> form, AccountKey key)
    {
        string text = JsonSerializer.Serialize(document, form);
        return new SignedText(text, key.Sign(text));
    }

    /// <summary>Short ID: a prefix of the hash.</summary>
    public string Id() => Convert.ToHexStringLower(Hash().AsSpan(0, IdBytes));

    /// <summary>SHA-256 of the text.</summary>
    public byte[] Hash() => SHA256.HashData(Encoding.UTF8.GetBytes(Text));

    /// <summary>Parses the document and verifies that its declared author signed it.</summary>
    /// <param name="form">The document's type.</param>
    /// <param name="signer">Selects the expected signer from the document.</param>
    /// <exception cref="InvalidDataException">The document is malformed or the signature is invalid.</exception>
    public T Read<T>(JsonTypeInfo<T> form, Func<T, Account> signer)
    {
        T document;
        try
        {
            document = JsonSerializer.Deserialize(Text, form) ?? throw new JsonException("It is empty.");
        }
        catch (Exception e) when (e is JsonException or FormatException)
        {
            throw new InvalidDataException($"This is not a valid {typeof(T).Name}: {e.Message}", e);
        }

        return AccountKey.IsSignedBy(signer(document), Text, Signature)
            ? document
            : throw new InvalidDataException($"{signer(document)} did not sign this {typeof(T).Name}.");
    }
}
