namespace DemoFl.Jobs;

/// <summary>The job keys that select rows and derive columns. A task takes those among its <see cref="JobTask.SharedKeys"/>.</summary>
internal static class CohortKeys
{
    public const string Where = "where";
    public const string Derive = "derive";
    public const string Complete = "complete";

    public static readonly JobSetting[] Settings =
    [
        QueryKey.Expression(Where, "CONDITION", "a row filter, such as age >= 55"),
        QueryKey.Expression(Derive, "NAME = EXPRESSION[; ...]", "derived columns, such as bmi = weight / height^2", ';'),
        QueryKey.Expression(Complete, "COLUMN[,COLUMN...]", "columns that a row must have, whether or not the question uses them", ','),
    ];

    public static readonly KeyGroup Group = new("Filters and cohorts", "guides/plans.md", Settings);
}
