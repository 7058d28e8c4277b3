namespace DemoFl.Coordinator.Definitions;

/// <summary>A feature of a job that a node must know, because it would otherwise ignore or misread it.</summary>
/// <param name="Needs">The capabilities that the node must all declare.</param>
/// <param name="Cause">The code with which another node is rejected. A released one never changes.</param>
/// <param name="Feature">Completes "the run ...".</param>
internal sealed record NodeRequirement(Capabilities Needs, string Cause, string Feature)
{
    /// <summary>Whether a node without data can lead the job without knowing the feature.</summary>
    public bool IsOnlyForParties { get; init; }

    /// <summary>The requirements of a job's task, and then those of its settings. A node is told the first that it fails.</summary>
    public static IEnumerable<NodeRequirement> AllOf(Job job)
    {
        var definition = job.Definition;
        if (job.Description.Project.Length > 0)
        {
            yield return new(Capabilities.Projects, "PROJECTS_UNKNOWN", "belongs to a project") { IsOnlyForParties = true };
        }

        if (Privacy.ProjectTerms.Find(job.Description.Project) is { Scope.HasWorkspace: true })
        {
            yield return new(Capabilities.Workspaces, "WORKSPACES_UNKNOWN", "stores files or columns at the sites")
            {
                IsOnlyForParties = true,
            };
        }

        foreach (var requirement in definition.Task.Requirements)
        {
            yield return requirement;
        }

        if (job.Description.Plan.Length > 0)
        {
            yield return new(CapabilitySets.CurrentRounds, "PLANS_UNKNOWN", "is a study plan");
        }

        if (job.Description.Code is not null)
        {
            yield return new(Capabilities.KnowsCode, "CODE_UNKNOWN", "brings its own code") { IsOnlyForParties = true };
        }

        if (job.Description.Runtime.Length > 0)
        {
            yield return new(Capabilities.Runtimes, "RUNTIMES_UNKNOWN", "names a runtime for its code") { IsOnlyForParties = true };
        }

        // An earlier node would ignore the schema and the filter, and give the code its whole file.
        if (job.Description is { Code: not null, Plan: not "" } && definition.Declaration.TrainsWeights)
        {
            yield return new(Capabilities.SiteFunctions, "HANDOVER_UNKNOWN", "gives its code a table") { IsOnlyForParties = true };
        }

        if (definition.Task.IsDriven && Functions.FunctionsRequest.Find(job.Description.Plan) is { Rules: not null })
        {
            yield return new(Capabilities.ChecksArguments, "ARGUMENTS_UNKNOWN", "declares its arguments") { IsOnlyForParties = true };
        }

        if (job.Rules.SettleAfter is not null)
        {
            // A single question needs only its dry run, in which an earlier node never declines as too small.
            var needs = job.Description.Plan.Length > 0 ? Capabilities.SettlesSites : Capabilities.RoundDetails;
            yield return new(needs, "SETTLING_UNKNOWN", "lets its sites settle") { IsOnlyForParties = true };
        }

        if (definition.FeatureBeyondAveraging is { } feature)
        {
            yield return new(Capabilities.Subjects, "SUBJECT_UNKNOWN", feature);
        }

        if (job.Rules is { Delivery.HasLeaders: true, HybridKeys: true })
        {
            yield return new(Capabilities.Hybrid, "SUITE_UNKNOWN", "shares keys by ML-KEM");
        }

        if (job.Rules.Options is { NeedsDetails: true })
        {
            yield return new(Capabilities.RoundDetails, "DETAILS_UNKNOWN", "uses config, metrics or evaluate-every");
        }

        if (job.Table is { HasFixedScales: true })
        {
            yield return new(Capabilities.AdaptiveTables, "SCALES_UNKNOWN", "applies the optional \"center\" and \"scale\" of its schema");
        }

        if (job.Description.Dataset.Length > 0)
        {
            yield return new(Capabilities.Datasets, "DATASETS_UNKNOWN", $"chooses the dataset '{job.Description.Dataset}' by name");
        }
    }
}
