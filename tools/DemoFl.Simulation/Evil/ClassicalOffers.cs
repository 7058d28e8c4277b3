namespace DemoFl.Simulation;

/// <summary>Strips the post-quantum fields from key offers, as a release 1 server or a downgrading attacker would.</summary>
internal static class ClassicalOffers
{
    public static ServerMessage In(ServerMessage message) =>
        message switch
        {
            ServerMessage.OffersPublished m => m with { Offers = [.. m.Offers.Select(Of)] },
            ServerMessage.ReplacementAsked m => m with { Offer = Of(m.Offer) },
            ServerMessage.Replaced m => m with { Offer = Of(m.Offer) },
            _ => message,
        };

    private static SignedOffer Of(SignedOffer signed) =>
        signed with
        {
            Offer = signed.Offer with { EncapsulationKey = default },
            HybridSignature = default,
        };
}
