using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Warnings about sales that lack a protection, shown before anybody orders or consents.</summary>
internal static class SaleWarnings
{
    public static string? Of(ModelRequest request) =>
        !request.HasGuarantees ? EarlierMembers.Warning
        : request.BuyerAssignsRoles ? "The buyer chooses the trainers and validators of this sale. There is no draw."
        : null;
}
