using DemoFl.Analytics.Plans;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Reporting;
using DemoFl.Rounds;
using DemoFl.Rounds.Functions;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The parts of a job's announcement that its project has terms for.</summary>
/// <param name="Declaration">The declaration of its main rounds.</param>
/// <param name="Dataset">The dataset's name, or empty.</param>
/// <param name="KMin">The fewest sites in a sum.</param>
/// <param name="Leaders">The number of leaders; 0 without secure aggregation.</param>
/// <param name="Plan">The announced plan, request for site functions, or table for training code; or empty.</param>
/// <param name="Table">The table of built-in training or trees, or null.</param>
internal sealed record ProjectJob(Declaration Declaration, string Dataset, int KMin, int Leaders, string Plan, TableTask? Table)
{
    /// <summary>The kind of work; null if no project can have this task.</summary>
    public ProjectWork? Work =>
        TaskRegistry.Answering(Declaration) switch
        {
            _ when Declaration.IsAllowedByDefault => ProjectWork.Training,

            // In a project, each question of a study is announced as a plan.
            StudyTask => null,
            var task => WorkOf(task),
        };

    /// <summary>The tasks of a kind of work that a policy's list of subjects can rule out.</summary>
    public static IEnumerable<string> TasksOf(ProjectWork work) =>
        TaskRegistry.All.Where(task => WorkOf(task) == work && task is not PlanTask).Select(task => task.Name);

    private static ProjectWork? WorkOf(JobTask? task) =>
        task switch
        {
            TreesTask => ProjectWork.Training,
            PlanTask or StudyTask or StatisticsTask => ProjectWork.Studies,
            FunctionsTask => ProjectWork.Functions,
            _ => null,
        };

    public bool IsProposal => Declaration == ProjectDeclaration.Proposal;
}

/// <summary>
/// Compares an announced job with its project. A server applies these rules so that the analyst hears of a mistake at once. A node does
/// not rely on that, and applies them with its owner's scope. They read no data.
/// </summary>
internal sealed class ProjectRules(ProjectTerms terms, ProjectScope scope)
{
    private readonly ProjectRows _rows = new(terms, scope);

    /// <summary>The first way in which a job leaves the project, with a remedy and without a full stop; or null.</summary>
    public string? ObjectionTo(ProjectJob job)
    {
        if (job.Dataset != terms.Dataset)
        {
            return "the job's dataset is not the project's; leave dataset out";
        }

        if (job.Leaders < terms.Leaders)
        {
            return $"the project needs secure aggregation with at least {terms.Leaders} leaders; leave layout and leaders out";
        }

        if (job.KMin < terms.MinSites)
        {
            return $"the project needs at least {terms.MinSites} sites in every sum; name more sites, or leave k-min out";
        }

        try
        {
            return job.IsProposal ? null : ObjectionToWork(job) ?? ObjectionToRows(job);
        }
        catch (Exception e) when (e is FormatException or InvalidDataException)
        {
            return "the job's schema or filter does not fit the project's cohort; leave schema out";
        }
    }

    /// <summary>Null if a user may submit the project's jobs.</summary>
    public string? ObjectionToAuthor(string author) =>
        scope.Analysts.Contains(author) ? null : $"'{TextTable.Printable(author)}' is not among the project's analysts";

    /// <summary>Null if these users may read the results of the project's jobs.</summary>
    public string? ObjectionToReaders(IEnumerable<string> readers) =>
        readers.Except(scope.Analysts).FirstOrDefault() is { } removed
            ? $"the job's reader '{TextTable.Printable(removed)}' is no longer among the project's analysts; resume or submit it again"
            : null;

    private string? ObjectionToWork(ProjectJob job)
    {
        if (job.Work is not { } work)
        {
            return TaskRegistry.Answering(job.Declaration) is StudyTask
                ? "a project's questions are answered like those of a plan; leave level out"
                : $"no project covers the task {job.Declaration.Task}; leave project out";
        }

        return scope.Work.Contains(work) ? null : $"the project's work does not include {ProjectScope.NameOf(work)}";
    }

    private string? ObjectionToRows(ProjectJob job)
    {
        switch (TaskRegistry.Answering(job.Declaration))
        {
            case PlanTask:
                return ObjectionTo(StudyPlan.Find(job.Plan) ?? throw new InvalidDataException());
            case StatisticsTask:
                // Its schema comes with the rounds, and is compared when the table is opened.
                return terms.Where is null ? null : "the task statistics takes no filter, and the project has a cohort; use table-one";
            case FunctionsTask:
                var request = FunctionsRequest.Find(job.Plan) ?? throw new InvalidDataException();
                if (request.Released is not [] && scope.Limits.ReleasedRows == 0)
                {
                    // Even an empty table, or the refusal of a longer one, would tell of this site alone.
                    return "the code has released functions, and the project allows no released rows; "
                        + "remove them, or set max-released-rows";
                }

                return ObjectionToTable(request.Schema is { } text ? ProjectRows.SchemaOf(text) : null, request.Where, request.Derive);
        }

        // Built-in training would read the table of the announcement, whatever else that has.
        if (job.Table is { } table)
        {
            bool usesSchema = job.Plan is "" && (table.IsAgreed || !job.Declaration.TrainsWeights);
            return usesSchema ? ObjectionToModel(table.Schema, table.FilterText) : WithoutSchema();
        }

        if (job.Declaration.TrainsWeights && job.Plan is not "")
        {
            var handed = CodeTable.Parse(job.Plan);
            return ObjectionToTable(ProjectRows.SchemaOf(handed.Schema), handed.Where, derive: null);
        }

        return WithoutSchema();
    }

    private string? ObjectionTo(StudyPlan plan)
    {
        if (plan.Project != terms.Request.Id || plan.Sites.Except(terms.Sites).Any())
        {
            return "the job's plan or sites are not the project's; leave sites out";
        }

        var schema = ProjectRows.SchemaOf(plan.Schema);
        foreach (var question in plan.Questions)
        {
            string? ofColumns = _rows.ObjectionToColumns(schema, plan.FieldsOf(question));
            if ((ofColumns ?? _rows.ObjectionToFilter(schema, question.Keys.Where, question.Keys.Derive)) is { } objection)
            {
                return objection;
            }
        }

        return null;
    }

    /// <summary>A built-in model reads no text. In the canonical schema that it announces, an excluded column is plain text.</summary>
    private string? ObjectionToModel(TableSchema schema, string? filter)
    {
        var fields = ProjectRows.FieldsOf(schema).Where(field => schema.Fields[field].Type != FieldType.Text);
        return _rows.ObjectionToColumns(schema, fields) ?? _rows.ObjectionToFilter(schema, filter, derive: null);
    }

    private string? ObjectionToTable(TableSchema? schema, string? filter, string? derive)
    {
        if (schema is null)
        {
            return WithoutSchema();
        }

        return _rows.ObjectionToColumns(schema, ProjectRows.FieldsOf(schema)) ?? _rows.ObjectionToFilter(schema, filter, derive);
    }

    private string? WithoutSchema() =>
        terms.Schema is null ? null : "the job would read the data without the project's schema; propose a project without one for it";
}
