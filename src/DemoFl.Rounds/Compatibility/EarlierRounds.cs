namespace DemoFl.Learning;

/// <summary>The declarations of the rounds that release 2 knows, and that protection levels or signed results have replaced.</summary>
internal static class EarlierRounds
{
    public static readonly Declaration Preparation = new("preparation", Declarations.Training, Protection.Release2)
    {
        Title = "Preparation of tables",
        Server = "each column's exact count, mean and standard deviation",
        Result = "the means and standard deviations",
        Caveat = "A column with one value reveals that value.",
        Standardizes = true,
    };

    public static readonly Declaration JointTrees = new("joint-trees", "joint-trees", Protection.Release2)
    {
        IsLogged = true,
        ReadsEveryRow = true,
        Title = "Coopetitive trees",
        Server = "bin edges, splits and leaf values, but no sums",
        Result = "splits and leaf values",
        Caveat = "Bin edges reveal order statistics, and a server that forges splits can read a single row's outcome.",
        SumsStaySecret = true,
        Successor = TreeDeclarations.Verified,
    };

    /// <summary>Adds each handler under its <see cref="Declaration.Successor"/>, a name that programs of release 2 do not know.</summary>
    public static IReadOnlyDictionary<string, IPartySubject> WithSuccessors(IReadOnlyDictionary<string, IPartySubject> handlers)
    {
        Dictionary<string, IPartySubject> added = [];
        foreach (var declared in Declarations.All)
        {
            if (declared.Successor is not { } successor || handlers.ContainsKey(successor))
            {
                continue;
            }

            if (handlers.TryGetValue(declared.Subject, out var handler))
            {
                added.Add(successor, handler);
            }
        }

        return added.Count == 0 ? handlers : handlers.Concat(added).ToDictionary();
    }
}
