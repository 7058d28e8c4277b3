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
        var request = sale.Agreed?.AsStarted ?? sale.Request;
        int validators = sale.Agreed?.Terms.Validators.Count ?? request.Validators;
        int owners = sale.Agreed?.Consents.Count ?? request.Owners;
        double marketFee = Units(request.PartOf(request.AggregatorPart));
        double validatorFee = Units(request.PartOf(request.ValidatorsPart) / validators);
        double? minimum = null;
        double? guaranteed = null;
        if (request.HasGuarantees)
        {
            minimum = Units(request.MinimumReward);
            guaranteed = Units(BigInteger.Clamp(leastPay, request.MinimumReward, request.LargestGuarantee));
        }

        string? warning = SaleWarnings.Of(request)?.Text;
        return new TermsView(
            Units(request.Money),
            owners,
            validators,
            marketFee,
            validatorFee,
            minimum,
            guaranteed,
            request.LargestError,
            request.Checks,
            warning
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
        var bestError = new ErrorView(best.Steps, terms.UsuallyOff(best.Error));
        bool hasBaseline = sale.Request.HasGuarantees && baseline > 0;
        double? improvement = hasBaseline ? 100 * (1 - ((double)best.Error / baseline)) : null;
        double? paidSoFar = isPayable ? Units(EscrowOrder.Of(terms).CostAt(baseline, best.Error)) : null;
        return new StatusView(bestError, improvement, paidSoFar, notices, diagnostics);
    }
}
