namespace DemoFl.Analytics.Studies;

/// <summary>
/// The facts that a question's first rounds show about its cohort. Immutable.
/// <see cref="RowCountRound"/> returns most of them, and <see cref="RepeatedRows"/> adds the persons. Before that, counts are 0 and flags
/// are false. Of the analyses, only one that <see cref="Analysis.CountsOwnRows"/> sees them so.
/// </summary>
/// <param name="PersonFindings">The sites' signal about their whole tables. The second round stores it in the state.</param>
internal sealed record CohortCounts(PersonFindings PersonFindings)
{
    /// <summary>The cohort's rows at all sites. The count is exact at every level.</summary>
    public long Rows { get; init; }

    /// <summary>The sites that have any of them.</summary>
    public long Sites { get; init; }

    /// <summary>The indices of those of <see cref="Analysis.Described"/> that have values at only one site.</summary>
    public int[] AtOneSite { get; init; } = [];

    /// <summary>The rows that pass the filter, and lack a required value. The count has noise at level strict.</summary>
    public RowCount Missing { get; init; }

    /// <summary>Those of the missing rows whose entry equals their exit; 0 if noise could explain the count.</summary>
    public long WithoutFollowUp { get; init; }

    /// <summary>The cohort's persons at all sites. Null until counted, which needs a table with repeats.</summary>
    public long? Persons { get; init; }

    /// <summary>Whether a person may have several of the cohort's rows: some table has repeats, and no count has ruled them out.</summary>
    public bool HasRepeats => PersonFindings == PersonFindings.Repeats && Persons != Rows;

    /// <summary>Whether a person is known to have several.</summary>
    public bool CountsPersons => Persons < Rows;

    /// <summary>Whether the method's tests and intervals would take one person's rows as independent, and must be left out.</summary>
    public bool HasDependentRows { get; init; }

    public static CohortCounts BeforeCounting(StudyState state) =>
        new(state.Sums is [[var signal], ..] ? (PersonFindings)(int)signal : PersonFindings.None);
}
