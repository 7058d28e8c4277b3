namespace DemoFl.Analytics.Disclosure;

/// <summary>The kinds of <see cref="DisclosureFinding"/>, worst first.</summary>
internal enum FindingKind
{
    /// <summary>The questions themselves set one person apart.</summary>
    SinglePerson,

    /// <summary>A computed column tests for something that sets one person apart.</summary>
    PersonalCondition,

    /// <summary>The table differs from an approved version in a few rows.</summary>
    ChangedRows,

    /// <summary>The cohort differs from that of an earlier answer in fewer than <see cref="DisclosureFinding.Persons"/> persons.</summary>
    CloseCohort,

    /// <summary>A question has failed a rule for which no other finding accounts.</summary>
    FailedRule,

    /// <summary>The linear test could not run, so anything above may have been missed.</summary>
    Untested,

    /// <summary>A person is set apart only because they lack a value.</summary>
    MissingValue,

    /// <summary>A person is set apart within one question, by a rare category or an extreme value.</summary>
    RareValue,
    SmallDifference,
    RareCondition,

    /// <summary>The cohort flows of several filters together count a few persons.</summary>
    CloseFlows,
    DoubtfulReading,
    FittedModel,
    CombinedColumns,

    /// <summary>A question of a project could fail because of one person's value.</summary>
    MayFail,
    SiteTotals,

    /// <summary>A question reads a column that the site lacks, or filters out all its rows by one in which they are alike.</summary>
    AbsentSite,

    /// <summary>The sites differ from those of an earlier job by a few.</summary>
    ChangedSites,

    /// <summary>A comparison across sites, whose groups may lie at one site each.</summary>
    OwnGroup,

    /// <summary>A Cox model's risks at as many settings as there are sites.</summary>
    OwnBaseline,
    RandomIntercept,
    ExactCurves,

    /// <summary>Pooled curves whose time, or a condition on it, is written otherwise than in earlier ones.</summary>
    OtherEdges,

    /// <summary>A comparison within sites, to which the other sites may add nothing.</summary>
    OwnEstimate,

    /// <summary>Fewer than k sites have rows in a question's cohort or one of its groups, or have one of its columns.</summary>
    FewSites,
}

/// <summary>Something that questions would reveal about an owner's rows.</summary>
/// <param name="Kind">Its kind.</param>
/// <param name="Sources">The questions or expressions that reveal it, quoted.</param>
/// <param name="Columns">The columns whose values it concerns.</param>
/// <param name="Persons">The number of persons; 0 if it is not about a number of them.</param>
internal sealed record DisclosureFinding(FindingKind Kind, string[] Sources, string[] Columns, int Persons = 0)
{
    /// <summary>Its entry of <see cref="DisclosureKeys"/>; null if it follows from the terms and the table's version alone.</summary>
    public string? Key { get; init; }

    /// <summary>The first row of each single person.</summary>
    public int[] Rows { get; init; } = [];

    /// <summary>The keys of the persons and columns, or of the expression, that it is about. They name no question.</summary>
    public string[] Covers { get; init; } = [];

    /// <summary>The keys of <see cref="GroupDifferences"/>. It is void if each pair differs in m persons at all sites together.</summary>
    public ulong[] Pairs { get; init; } = [];

    public static string[] KeysOf(IEnumerable<DisclosureFinding> findings)
    {
        var keys = findings.Select(finding => finding.Key).OfType<string>();
        return [.. keys.Distinct()];
    }
}
