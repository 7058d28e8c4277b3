using System.Security.Cryptography;
using DemoFl.Storage;
using NBitcoin.Secp256k1;
using Nethereum.Model;
using Nethereum.Signer;

namespace DemoFl.Market;

/// <summary>An account's Ethereum private key, which signs transactions and messages. Thread-safe; never printed.</summary>
internal sealed class AccountKey
{
    private const int Bytes = 32,
        MostBytes = 200;

    private readonly EthECKey _key;
    private readonly ECPrivKey _signer;

    // Makes Nethereum recover signers with its port of libsecp256k1, which is several times faster than its default.
    static AccountKey() => EthECKey.SignRecoverable = true;

    private AccountKey(byte[] secret)
    {
        _key = new EthECKey(secret, isPrivate: true);
        _signer = ECPrivKey.Create(secret);
        Account = new Account(_key.GetPublicAddress());
    }

    /// <summary>The key's account.</summary>
    public Account Account { get; }

    /// <summary>Generates a random key.</summary>
    public static AccountKey Create() => new(RandomNumberGenerator.GetBytes(Bytes));

    /// <summary>
    /// Loads a key of 64 hexadecimal digits, as wallets export it. A missing file is created with owner-only permissions.
    /// </summary>
    /// <exception cref="InvalidDataException">The file holds no key or is readable by others; the message gives the fix.</exception>
    /// <exception cref="IOException">The file cannot be read or written.</exception>
    public static AccountKey LoadOrCreate(string path)
    {
        if (!File.Exists(path))
        {
            DurableFile.WriteShared(
                path,
                file =>
                    file.Write(System.Text.Encoding.ASCII.GetBytes($"{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(Bytes))}\n")),
                SecretFile.Mode
            );
        }

        string text = SecretFile.Read(path, MostBytes).Trim();
        text = text.StartsWith("0x", StringComparison.OrdinalIgnoreCase) ? text[2..] : text;
        return text.Length == 2 * Bytes && text.All(char.IsAsciiHexDigit)
            ? new AccountKey(Convert.FromHexString(text))
            : throw new InvalidDataException(
                $"{path} does not hold an account key of {2 * Bytes} hexadecimal digits. Restore the file from a backup: money is lost without it."
            );
    }

    /// <summary>Signs a personal message (EIP-191), which can never be replayed as a transaction.</summary>
    public string Sign(string text)
    {
        var (r, s, parity) = SignHash(HashOf(text));
        return $"0x{Convert.ToHexStringLower([.. r, .. s, (byte)(27 + parity)])}";
    }

    /// <summary>Whether an account signed this text.</summary>
    public static bool IsSignedBy(Account account, string text, string signature)
    {
        try
        {
            return new Account(new EthereumMessageSigner().EncodeUTF8AndEcRecover(text, signature)) == account;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            // The library throws many exception types for malformed signatures.
            return false;
        }
    }

    /// <summary>The account.</summary>
    public override string ToString() => Account.Address;

    /// <summary>The hashed ECDH secret shared with a document's signer, whose public key is recovered from the signature.</summary>
    internal byte[] SecretWith(SignedText document)
    {
        var signer = EthECKey.RecoverFromSignature(MessageSigner.ExtractEcdsaSignature(document.Signature), HashOf(document.Text));
        return System.Security.Cryptography.SHA256.HashData(_key.CalculateCommonSecret(signer));
    }

    internal byte[] Sign(Transaction1559 call)
    {
        var (r, s, parity) = SignHash(call.RawHash);
        call.SetSignature(
            new Signature
            {
                R = [.. r.AsSpan().TrimStart((byte)0)],
                S = [.. s.AsSpan().TrimStart((byte)0)],
                V = [parity],
            }
        );
        return call.GetRLPEncoded();
    }

    private static byte[] HashOf(string text) => new EthereumMessageSigner().HashPrefixedMessage(System.Text.Encoding.UTF8.GetBytes(text));

    /// <summary>Calls the port directly, because Nethereum's wrapper fails for a key that starts with a zero byte.</summary>
    private (byte[] R, byte[] S, byte Parity) SignHash(byte[] hash)
    {
        var (r, s, parity) = _signer.TrySignRecoverable(hash, out var signature) ? signature! : throw new CryptographicException();
        return (r.ToBytes(), s.ToBytes(), (byte)parity);
    }
}
