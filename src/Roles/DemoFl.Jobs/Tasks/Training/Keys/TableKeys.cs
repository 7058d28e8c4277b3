using System.Collections.Immutable;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys of models on tables.</summary>
internal static class TableKeys
{
    public static readonly JobSetting<string> Schema = Text(
        "schema",
        JobValues.NoSchema,
        "none, FILE.json",
        "schema that defines the shared columns and the target, and by which every owner's table is read; `demofl data describe` "
            + "writes one",
        text => (text == JobValues.NoSchema ? text : HomePath.Locate(text), text)
    );
    public static readonly JobSetting<LossKind?> Loss = Choice<LossKind?>(
        "loss",
        "usual",
        "loss function for tabular data; usual: cross-entropy for classification, squared error for regression; poisson is for " + "counts",
        [
            ("absolute", LossKind.Absolute),
            ("huber", LossKind.Huber),
            ("poisson", LossKind.Poisson),
            ("squared", LossKind.Squared),
            ("usual", null),
        ]
    );
    public static readonly JobSetting<ImmutableArray<float>> ClassWeights = Patterned(
        "class-weights",
        "equal",
        "equal, WEIGHT/WEIGHT...",
        ClassWeightText.Pattern,
        "loss weight of each class for tabular data, in the order of the target's categories in the schema",
        ClassWeightText.Parse
    );
    public static readonly JobSetting<bool> Standardize = Flag(
        "standardize",
        false,
        "standardise features that differ in scale: two initial rounds of secure aggregation over all nodes compute each column's"
            + " mean and standard deviation, which are stored with the model"
    );

    public static readonly KeyGroup Group = new("Tables", "guides/schemas.md", [Schema, Loss, ClassWeights, Standardize])
    {
        Rules =
        [
            new(["model", "standardize"], "standardize requires a built-in model, to which it adds an input layer", Standardized),
            new(
                ["schema", "model", "standardize"],
                "schema requires a built-in model or code, and excludes standardize because it scales the columns itself",
                WithSchema
            ),
            new(["schema", "loss", "class-weights"], "loss and class-weights require a schema, which defines the target", Learned),
            new([CohortKeys.Where, "schema", "model"], "where requires a schema, and a built-in model or code", Filtered),
        ],
    };

    /// <summary>What the job learns from the rows of this schema.</summary>
    public static TableTask TaskOf(JobValues v, TableSchema schema) =>
        new TableTask(schema, v.Loss, v.ClassWeights).Where(SubmittedExpressions.Apply(v).TextOf(CohortKeys.Where));

    private static string? Standardized(JobValues v)
    {
        if (v is { Standardize: true, Model: TrainingPlan.ExternalModel })
        {
            return "standardize is true, but the server does not know the columns of model external. Set standardize to false.";
        }

        if (Models.IsStandardized(v.Model))
        {
            return $"model is {v.Model}, but that prefix is added by standardize. Leave 'standardized:' out, and set standardize to true.";
        }

        return null;
    }

    private static string? WithSchema(JobValues v)
    {
        if (!v.HasSchema)
        {
            return null;
        }

        if (v.Model == TrainingPlan.ExternalModel)
        {
            return CodeTable.IsIn(v) ? OfCode(v) : "schema is set, but model external defines its own inputs. Leave schema out.";
        }

        if (Models.IsPrepared(v.Model))
        {
            return $"model is {v.Model}, but that prefix is added by schema. Leave 'prepared:' out.";
        }

        if (v.Standardize)
        {
            return "schema is set, which scales the columns by itself. Leave standardize out.";
        }

        return null;
    }

    private static string? OfCode(JobValues v) =>
        v.FirstChanged([Loss.Key, ClassWeights.Key]) is { } key
            ? $"{key} is set, but the job's code defines its own loss. Leave it out."
            : null;

    private static string? Filtered(JobValues v)
    {
        if (v.TextOf(CohortKeys.Where) is null || v.Task is not TrainingTask)
        {
            return null;
        }

        if (v.Model == TrainingPlan.ExternalModel && !CodeTable.IsIn(v))
        {
            return "where is set, but with model external the trainer reads the data. Filter the rows there.";
        }

        if (!v.HasSchema)
        {
            return "where is set, and there is no schema to define its columns. Set schema, or leave it out.";
        }

        return null;
    }

    private static string? Learned(JobValues v) =>
        v.HasSchema || (v.Loss is null && v.ClassWeights.IsEmpty)
            ? null
            : $"{(v.Loss is null ? "class-weights" : "loss")} is set, and there is no schema to define the target. "
                + "Set schema, or leave it out.";
}
