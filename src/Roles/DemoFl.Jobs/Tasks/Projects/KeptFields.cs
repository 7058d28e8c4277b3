using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Relay;
using DemoFl.Rounds.Functions;
using DemoFl.Rounds.Reporting;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>
/// The kept columns that a job uses. Its schema names each with the version of the call that made it. All sites' masks depend on that
/// schema, so no sum mixes two versions.
/// </summary>
internal static class KeptFields
{
    public const string NoEpsilon =
        "differential privacy does not cover kept columns or a workspace, since code can put one person's value anywhere in them; "
        + "leave epsilon out, or do without them";

    /// <summary>Those that an announced job reads.</summary>
    /// <exception cref="InvalidDataException">The announced schema is invalid.</exception>
    public static SchemaField[] In(ProjectJob job) => [.. FieldsOf(job).Where(field => field.KeptBy is not null).Distinct()];

    /// <summary>The schema with the columns that a call has kept, in place of earlier versions of them.</summary>
    /// <exception cref="InvalidDataException">A column has the name of one of the table's.</exception>
    public static TableSchema AddTo(TableSchema schema, KeptLayout layout, string version)
    {
        if (ObjectionToNames(schema, layout.Columns.Select(column => column.Name)) is { } objection)
        {
            throw new InvalidDataException($"{Prose.Capitalised(objection)}.");
        }

        var others = schema.Fields.Where(field => !Array.Exists(layout.Columns, column => column.Name == field.Name));
        return schema.WithFields(others.Concat(layout.Columns.Select(column => FieldOf(column) with { KeptBy = version })));
    }

    /// <summary>Null unless a kept column could be taken for one of the table's.</summary>
    public static string? ObjectionToNames(TableSchema schema, IEnumerable<string> names) =>
        names.Select(name => ProjectRows.ObjectionToKeptName(schema, name)).OfType<string>().FirstOrDefault();

    public static SchemaField FieldOf(ValueColumn column) =>
        column.Kind switch
        {
            ColumnKind.Category => new(column.Name, FieldType.Category) { Levels = [.. column.Levels] },
            ColumnKind.Boolean => new(column.Name, FieldType.YesNo) { Levels = ["no", "yes"] },
            _ => new(column.Name, FieldType.Number),
        };

    /// <summary>Adds the note that the result rests on kept columns, or the reason why a queue does not take the job.</summary>
    /// <param name="job">The job.</param>
    /// <param name="values">Its keys.</param>
    /// <param name="announced">Its announcement; null outside a project.</param>
    public static Job Apply(Job job, JobValues values, ProjectJob? announced)
    {
        bool hasKept = values.HasSchema && values.ReadSchema(values.Schema).Fields.Any(field => field.KeptBy is not null);
        bool hasFiles = job.Description.Code is not null && ProjectKeys.TermsOf(values) is { Scope.Workspace: > 0 };
        if (!hasKept && !hasFiles)
        {
            return job;
        }

        if (ObjectionTo(values) is { } objection)
        {
            return job with { Description = job.Description with { Objection = $"The job cannot run: {objection}." } };
        }

        if (announced is null or { Work: ProjectWork.Functions } || In(announced) is not [_, ..] used)
        {
            return job;
        }

        string names = Prose.List(used.Select(field => $"'{Reporting.TextTable.Printable(field.Name)}'"), limit: 5);
        var note = FunctionCodes.KeptColumns.Of(
            $"The job uses {names}, which site functions have computed. The rules on small cells do not cover such columns, so each "
                + "round counts towards the project's max-calls and max-numbers."
        );
        return job with { Description = job.Description with { Diagnostics = [.. job.Description.Diagnostics, note] } };
    }

    private static string? ObjectionTo(JobValues values)
    {
        if (!values.IsInProject())
        {
            return "its schema has kept columns, which exist only in their project; set project";
        }

        if (values.IsPrivate)
        {
            return NoEpsilon;
        }

        return values.Task is StatisticsTask ? "the task statistics takes no kept columns; use table-one" : null;
    }

    private static IEnumerable<SchemaField> FieldsOf(ProjectJob job)
    {
        switch (TaskRegistry.Answering(job.Declaration))
        {
            case PlanTask:
                var plan = StudyPlan.Find(job.Plan) ?? throw new InvalidDataException();
                var fields = ProjectRows.SchemaOf(plan.Schema).Fields;
                return plan.Questions.SelectMany(question => plan.FieldsOf(question)).Select(index => fields[index]);
            case FunctionsTask:
                return FunctionsRequest.Find(job.Plan)?.Schema is { } text ? ProjectRows.SchemaOf(text).Fields : [];
        }

        if (job.Table is { } table)
        {
            return table.Schema.Fields;
        }

        return job.Declaration.TrainsWeights && job.Plan is not "" ? ProjectRows.SchemaOf(CodeTable.Parse(job.Plan).Schema).Fields : [];
    }
}
