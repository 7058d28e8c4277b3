using DemoFl.Analytics;
using DemoFl.Privacy;
using DemoFl.Relay;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>Validation and noise calibration of statistics and histograms at level dp.</summary>
internal static class PrivateQueryJob
{
    public static string? Objection(JobValues values)
    {
        if (!values.IsPrivate)
        {
            return null;
        }

        if (!values.Delivery.HasLeaders)
        {
            return $"epsilon is set, and layout {values.Delivery.Name} has no leaders to add noise. Set layout to masked or rotating.";
        }

        if (values.FirstChanged(TreeKeys.MinRows.Key, StatisticsTask.Noised.Key) is { } odd)
        {
            return $"{odd} is set, but does not apply at level dp, where every count is noisy. Leave it out.";
        }

        return null;
    }

    /// <summary>One attempt only: an aborted round has spent the budget.</summary>
    public static Job Create(JobValues values, PrivateQuery query, string title)
    {
        var noise = GaussianRounds.Calibrate(new PrivacyBudget(values.Epsilon, values.Delta), rounds: 1, blankRounds: 1)
            ?? throw new SettingsException($"epsilon is {values.Epsilon}, which needs more noise than leaders can sample. Raise epsilon.");
        query = query with { Epsilon = values.Epsilon, Delta = values.Delta, Deviation = GaussianRounds.Deviation(noise, values.Leaders) };
        var run = new PrivateQueryRun(query, noise);
        var job = JobFactory.Make(values, run, query.ToState(), run.Length, noise.Rounds, title, attempts: 1);
        return job with
        {
            Rules = job.Rules with { Noise = noise },
            Description = job.Description with { Diagnostics = [.. DraftWarnings(values, query)] },
        };
    }

    /// <summary>The query has only the canonical form of its columns, so their marks come from the file.</summary>
    private static IEnumerable<Diagnostic> DraftWarnings(JobValues values, PrivateQuery query)
    {
        if (!values.HasSchema)
        {
            return [];
        }

        var schema = values.ReadSchema(values.Schema);
        var layout = new PrivateQueryLayout(query);
        var used = layout.Fields.Select(field => schema.Fields.IndexOf(layout.Schema.Fields[field]));
        return OpenQuestions.OfDraftedBounds(schema, used.Where(index => index >= 0));
    }
}
