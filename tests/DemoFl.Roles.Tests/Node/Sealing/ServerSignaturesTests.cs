using DemoFl.Node.Sealing;

namespace DemoFl.Node.Tests.Sealing;

public sealed class ServerSignaturesTests
{
    [Fact]
    public void Verify_AfterAValidSignature_AcceptsOnlyTheSameKeyDomainStatementAndSignature()
    {
        using var server = IdentityKey.Create();
        using var other = IdentityKey.Create();
        byte[] statement = [1, 2, 3];
        byte[] signature = server.Sign("join", statement);
        for (int node = 0; node < 2; node++)
        {
            Assert.True(ServerSignatures.Verify(server.PublicKey.Span, "join", statement, signature));
            Assert.False(ServerSignatures.Verify(other.PublicKey.Span, "join", statement, signature));
            Assert.False(ServerSignatures.Verify(server.PublicKey.Span, "key-offer", statement, signature));
            Assert.False(ServerSignatures.Verify(server.PublicKey.Span, "join", [1, 2, 4], signature));
            Assert.False(ServerSignatures.Verify(server.PublicKey.Span, "join", statement, other.Sign("join", statement)));
        }
    }
}
