namespace DemoFl.Trees;

/// <summary>The statistics that a run's next round aggregates.</summary>
internal enum TreeStage
{
    /// <summary>Row count and value counts per binade (sign and exponent).</summary>
    Spread,

    /// <summary>Value counts on a finer grid, from which bin edges are chosen. Repeated while cells are crowded.</summary>
    Cuts,

    /// <summary>Gradient histograms of the open nodes.</summary>
    Level,
}

/// <summary>Kinds of level round. Parties tell them apart by vector length.</summary>
internal enum LevelKind
{
    /// <summary>Histograms of the smaller siblings, plus validation counts at the start of a tree.</summary>
    Usual,

    /// <summary>Histograms of all open nodes, because the coordinator has lost the parent histograms.</summary>
    WithoutParents,

    /// <summary>Validation counts only.</summary>
    Judgement,
}
