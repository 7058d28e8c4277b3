using System.Numerics;

namespace DemoFl.Market.Tests;

[Slow]
public sealed class KeyProofTests(MarketKey made) : IClassFixture<MarketKey>
{
    private static readonly BigInteger N = CraftedKey.P * CraftedKey.Q;

    [Fact]
    public void ModulusProof_MissingAlteredOrOfAnotherKey_IsRejected()
    {
        var n = made.Key.Public.N;
        var proof = made.Key.ProveModulus();
        Assert.True(ModulusProof.Holds(n, proof));
        BigInteger[]?[] wrong = [null, [], proof[..^1], [.. proof[..^1], 1], [-proof[0], .. proof[1..]], CraftedKey.Key.ProveModulus()];
        Assert.All(wrong, roots => Assert.False(ModulusProof.Holds(n, roots)));
    }

    /// <summary>The prover knows all factors. The third is below 2^16, divides φ(n), or is harmless.</summary>
    [Theory]
    [InlineData(65_521, false)]
    [InlineData(CraftedKey.Order, false)]
    [InlineData(65_539, true)]
    public void ModulusProof_WithAThirdPrime_HoldsOnlyForAValidModulus(int prime, bool isValid)
    {
        BigInteger n = N * prime,
            order = (CraftedKey.P - 1) * (CraftedKey.Q - 1) * (prime - 1);
        BigInteger exponent = new ManagedModulus(order / BigInteger.GreatestCommonDivisor(order, n * n)).Invert(n);
        Assert.Equal(isValid, ModulusProof.Holds(n, [.. ModulusProof.ChallengesOf(n).Select(c => Modulus.Of(n).Power(c, exponent))]));
    }

    [Fact]
    public void Opening_ForgedModuloASmallFactor_PassesOneCombinationButNotAll()
    {
        const int Prime = 65_539,
            Bits = 2_058;
        var key = new PaillierPublicKey(N * Prime);
        BigInteger[] zeros = [1, 1];
        BigInteger[] claimed = Enumerable
            .Range(1, 1_000_000)
            .Select(i => new[] { i % 1000 * N, i / 1000 * N })
            .First(c => Opening.Factors(key, zeros, c, round: 0) is var f && (((f[0] * c[0]) + (f[1] * c[1])) % Prime).IsZero);
        var forged = new Opening(claimed, Proof: 1);
        Assert.True(key.Holds(zeros, forged));
        Assert.False(key.Holds(zeros, forged, bits: 100));
        Assert.False(key.Holds(zeros, forged, Bits));
        Assert.False(key.Holds(zeros, forged with { MoreProofs = [1, 1, 1, 1, 1, 1, 1] }, Bits));

        BigInteger[] honest = [made.Key.Public.Encrypt(5), made.Key.Public.Encrypt(-7)];
        Assert.True(made.Key.Public.Holds(honest, made.Key.Prove(honest, [5, -7], rounds: 3), bits: 2_000));
    }
}
