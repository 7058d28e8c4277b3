using DemoFl.Market;
using static System.FormattableString;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// Reasons why a model may fall short of least squares on the pooled rows. They follow from listings, consents and validation errors,
/// which every member sees. Differences of errors are measured in R²: as shares of the error of predicting the mean.
/// </summary>
internal static class ModelWarnings
{
    private const double LeastGain = 0.01,
        LargestLoss = 0.03,
        LargestRise = 0.1,
        LargestLateGain = 0.002;

    /// <summary>Row counts have two significant digits, so rounding alone can lose a tenth.</summary>
    private const double LeastShareOfRows = 0.85;

    /// <summary>The warnings for the buyer, as far as the sale has come.</summary>
    public static IEnumerable<Diagnostic> Of(KnownSale sale, OwnOrder? order)
    {
        if (order is null || sale.Facts.Stage is SaleStage.Stopped or SaleStage.Ended)
        {
            return [];
        }

        var listings = order.Listings ?? [];
        var consents = sale.Agreed?.Consents.Values ?? sale.Consents;
        var differences = new ColumnDifferences(new(listings), sale.Columns, order.OwnersDifferIn ?? []);
        List<Diagnostic?> warnings =
        [
            .. differences.Warnings(includesEvident: true),
            OfDroppedRows(listings, consents, sale.Request.Sample),
        ];

        // In a sale without guarantees, the first error is that of random weights.
        if (sale is { Request.HasGuarantees: true, Agreed: { } terms, Facts.Found: { } found })
        {
            long training = terms.Terms.Trainers.Sum(trainer => terms.Consents[trainer].Rows);
            warnings.Add(OfErrors(found, sale.Facts.Errors, [.. terms.Terms.Trainers.Select(terms.NameOf)]));
            warnings.Add(OfFewRows(found, terms.Order.Columns, training, terms.Consents.Values.Sum(consent => consent.Rows)));
        }

        return warnings.OfType<Diagnostic>();
    }

    public static Diagnostic? OfDroppedRows(IEnumerable<SharedTable> listings, IEnumerable<OwnerConsent> consents, double sample)
    {
        var listingsByOwner = listings.ToLookup(listing => listing.Owner);
        double used = 0;
        double listed = 0;
        foreach (var consent in consents)
        {
            foreach (var listing in listingsByOwner[consent.Owner])
            {
                used += consent.Rows;
                listed += sample * listing.Rows;
            }
        }

        double share = used / listed;
        return share < LeastShareOfRows
            ? MarketCodes.RowsDropped.Of(
                Invariant($"About {100 * (1 - share):0} % of the owners' rows are left out for missing values. The model and its error ")
                    + "describe only complete rows. To use more rows, order without the columns that have gaps."
            )
            : null;
    }

    /// <summary>The most specific finding in the validation errors, or null.</summary>
    public static Diagnostic? OfErrors(Findings found, IReadOnlyList<ErrorAt> errors, IReadOnlyList<string> trainers)
    {
        double baseline = found.First;
        var (worst, without) = found.Others.Index().MinBy(other => other.Item);
        bool isUseless = baseline - found.Last < LeastGain * baseline;
        if (Math.Min(found.Last, baseline) - without > LargestLoss * baseline)
        {
            // The errors cannot tell which side is unusual.
            return MarketCodes.TrainerDisagrees.Of(
                trainers[worst],
                $"The rows of {trainers[worst]} disagree with the validators': "
                    + Invariant($"the validated R² is {R2(found.Last):0.00} with them, and {R2(without):0.00} without. ")
                    + "Ask that owner and the validators to check their units and labels. "
                    + "If those are right, the validators' rows are few or of another population, and the model may be good."
            );
        }

        if (isUseless)
        {
            return MarketCodes.NoGain.Of(
                Invariant($"The model does not clearly beat predicting the mean: its R² on the validators' rows is {R2(found.Last):0.00}. ")
                    + "Order with other features, and set a quality threshold so that such a model is not sold."
            );
        }

        var last = errors[^1];
        if (last.Error - found.Last > LargestRise * baseline)
        {
            return MarketCodes.ErrorRose.Of(
                Invariant($"The trainers' and validators' rows disagree: further training lowered R² from {R2(found.Last):0.00} to ")
                    + Invariant($"{R2(last.Error):0.00}, so an early checkpoint is sold. Ask the owners to check their units and outliers.")
            );
        }

        // Errors have three significant digits, and rounding alone can change the last.
        var earlier = errors.LastOrDefault(error => error.Steps <= 0.8 * last.Steps);
        double rounding = Math.Pow(10, Math.Floor(Math.Log10(earlier.Error)) - 2);
        if (earlier.Steps > 0 && earlier.Error - last.Error > rounding + (LargestLateGain * baseline))
        {
            string advice = last.Steps < SaleWarnings.UsualSteps ? "Order more steps" : "Order without features that nearly repeat others";
            return MarketCodes.NotConverged.Of(
                Invariant($"Training has not converged: the error still fell between steps {earlier.Steps} and {last.Steps}. {advice}.")
            );
        }

        return null;

        double R2(long error) => 1 - (error / baseline);
    }

    /// <summary>Least squares with d weights and n rows has an expected excess error of about d / n times the noise.</summary>
    public static Diagnostic? OfFewRows(Findings found, int weights, long training, long all)
    {
        double loss = found.Last * (double)weights * ((1.0 / training) - (1.0 / all));
        return loss > LargestLoss * found.First
            ? MarketCodes.FewRows.Of(
                Invariant($"The trainers have only about {training} of the {all} rows, which is few for {weights} weights. ")
                    + "Order with fewer features or more owners."
            )
            : null;
    }
}
