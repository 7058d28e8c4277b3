using DemoFl.Relay.Services;

namespace DemoFl.Relay.Tests.Sessions;

public sealed class DigestVerifierTests
{
    [Fact]
    public void IsSignedBy_AfterAValidDigest_AcceptsOnlyItsKeyContentAndSignature()
    {
        using var leader = IdentityKey.Create();
        using var other = IdentityKey.Create();
        var digest = new Protocol.RoundDigest(default, new Term(1), new Round(1), new Attempt(1), default, default, default);
        var signed = new Protocol.SignedDigest(new Slot(0), digest, leader.Sign(Protocol.RoundDigest.Domain, digest.Statement()));
        var unsigned = signed with { Signature = new byte[Signature.Size] };
        var verifier = new DigestVerifier();

        Assert.True(verifier.IsSignedBy(leader.PublicKey, signed));
        Assert.False(verifier.IsSignedBy(other.PublicKey, signed));
        Assert.False(verifier.IsSignedBy(leader.PublicKey, signed with { Digest = digest with { Round = new Round(2) } }));
        Assert.False(verifier.IsSignedBy(leader.PublicKey, unsigned));
        Assert.False(verifier.IsSignedBy(leader.PublicKey, unsigned));
        Assert.True(verifier.IsSignedBy(leader.PublicKey, signed));
    }
}
