using System.Numerics;
using DemoFl.Market;
using DemoFl.Marketplace.Members;

namespace DemoFl.Marketplace.Pages;

/// <summary>A sale's terms and status, which its buyer and owners see alike.</summary>
internal static class SaleViews
{
    public static double Units(BigInteger money) => (double)money / (double)MarketSettings.Unit;

    public static TermsView TermsOf(KnownSale sale, BigInteger leastPay)
    {
        var request = sale.Request;
        int validators = sale.Agreed?.Terms.Validators.Count ?? request.Validators;
        return new TermsView(
            Units(request.Money),
            sale.Agreed?.Consents.Count ?? request.Owners,
            validators,
            Units(request.PartOf(request.AggregatorPart)),
            Units(request.PartOf(request.ValidatorsPart) / validators),
            request.HasGuarantees ? Units(request.MinimumReward) : null,
            request.HasGuarantees ? Units(BigInteger.Clamp(leastPay, request.MinimumReward, request.LargestGuarantee)) : null,
            request.LargestError,
            request.Checks,
            SaleWarnings.Of(request)?.Text
        );
    }

    public static StatusView StatusOf(KnownSale sale, bool isBuyer, params IEnumerable<Diagnostic> modelWarnings)
    {
        var facts = sale.Facts;
        Diagnostic[] warnings = [.. isBuyer ? SaleWarnings.ForBuyer(sale) : [], .. modelWarnings];
        string[] notices =
        [
            .. facts.Away?.Select(name => $"{name} is offline.") ?? [],
            .. facts.Dropped?.Select(owner => $"Left out: {owner.Reason}") ?? [],
            .. warnings.WarningTexts(),
        ];
        Diagnostic[] diagnostics = SaleWarnings.Of(sale.Request) is { } ofTerms ? [ofTerms, .. warnings] : warnings;
        if (sale.Agreed is not { } terms || facts.Errors is not [{ Error: var baseline }, _, ..])
        {
            return new StatusView(null, null, null, notices, diagnostics);
        }

        var best = terms.BestOf(facts.Errors);
        bool isPayable = sale.Request.HasGuarantees && facts.Stage is SaleStage.Training or SaleStage.Paid;
        return new StatusView(
            new ErrorView(best.Steps, terms.UsuallyOff(best.Error)),
            sale.Request.HasGuarantees && baseline > 0 ? 100 * (1 - ((double)best.Error / baseline)) : null,
            isPayable ? Units(EscrowOrder.Of(terms).CostAt(baseline, best.Error)) : null,
            notices,
            diagnostics
        );
    }
}
