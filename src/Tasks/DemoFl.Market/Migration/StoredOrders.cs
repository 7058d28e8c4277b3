using System.Numerics;

namespace DemoFl.Market;

/// <summary>Release 2 placed its orders with the first contract, which numbers them itself.</summary>
internal static class StoredOrders
{
    /// <summary>A sale's number in the contract that holds its money. In the first contract it is 0 if the buyer has not paid.</summary>
    public static async Task<BigInteger> NumberOfAsync(this ModelMarket contract, Sale sale, CancellationToken stop) =>
        sale.Request.HasGuarantees ? EscrowOrder.Of(sale).Id() : await contract.NumberOfAsync(sale.Hash, stop);

    /// <summary>Whether the server can refund a sale now. The first contract waits for the deadline, and counts whole seconds.</summary>
    public static bool IsRefundable(this ModelRequest request, TimeSpan timeLeft) =>
        request.HasGuarantees || timeLeft < -TimeSpan.FromSeconds(1);
}
