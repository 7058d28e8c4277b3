using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes about sales and their models. The analyst is the buyer.</summary>
internal static class MarketCodes
{
    public static readonly DiagnosticCode NoGuarantees = new(
        "sale-no-guarantees",
        Analyst,
        "A stored sale is on the market's first contract, which guarantees neither the pay nor the validators' privacy.",
        "Order again."
    );

    public static readonly DiagnosticCode RolesAssigned = new(
        "sale-roles-assigned",
        Analyst,
        "The buyer chooses the trainers and validators, which are otherwise drawn at random.",
        "As an owner, agree only if you trust the buyer. As the buyer, leave the roles to the draw."
    );

    public static readonly DiagnosticCode FewSteps = new(
        "sale-few-steps",
        Analyst,
        "An order with d inputs has fewer than 8 + 8√d steps. The model may be much worse than least squares.",
        "Order more steps or fewer features, or set a quality threshold."
    );

    public static readonly DiagnosticCode LowPay = new(
        "sale-low-pay",
        Analyst,
        "The order lacks owners, and some decline because it guarantees less than their least pay.",
        "If too few others agree, cancel it and order with a higher price or minimum reward."
    );

    public static readonly DiagnosticCode UnitsDiffer = new(
        "sale-units-differ",
        Analyst,
        "The listings suggest different units or populations: a column's scales or centres are far apart, but not so far that the order "
            + "is refused.",
        "Ask the owners which it is. If the units differ, have the datasets shared again in one unit."
    );

    public static readonly DiagnosticCode CategoriesDiffer = new(
        "sale-categories-differ",
        Analyst,
        "Two owners each list a category that the other lacks, and no owner lists both. They may be spellings of one category.",
        "If they mean the same, have the datasets shared again with one listing's schema."
    );

    public static readonly DiagnosticCode RowsDropped = new(
        "sale-rows-dropped",
        Analyst,
        "More than 15 % of the owners' rows are left out for missing values.",
        "To use more rows, order without the columns that have gaps."
    );

    public static readonly DiagnosticCode TrainerDisagrees = new(
        "sale-trainer-disagrees",
        Analyst,
        "The validated R² is higher by more than 0.03 without one trainer's rows.",
        "Ask that owner and the validators to check their units and labels."
    );

    public static readonly DiagnosticCode NoGain = new(
        "sale-no-gain",
        Analyst,
        "The model hardly beats predicting the mean: its R² on the validators' rows is below 0.01.",
        "Order with other features, and set a quality threshold so that such a model is not sold."
    );

    public static readonly DiagnosticCode ErrorRose = new(
        "sale-error-rose",
        Analyst,
        "Further training lowered the validated R² by more than 0.1, so an early checkpoint is sold.",
        "Ask the owners to check their units and outliers."
    );

    public static readonly DiagnosticCode NotConverged = new(
        "sale-not-converged",
        Analyst,
        "The validation error still fell over the last fifth of the steps.",
        "Order more steps, or leave out features that nearly repeat others."
    );

    public static readonly DiagnosticCode FewRows = new(
        "sale-few-rows",
        Analyst,
        "The trainers have so few rows that the expected R² is more than 0.03 below that of a fit on all rows.",
        "Order with fewer features or more owners."
    );
}
