using DemoFl.Market;

namespace DemoFl.Marketplace.Members;

/// <summary>Warnings about a sale, shown before anybody orders, consents or pays.</summary>
internal static class SaleWarnings
{
    /// <summary>The default number of steps, and about the most that a key of the usual length allows.</summary>
    public const int UsualSteps = 100;

    private const string Unguarded =
        "This sale is on the market's first contract. No pay is guaranteed, a model that misses the quality threshold is still handed "
        + "over, and a refund waits for the deadline. The buyer assigns the roles, and a dishonest buyer or server could read validators' "
        + "rows.";

    /// <summary>The protection that a sale lacks, or null.</summary>
    public static Diagnostic? Of(ModelRequest request)
    {
        if (!request.HasGuarantees)
        {
            return MarketCodes.NoGuarantees.Of(Unguarded);
        }

        return request.BuyerAssignsRoles
            ? MarketCodes.RolesAssigned.Of("The buyer chooses the trainers and validators of this sale. There is no draw.")
            : null;
    }

    /// <summary>
    /// The steps that bring the RMSE within a few percent of least squares if the features' correlations are about 0.5. The true number
    /// depends on the smallest eigenvalue of X'X, which owners do not disclose.
    /// </summary>
    public static int StepsFor(int features) => (int)Math.Ceiling(8 + (8 * Math.Sqrt(features)));

    /// <summary>The warning for a buyer who orders too few steps, or null.</summary>
    public static Diagnostic? OfSteps(int steps, ModelColumns columns)
    {
        int needed = StepsFor(columns.Names.Count - 1);
        string advice = needed > UsualSteps ? "Choose fewer features" : "Order more steps";
        return steps >= needed
            ? null
            : MarketCodes.FewSteps.Of(
                $"Too few steps: this order has {steps}, and its features usually need {needed} or more. The model may be much worse than "
                    + $"least squares. {advice}, or set a quality threshold."
            );
    }

    /// <summary>The warnings for the buyer of an order that is not paid yet.</summary>
    public static IEnumerable<Diagnostic> ForBuyer(KnownSale sale)
    {
        var facts = sale.Facts;
        var request = sale.Request;
        if (!sale.IsOpen)
        {
            yield break;
        }

        if (OfSteps(request.Steps, sale.Columns) is { } tooFew)
        {
            yield return tooFew;
        }

        if (facts.PricedOut > 0 && facts.Consents.Count < request.Owners)
        {
            string owners = facts.PricedOut == 1 ? "1 owner declines because its" : $"{facts.PricedOut} owners decline because their";
            string remedy = request.LargestError is null ? "at a higher price" : "with a higher minimum reward, or no quality threshold";
            yield return MarketCodes.LowPay.Of(
                $"{owners} least pay is above what this order guarantees. If too few others agree, cancel it and order {remedy}."
            );
        }
    }
}
