namespace DemoFl.Learning;

/// <summary>The declarations of boosted trees.</summary>
internal static class TreeDeclarations
{
    public static readonly Declaration[] All =
    [
        new("trees", "trees", Protection.ByName)
        {
            Title = "Boosted trees",
            Server = "the row count, gradient sum and Hessian sum of every bin and tree node",
            Parties = "bin edges, splits, leaf values and rounded leaf sizes",
            Result = "splits and leaf values",
            Caveat = "A bin with one row shows the server that row's outcome.",
        },
        new("joint-trees", "joint-trees", Protection.ByName)
        {
            Title = "Coopetitive trees",
            Server = "bin edges, splits and leaf values, but no sums",
            Result = "splits and leaf values",
            Caveat = "Bin edges reveal order statistics.",
            SumsStaySecret = true,
        },
    ];
}
