using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Consent;
using DemoFl.Privacy;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Projects;

/// <summary>Holds a job to the columns and the cohort of its project.</summary>
internal sealed class ProjectRows(ProjectTerms terms, ProjectScope scope)
{
    /// <exception cref="InvalidDataException">The schema is invalid.</exception>
    public static TableSchema SchemaOf(string text) => TableSchema.Parse(Encoding.UTF8.GetBytes(text));

    /// <summary>The fields that a job can read.</summary>
    public static int[] FieldsOf(TableSchema schema) =>
        [.. Enumerable.Range(0, schema.Fields.Length).Where(field => !schema.Fields[field].IsExcluded)];

    /// <summary>A filter that keeps only rows of the cohort. One that begins with the cohort's conditions stays as it is.</summary>
    public static string? Within(string? cohort, string? filter)
    {
        if (cohort is null || filter is null)
        {
            return cohort ?? filter;
        }

        var conditions = ExpressionParser.Parse(filter).Conjuncts.Select(part => part.Source);
        var whole = ExpressionParser.Parse(cohort);
        bool hasCohort = BeginsWith(conditions, [.. whole.Conjuncts.Select(part => part.Source)]);
        return hasCohort ? filter : $"{whole.AsOperand} and {ExpressionParser.Parse(filter).AsOperand}";
    }

    /// <summary>A table that opens only for the columns which its job's project has at this site.</summary>
    public static OwnerTableSource Confine(OwnerTableSource table) =>
        table with
        {
            OpenByName = null,
            Open = (schema, fields) =>
            {
                RequireColumns(table.Project, schema, fields);
                return table.Open(schema, fields);
            },
        };

    /// <summary>Returns if there is no project, or it has these fields now. A task that keeps its rows calls this in each round.</summary>
    public static void RequireColumns(ProjectGrant? project, TableSchema schema, IReadOnlyList<int> fields)
    {
        if (project is null)
        {
            return;
        }

        var rows = new ProjectRows(project.Terms, project.RequireScope());
        if (rows.ObjectionToColumns(schema, fields) is { } objection)
        {
            throw project.Refusal(objection);
        }
    }

    /// <summary>
    /// The clause for the analyst about the earlier answers that an ask concerns, or empty. It names only the questions of the job's
    /// project, which its analysts have asked themselves.
    /// </summary>
    public static string EarlierQuestionsOf(OwnerTableSource source, Ask ask)
    {
        if (source.Project is not { } project || ask.Concerns is not [_, ..] concerned || source.HasPrivateJobs())
        {
            return "";
        }

        var own = AskedQuestion.Read(source.Book).Where(asked => asked.Project == project.Id).Select(asked => asked.Text);
        string[] named = [.. own.Distinct().Where(text => concerned.Contains(Disclosure.DisclosureKeys.Source(text, isEarlier: true)))];
        return named is [] ? "" : $"; it concerns the earlier {Prose.List(named.Select(text => $"'{text}'"), limit: 2)}";
    }

    /// <summary>Null unless a kept column could be taken for one of the table's, in a cohort's filter or by an owner.</summary>
    public static string? ObjectionToKeptName(TableSchema schema, string name) =>
        schema.Fields.Any(field => field.KeptBy is null && NameKey.Of(field.Name) == NameKey.Of(name))
            ? $"the kept column '{name}' is named like a column of the table; give it another name"
            : null;

    /// <summary>Null if the project has these fields, and reads each in the same way. A job's schema may have fewer.</summary>
    public string? ObjectionToColumns(TableSchema schema, IEnumerable<int> fields)
    {
        if (terms.Schema is null)
        {
            return "the job has a schema, and its project has none; propose a project with that schema";
        }

        var approved = SchemaOf(terms.Schema);
        if (IdentifierOf(schema) != IdentifierOf(approved))
        {
            return "the job's schema has another primaryKey than the project's; leave schema out";
        }

        foreach (var field in fields.Select(index => schema.Fields[index]))
        {
            if (field.KeptBy is not null)
            {
                string? ofKept = scope.KeptColumns == 0 ? $"the project has no kept columns here; do without '{field.Name}'" : null;
                if ((ofKept ?? ObjectionToKeptName(approved, field.Name)) is { } objection)
                {
                    return objection;
                }

                continue;
            }

            if (!scope.Columns.Contains(field.Name))
            {
                return $"the project does not have the column '{field.Name}' here; do without it, or set a schema that lacks it";
            }

            if (!approved.Fields.Any(own => own.Name == field.Name && ReadingOf(own) == ReadingOf(field)))
            {
                return $"the job's schema reads '{field.Name}' otherwise than the project's; leave schema out";
            }
        }

        return null;
    }

    /// <summary>
    /// Null if a filter begins with the cohort's conditions, and joins its others to them by <c>and</c>. A cohort flow counts the persons
    /// after each condition, so an earlier one would be counted outside the cohort.
    /// </summary>
    /// <exception cref="FormatException">An expression does not fit the schema.</exception>
    public string? ObjectionToFilter(TableSchema schema, string? filter, string? derive)
    {
        if (terms.Where is not { } cohort)
        {
            return null;
        }

        // The cohort is bound without the job's derived columns, one of which could take the name of a column that its schema lacks.
        var needed = ConditionsOf(new ExpressionScope(schema), cohort);
        if (new RowFilter(cohort, schema).Condition.Fields.Any(field => schema.Fields[field].KeptBy is not null))
        {
            return "a kept column has a name that the project's cohort uses; give it another name";
        }

        var withDerived = new ExpressionScope(schema);
        if (derive is not null)
        {
            withDerived.Define(derive);
        }

        var given = filter is null ? [] : ConditionsOf(withDerived, filter);
        return BeginsWith(given, needed) ? null : "the job's rows are not limited to the project's cohort";
    }

    private static bool BeginsWith(IEnumerable<string> conditions, string[] first) => conditions.Take(first.Length).SequenceEqual(first);

    private static string[] ConditionsOf(ExpressionScope names, string filter) =>
        [.. FilterSteps.Of(names, filter).SelectMany(step => step.Conditions).Select(condition => condition.Key)];

    private static string? IdentifierOf(TableSchema schema) => schema.Identifier is { } field ? ReadingOf(schema.Fields[field]) : null;

    private static string ReadingOf(SchemaField field) => SchemaText.Of(field with { FixedScale = null });
}
