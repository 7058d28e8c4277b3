namespace DemoFl.Learning;

/// <summary>The names of a dataset's features, label and classes.</summary>
/// <param name="Features">The columns' names, in the order of the features.</param>
/// <param name="Label">The label's column; null where there is none.</param>
/// <param name="Classes">The class names by index; null for numeric labels.</param>
internal sealed record TableNames(IReadOnlyList<string> Features, string? Label, IReadOnlyList<string>? Classes)
{
    /// <summary>Whether the names come from the file. Otherwise columns are named by position.</summary>
    public bool AreGiven { get; init; }

    /// <summary>The number of text labels that were numbered alphabetically; 0 if the labels are numbers or declared.</summary>
    internal int SortedClasses { get; init; }
}
