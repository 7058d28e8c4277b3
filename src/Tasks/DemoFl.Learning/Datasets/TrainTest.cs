namespace DemoFl.Learning;

/// <summary>
/// A data set split into the part to train on and the part held out to judge the model by; both of one input shape and class count.
/// </summary>
internal sealed record TrainTest(Dataset Train, Dataset Test)
{
    /// <summary>The effect of the task's filter on the whole table; null if no filter was applied.</summary>
    internal FilterCounts? Filtered { get; init; }

    /// <summary>The persons of both parts, in the table's order; null if each example is a different person.</summary>
    internal Tables.Persons? Persons { get; init; }

    /// <summary>Whether the job's model may have been trained on rows of <see cref="Test"/>.</summary>
    internal bool HasSeenTest { get; init; }
}
