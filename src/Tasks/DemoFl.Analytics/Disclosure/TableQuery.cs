using System.Collections.Immutable;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Analytics.Disclosure;

/// <summary>The rows and columns of one owner that an exact answer covers.</summary>
/// <param name="Level">The log restricts every level but audited like strict.</param>
/// <param name="Text">The question, for the owner.</param>
/// <param name="MinRows">The query's minimum row count m.</param>
/// <param name="Table">The dataset.</param>
/// <param name="Fields">The columns.</param>
/// <param name="Rows">The row indices, in any order.</param>
internal sealed record TableQuery(Protection Level, string Text, int MinRows, OwnerTable Table, ImmutableArray<int> Fields, int[] Rows)
{
    /// <summary>Further row sets with sums of their own, such as groups. They are flagged, but never refused.</summary>
    public IReadOnlyList<int[]> Subsets { get; init; } = [];

    /// <summary>The weight vectors of its sums, for the linear test; null until they are known.</summary>
    public QuestionWeights? Weights { get; init; }

    /// <summary>The same before any category is merged, so that an owner's request can say at once what they reveal; or null.</summary>
    public QuestionWeights? Provisional { get; init; }

    /// <summary>Whether it is part of an approved plan: not compared with earlier answers, but binding for later ones.</summary>
    public bool IsApproved { get; init; }

    /// <summary>Whether the rules on earlier answers apply to it.</summary>
    public bool IsRestricted => IsApproved || Level != Protection.Audited;

    /// <summary>A digest of the owner's values in its columns.</summary>
    public string Version => $"{Fields.Aggregate(0UL, (digest, column) => Mixing.Of(digest ^ Table.DigestOf(column))):x16}";

    /// <summary>Whether it counts rows in bins that follow from all sites' rows, so that no site can test them beforehand.</summary>
    public bool HasBins { get; init; }

    /// <summary>The sketches to compare at level strict; null to compare the rows with every earlier subset and the whole table.</summary>
    public ImmutableSortedDictionary<string, ColumnVersion>? Sketches { get; init; }
}
