namespace DemoFl.Rounds.Functions;

/// <summary>One site's functions with their data: a process that runs a job's code, or a C# party. It gets one call at a time.</summary>
internal interface ISiteFunctions
{
    /// <summary>Computes one result: a map of arrays, or a released table. The caller checks it against the layout.</summary>
    /// <param name="function">The function's name.</param>
    /// <param name="isReleased">The kind that the function must be marked with.</param>
    /// <param name="arguments">The arguments by name.</param>
    /// <param name="labels">The <see cref="SummedLayout.Labels"/>; null for a released function, and while the layout is learned.</param>
    /// <param name="cancellation">Abandons the call. A process is ended then, and started again for the next call.</param>
    /// <exception cref="CallFaultException">The function is unknown, or fails.</exception>
    Task<CallValue?> CallAsync(string function, bool isReleased, MapValue arguments, MapValue? labels, CancellationToken cancellation);
}

/// <summary>A marked function of a job's code.</summary>
/// <param name="Name">Its name.</param>
/// <param name="IsReleased">Whether it returns a table of the site's own, instead of arrays to sum.</param>
/// <param name="MaxRows">The most rows of that table.</param>
internal sealed record MarkedFunction(string Name, bool IsReleased, int MaxRows)
{
    /// <summary>In <see cref="BySite"/>, it stands for every entry.</summary>
    public const string AllEntries = "";

    /// <summary>Whether it returns columns that stay at the site.</summary>
    public bool IsKept { get; init; }

    /// <summary>The name of its mark.</summary>
    public string Kind =>
        this switch
        {
            { IsKept: true } => "kept",
            { IsReleased: true } => "released",
            _ => "summed",
        };

    /// <summary>The entries of a summed result that are declared to be one term for each site, and no sum over persons.</summary>
    public string[] BySite { get; init; } = [];

    /// <summary>The parameters after the site's data. One without a declaration takes numbers.</summary>
    public ParameterRule[] Parameters { get; init; } = [];

    /// <summary>Whether the mark declares a parameter, so that the arguments of all the job's functions are checked.</summary>
    public bool HasDeclarations { get; init; }

    public bool IsBySite(string entry) => BySite.Contains(entry) || BySite.Contains(AllEntries);
}
