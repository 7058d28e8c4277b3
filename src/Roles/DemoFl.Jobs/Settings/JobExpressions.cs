using DemoFl.Tables.Expressions;

namespace DemoFl.Jobs;

/// <summary>
/// The facts about a job's expressions that its nodes cannot find: they get the schema without its annotations.
/// The job's task has already bound the expressions that it uses.
/// </summary>
internal sealed class JobExpressions
{
    private readonly bool _isStored;

    /// <exception cref="FormatException">An expression compares categories that have no order, or takes a time for a day.</exception>
    public JobExpressions(JobValues job)
    {
        _isStored = job.HasStoredExpressions;
        foreach (var (question, values) in job.Task.QuestionsIn(job))
        {
            if (question is null)
            {
                Diagnostics.AddRange(Examine(values));
                continue;
            }

            var warnings = PlanTask.Naming(question, () => Examine(values));
            Diagnostics.AddRange(warnings.Select(warning => warning.Within(question)));
        }
    }

    public List<Diagnostic> Diagnostics { get; } = [];

    private List<Diagnostic> Examine(JobValues values)
    {
        string[] texts = [.. SubmittedExpressions.Settings.Select(setting => values.TextOf(setting.Key)).OfType<string>()];
        if (texts is [] || !values.HasSchema)
        {
            return [];
        }

        var schema = values.ReadSchema(values.Schema);
        var scope = new ExpressionScope(schema);
        if (values.TextOf(CohortKeys.Derive) is { } definitions)
        {
            scope.Define(definitions);
        }

        // A column's name may look like an expression.
        texts = Array.FindAll(texts, text => !ColumnList.Names(schema, text).TrueForAll(scope.Has));
        List<Diagnostic> warnings = [.. NotationWarnings.OfArguments(texts)];
        foreach (var item in texts.SelectMany(ExpressionParser.ItemsOrNone))
        {
            foreach (var node in item.Descendants)
            {
                CategoryComparison.Find(scope, node)?.RequireOrder(schema);
                warnings.AddRange(NotationWarnings.OfTimes(node, scope, _isStored));
            }
        }

        return warnings;
    }
}
