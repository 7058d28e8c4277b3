using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>The job keys that put a job into a project, or let it wait for owners as a project's jobs do.</summary>
internal static class ProjectKeys
{
    /// <summary>A client replaces the name by a file with the project's terms, which is uploaded like a schema.</summary>
    public static readonly JobSetting<string> Project = JobSetting.Text(
        JobInput.Project.Key,
        QueryKey.None,
        "none, or the name or number of a project on the service",
        "the project that the owners have approved; it supplies the sites, schema, cohort and purpose",
        text => (text == QueryKey.None ? text : HomePath.Locate(text), text)
    ) with
    {
        IsInIdentity = false,
    };

    public static readonly JobSetting<bool> Waits = JobSetting.Flag(
        "wait-for-owners",
        false,
        "on a service: a question that needs an owner's approval waits for it, instead of failing; always so in a project",
        shapes: false
    );

    public static readonly KeyGroup Group = new("Projects", "guides/projects.md", [Project, Waits]);

    public static bool IsInProject(this JobValues values) => values.TextOf(Project) is not null;

    /// <summary>The terms of a job's project; null if it has none.</summary>
    /// <exception cref="SettingsException">No client has looked the project up.</exception>
    public static ProjectTerms? TermsOf(JobValues values)
    {
        if (!values.IsInProject())
        {
            return null;
        }

        var file = new FileInfo(values.Get(Project));
        var terms = file is { Exists: true, Length: <= 3 * ProjectTerms.MaxLength }
            ? ProjectTerms.Find(File.ReadAllText(file.FullName))
            : null;
        return terms
            ?? throw new SettingsException(
                "project is set, and only a service has projects. Submit the job to it. "
                    + "To rehearse a question, leave project out, and set schema and `level: audited`."
            );
    }

    /// <summary>The job with its filter limited to the project's cohort. Applying it again changes nothing.</summary>
    public static JobValues WithCohort(JobValues values)
    {
        if (TermsOf(values)?.Where is not { } cohort || values.Task is ProposalTask)
        {
            return values;
        }

        string filter = ProjectRows.Within(cohort, values.TextOf(CohortKeys.Where))!;
        return values.With(JobSettings.Named(CohortKeys.Where), filter)
            ?? throw new SettingsException("where is too long together with the project's cohort. Shorten it.");
    }

    /// <summary>Adds the project to a job's description, with the reason why a queue does not take the job.</summary>
    public static Job Apply(Job job, JobValues values)
    {
        var description = job.Description with { WaitsForOwners = values.Get(Waits) };
        if (TermsOf(values) is not { } terms)
        {
            return KeptFields.Apply(job with { Description = description }, values, announced: null);
        }

        int leaders = job.Rules.Delivery.HasLeaders ? job.Rules.EffectiveLeaders : 0;
        var announced = new ProjectJob(
            job.Definition.Declaration,
            description.Dataset,
            job.Rules.KMin,
            leaders,
            description.Plan,
            job.Table
        );
        bool hasOwnSites = description.Sites.Count > 0 && !description.Sites.Except(terms.Sites).Any();
        string? objection = hasOwnSites
            ? new ProjectRules(terms, terms.Scope).ObjectionTo(announced)
            : $"its sites are {string.Join(", ", terms.Sites)}; name only those, or leave sites out";
        string? refusal = objection is null ? description.Objection : $"The job does not fit the project {terms.Name}: {objection}.";
        return KeptFields.Apply(
            job with
            {
                Description = description with { Project = terms.Text, ProjectRounds = RoundNeed.Of(job, values), Objection = refusal },
            },
            values,
            announced
        );
    }
}
