namespace DemoFl.Protocol;

/// <summary>A kept or deleted job of a service, as a <see cref="JobComparison"/> sees it.</summary>
/// <param name="Number">Its number in the queue.</param>
/// <param name="HasModel">Whether the job trains; otherwise it evaluates.</param>
/// <param name="Dataset">The name of the nodes' dataset.</param>
/// <param name="Models">Digests of its start, of the models that it evaluates, and of its results.</param>
/// <param name="IsExactFit">Whether the result follows from the rows, whatever the start.</param>
/// <param name="KMin">The job's k_min.</param>
internal sealed record ComparedJob(uint Number, bool HasModel, string? Dataset, string[] Models, bool IsExactFit, int KMin)
{
    /// <summary>The sites of its sums; empty if it has committed none, or if they are unknown.</summary>
    public string[] Sites { get; init; } = [];

    /// <summary>Whether the running job's readers may not hear of it.</summary>
    public bool IsHidden { get; init; }

    /// <summary>Whether the difference between another job's result and this one's can reveal a site.</summary>
    public bool IsRelatedTo(ComparedJob later)
    {
        if (Number == later.Number || Dataset != later.Dataset || (later.HasModel && !HasModel))
        {
            return false;
        }

        return (IsExactFit && later.IsExactFit) || Models.Intersect(later.Models).Any();
    }
}
