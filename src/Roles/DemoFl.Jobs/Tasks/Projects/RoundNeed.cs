using DemoFl.Relay;

namespace DemoFl.Jobs;

/// <summary>The rounds that a job will charge to its project at each site, as far as its settings tell.</summary>
internal static class RoundNeed
{
    /// <summary>A reserve for the rounds that refine crowded bins, whose number depends on the data.</summary>
    private const int Refinements = 5;

    /// <summary>A job that can end early counts until its earliest end. Trees count at their full depth.</summary>
    public static int Of(Job job, JobValues values)
    {
        if (values.Task is TreesTask)
        {
            var trees = values.Trees;
            int optionalTrees = trees.Patience > 0 ? Math.Max(0, values.Rounds - trees.Patience - 1) : 0;
            int reserve = values.IsPrivate ? 0 : Refinements;
            return job.Rules.Rounds - (optionalTrees * trees.Depth) + reserve;
        }

        if (job.Subject is not null)
        {
            return 0;
        }

        var rules = job.Rules;
        bool mayAskFewer = rules.StopsEarly || rules.Fraction < 1 || rules.Options is { IsLbfgs: true } || job.Strategy is not null;
        if (mayAskFewer)
        {
            return rules.StatisticsRounds;
        }

        int finalEvaluation = rules.Options is { PartiesEvaluate: true } or { EvaluateEvery: > 0 } ? 1 : 0;
        return rules.StatisticsRounds + rules.Rounds + finalEvaluation;
    }
}
