using System.Security.Cryptography;
using DemoFl.Protocol;

namespace DemoFl.Ledger.Tests;

/// <summary>Blind signatures hide the message from the signer, and each party gets one per block.</summary>
[Slow]
public sealed class BlindSignerTests
{
    private static readonly BlindSigner Signer = BlindSigner.Create();

    /// <summary>
    /// The unblinded result is an ordinary RSA-PSS signature (RFC 9474, section 4.4): the platform verifies it, and it differs from what
    /// the signer saw.
    /// </summary>
    [Fact]
    public void Open_Answer_IsASignatureThatTheSignerHasNotSeen()
    {
        byte[] message = RandomNumberGenerator.GetBytes(91);
        BlindRequest first = new(Signer.PublicKey, message),
            second = new(Signer.PublicKey, message);
        Assert.NotEqual(first.Blinded.ToArray(), second.Blinded.ToArray());
        byte[] answer = Signer.Sign(first.Blinded.Span)!,
            signature = first.Open(answer)!;
        Assert.NotEqual(answer, signature);
        Assert.True(BlindSigner.Verify(Signer.PublicKey.Span, message, signature));
        message[0] ^= 1;
        Assert.False(BlindSigner.Verify(Signer.PublicKey.Span, message, signature));
    }

    [Fact]
    public void Open_AnswerToAnotherRequest_IsNone()
    {
        BlindRequest first = new(Signer.PublicKey, [1]),
            second = new(Signer.PublicKey, [2]);
        Assert.Null(first.Open(Signer.Sign(second.Blinded.Span)));
        Assert.Null(first.Open(new byte[3]));
    }

    [Fact]
    public void Sign_WhatIsNoRequest_IsRefused()
    {
        Assert.Null(Signer.Sign(new byte[10]));
        Assert.Null(Signer.Sign(Signer.PublicKey.Span));
    }

    /// <summary>Two pseudonyms would give one party two contributions.</summary>
    [Fact]
    public async Task Answer_SecondRequestOfAParty_IsNotSigned()
    {
        using var made = new SyntheticLedger(holders: 3, hasPseudonyms: true);
        var issuer = new PseudonymIssuer(made.Holders[0]);
        var last = Hash256.Of("last"u8);
        var key = (await issuer.AnswerAsync(1, last, default)).Key;
        BlindRequest first = new(key.PublicKey, [1]),
            second = new(key.PublicKey, [2]);
        var answer = await issuer.AnswerAsync(1, last, first.Blinded);
        Assert.NotNull(first.Open(answer.Signature.Span));
        Assert.True((await issuer.AnswerAsync(1, last, second.Blinded)).Signature.IsEmpty);
        Assert.Equal(answer.Signature.ToArray(), (await issuer.AnswerAsync(1, last, first.Blinded)).Signature.ToArray());
        Assert.False((await issuer.AnswerAsync(2, last, second.Blinded)).Signature.IsEmpty);

        // The key changes per block, so tokens cannot be saved for later.
        var next = (await issuer.AnswerAsync(1, Hash256.Of("next"u8), default)).Key;
        Assert.NotEqual(key.PublicKey.ToArray(), next.PublicKey.ToArray());
    }
}
