namespace DemoFl.Rounds;

/// <summary>The declarations of boosted trees.</summary>
internal static class TreeDeclarations
{
    public const string Private = "trees-dp";
    public const string Verified = "joint-trees-verified";
    public const string Sealed = "sealed-trees";

    private const string JointView =
        "splits, leaf values, the row count within a factor of two, edges of bins of at least min-rows rows, and the cells of a public "
        + "grid that hold a bin's share and twice min-rows rows";
    private const string JointLeader =
        "what a party learns, and which intervals of a public grid, down to single values, hold min-rows rows or a bin's share";
    private const string JointResult = "splits, and exact leaf values over at least min-rows rows";
    private const string Overlap =
        "Leaves of different trees can differ by one row, and the direction of missing values can depend on one.";

    public static readonly Declaration[] All =
    [
        new("trees", "trees", Protection.ByName)
        {
            ShowsSingleRows = true,
            IsLogged = true,
            ReadsEveryRow = true,
            Title = "Boosted trees",
            Server =
                "fine histograms of numeric columns, down to single values where min-rows rows lie close together; the target's class "
                + "counts, or its rough histogram, sum and sum of squares; the number of persons, also in each class; "
                + "the row count, gradient sum and Hessian sum of every bin and tree node; "
                + "and, of the held-out rows, the number, the total loss and error, the target's mean and variance, a histogram of the "
                + "final predictions without classes, and each class's count and rank sum",
            Parties =
                "each column's occupied and crowded ranges, bin edges, splits, leaf values, rounded sizes of classes and leaves, "
                + "validation metrics, "
                + "and bins of predictions with at least min-rows held-out rows",
            Result = "splits and leaf values",
            Caveat =
                "A bin with one row shows the server that row's outcome. Bin edges and splits can show everyone a unique value or a rare "
                + "category. The server can also ask for the held-out rows' rank sums after any boosting round.",
        },
        new(Private, "trees", Protection.Dp)
        {
            ReadsEveryRow = true,
            Title = "Boosted trees with an epsilon",
            Server = "noisy histograms and counts of missing values, and noisy gradient and Hessian sums of randomly chosen leaves",
            Result = "a differentially private model",
            Caveat = "Allowing trees also allows exact ones, unless the policy sets max-epsilon or level dp.",
        },
        new(Verified, "joint-trees", Protection.ByName)
        {
            IsLogged = true,
            ReadsEveryRow = true,
            Title = "Coopetitive trees",
            Server = $"{JointView}, but no sums",
            Leader = JointLeader,
            Result = JointResult,
            Caveat = Overlap,
            SumsStaySecret = true,
        },
        new(Sealed, Sealed, Protection.ByName)
        {
            IsLogged = true,
            ReadsEveryRow = true,
            Title = "Coopetitive trees for the parties alone",
            Server = "the number of bins, of refined columns and of tree nodes per level, and roughly of rows, but no sums and no model",
            Parties = JointView,
            Leader = JointLeader,
            Result = $"{JointResult}, to the parties only",
            Caveat = $"{Overlap} Any party can pass the model on, and without a roster the server can join as a party.",
            SumsStaySecret = true,
        },
    ];
}
