using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Warnings about sales that lack a protection, shown before anybody orders or consents.</summary>
internal static class SaleWarnings
{
    public const string OldRules =
        "This sale runs by release 2's rules. No pay is guaranteed, a model that misses the quality threshold is still handed over, "
        + "and a refund waits for the deadline. The buyer assigns the roles, and a dishonest buyer or server could read validators' rows.";

    /// <summary>Appended to the buyer's name, because the pages of release 2 have no place for a warning.</summary>
    public const string NameSuffix = " (warning: release 2's rules guarantee neither pay nor validators' privacy)";

    public static string? Of(ModelRequest request) =>
        !request.HasGuarantees ? OldRules
        : request.BuyerAssignsRoles ? "The buyer chooses the trainers and validators of this sale. There is no draw."
        : null;
}
