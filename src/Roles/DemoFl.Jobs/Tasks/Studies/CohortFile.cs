using DemoFl.Analytics.Studies;

namespace DemoFl.Jobs;

/// <summary>A job file without a task: the keys that a study's questions share.</summary>
/// <param name="path">The file.</param>
/// <param name="schema">A schema that replaces the file's; null for none.</param>
internal sealed class CohortFile(string path, string? schema = null)
{
    private readonly JobValues _values = JobFile.Read(
        path,
        [$"{TaskRegistry.Key}={TableOne.Name}", .. schema is null ? [] : (string[])[$"schema={schema}"]]
    );

    /// <inheritdoc cref="Cohort.TermsOf"/>
    /// <exception cref="FormatException">The cohort does not fit its schema.</exception>
    public string? Terms()
    {
        var question = new TableOneTask().QuestionOf(SubmittedExpressions.Apply(_values)) with { IsStrict = true };
        _ = new Cohort(Analysis.Of(question));
        return Cohort.TermsOf(question);
    }

    /// <summary>Adds one question's value of a cohort key to the file's. Replacing a filter would silently widen the cohort.</summary>
    public string? Extend(string key, string? value)
    {
        if (_values.TextOf(key) is not { } own || string.IsNullOrEmpty(value))
        {
            return value;
        }

        return key == CohortKeys.Where ? $"({own}) and ({value})" : $"{own},{value}";
    }
}
