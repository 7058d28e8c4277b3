namespace DemoFl.Market.Tests;

/// <summary>One Paillier key for all tests, because key generation is slow.</summary>
public sealed class MarketKey
{
    private static readonly PaillierKey Shared = PaillierKey.Create(PaillierPublicKey.MinBits);

    internal PaillierKey Key => Shared;
}
