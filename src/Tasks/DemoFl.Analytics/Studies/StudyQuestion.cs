using System.Text.Json.Serialization;

namespace DemoFl.Analytics.Studies;

/// <summary>An analyst's question, as parties receive it. The members are the job keys of the same names.</summary>
/// <param name="Task">Selects the <see cref="Analysis"/>.</param>
/// <param name="Schema">The schema's canonical JSON.</param>
/// <param name="IsStrict">Whether the level is strict, rather than audited.</param>
/// <param name="MinRows">The minimum row count m.</param>
internal sealed record StudyQuestion(string Task, string Schema, bool IsStrict, int MinRows)
{
    public string? Where { get; init; }
    public string? Derive { get; init; }
    public string? Complete { get; init; }
    public string? Formula { get; init; }
    public string? Family { get; init; }
    public string? Weights { get; init; }
    public bool Robust { get; init; }
    public string? Columns { get; init; }
    public string? By { get; init; }
    public string? Step { get; init; }
    public string? Times { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HazardRatio { get; init; }

    public string? Competing { get; init; }
    public string? Censoring { get; init; }

    /// <summary>Null for the level's own curves: merged ones at strict, and otherwise exact ones.</summary>
    public bool? ExactCurves { get; init; }

    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IndependentRows { get; init; }

    public string? Rmean { get; init; }
    public string? At { get; init; }
    public string? Periods { get; init; }

    /// <summary>Null if incomplete rows are left out.</summary>
    public int? Imputations { get; init; }

    public string? Impute { get; init; }
    public string? PhTest { get; init; }
    public string? Propensity { get; init; }
    public string? MaxWeight { get; init; }

    /// <summary>Null for the default.</summary>
    public string? Estimand { get; init; }

    public ModelFile? Fitted { get; init; }
    public string? Score { get; init; }
    public string? ScoreType { get; init; }
    public string? Outcome { get; init; }
    public int? Folds { get; init; }

    /// <summary>Not a job key: the field indices of a <see cref="TargetRegression"/>'s predictors, separated by commas.</summary>
    public string? Inputs { get; init; }

    /// <summary>
    /// Not a job key: whether the question is part of a plan that the owners approved. It is then answered as at audited.
    /// </summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsApproved { get; init; }

    [JsonIgnore]
    public string Level
    {
        get
        {
            if (IsStrict)
            {
                return "strict";
            }

            return IsApproved ? "approved" : "audited";
        }
    }

    /// <summary>The name in round requests.</summary>
    [JsonIgnore]
    public string Subject => SubjectOf(Task, IsStrict);

    /// <summary>The keys that hold formulas or expressions.</summary>
    [JsonIgnore]
    public string?[] Expressions =>
        [Where, Derive, Complete, Formula, Weights, Columns, By, Competing, Censoring, Propensity, Score, Outcome];

    public static string SubjectOf(string task, bool isStrict) => $"{task}-{(isStrict ? "strict" : "audited")}";

    /// <summary>The question in one line, for the owner's log.</summary>
    public override string ToString()
    {
        (string Key, string? Value)[] parts =
        [
            (
                Task == GlmAnalysis.Name ? "regression" : Task,
                Formula ?? Columns ?? Score ?? Fitted?.ToString() ?? (Inputs is null ? "of all columns" : "of the schema's target")
            ),
            ("score-type", ScoreType),
            ("outcome", Outcome),
            ("folds", Folds is null ? null : $"{Folds}"),
            ("by", By),
            ("weights", Weights),
            ("step", Step),
            ("times", Times),
            ("hazard-ratio", HazardRatio ? "true" : null),
            ("competing", Competing),
            ("censoring", Censoring),
            ("exact-curves", ExactCurves is { } isExact ? $"{isExact}".ToLowerInvariant() : null),
            ("rmean", Rmean),
            ("at", At),
            ("periods", Periods),
            ("imputations", Imputations is null ? null : $"{Imputations}"),
            ("impute", Impute),
            ("ph-test", PhTest),
            ("propensity", Propensity),
            ("max-weight", MaxWeight),
            ("estimand", Estimand),
            ("where", Where),
            ("derive", Derive),
            ("complete", Complete),
        ];
        return string.Join("; ", parts.Where(part => part.Value is not null).Select(part => $"{part.Key} {part.Value}"));
    }
}
