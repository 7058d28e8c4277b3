using Nethereum.Model;
using Nethereum.Signer;

namespace DemoFl.Market.Tests;

[Slow]
public sealed class AccountKeyTests
{
    /// <summary>One r in 256 and one s in 128 start with a zero byte, which messages pad and transactions drop.</summary>
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Signature_WithAShortComponent_RecoversItsSigner(bool isR)
    {
        var key = AccountKey.Create();
        string text = Enumerable.Range(0, 10_000).Select(i => $"{i}").First(t => key.Sign(t).Substring(isR ? 2 : 66, 2) == "00");
        Assert.True(AccountKey.IsSignedBy(key.Account, text, key.Sign(text)));
        var other = AccountKey.Create();
        Assert.Equal(key.SecretWith(new(text, other.Sign(text))), other.SecretWith(new(text, key.Sign(text))));

        var transaction = Enumerable
            .Range(0, 10_000)
            .Select(nonce => TransactionFactory.CreateTransaction(key.Sign(new Transaction1559(1, nonce, 1, 1, 1, null, 0, "0x01", []))))
            .First(t => (isR ? t.Signature.R : t.Signature.S).Length < 32);
        Assert.Equal(key.Account, new Account(transaction.GetSenderAddress()));
    }

    /// <summary>The private key 1, whose address is well known, has 31 leading zero bytes.</summary>
    [Fact]
    public void Key_WithLeadingZeros_Signs()
    {
        using var folder = new TemporaryFolder();
        _ = AccountKey.LoadOrCreate(folder["key"]);
        File.WriteAllText(folder["key"], $"{1:x64}");
        var key = AccountKey.LoadOrCreate(folder["key"]);
        Assert.True(AccountKey.IsSignedBy(new Account("0x7e5f4552091a69125d5dfcb7b8c2659029395bdf"), "text", key.Sign("text")));
        byte[] signed = key.Sign(new Transaction1559(1, 0, 1, 1, 1, null, 0, "0x01", []));
        Assert.Equal(key.Account, new Account(TransactionFactory.CreateTransaction(signed).GetSenderAddress()));
    }
}
