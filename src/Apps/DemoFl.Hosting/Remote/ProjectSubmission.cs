using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.V1;

namespace DemoFl.Hosting.Remote;

/// <summary>
/// Completes a job's keys from its project. The terms and the schema become files on this machine, so that the job is read, checked and
/// uploaded like any other. Disposing removes them.
/// </summary>
internal sealed class ProjectSubmission : IDisposable
{
    /// <summary>Hospitals answer in days or weeks, so the usual day would end a job that waits for one.</summary>
    private const string Patience = "2160h";

    private readonly DirectoryInfo? _folder;

    private ProjectSubmission(string[] set) => Set = set;

    private ProjectSubmission(ProjectTerms terms, Dictionary<string, string> given, string[] set)
    {
        _folder = Directory.CreateTempSubdirectory("demofl.");
        var defaults = DefaultsOf(terms, given);
        if (terms.Schema is not null && given.GetValueOrDefault(TaskRegistry.Key) != ProjectTerms.Key)
        {
            defaults[TableKeys.Schema.Key] = Write($"{terms.Name}.schema.json", terms.Schema);
        }

        var added = defaults.Where(key => !given.ContainsKey(key.Key)).Select(key => $"{key.Key}={key.Value}");
        Set = [.. added, .. set, $"{ProjectKeys.Project.Key}={Write($"{terms.Name}.json", terms.Text)}"];
    }

    /// <summary>The overrides with which the job is read.</summary>
    public string[] Set { get; }

    /// <summary>Looks up the project that a job names. The keys of a job without one stay as they are.</summary>
    /// <param name="connect">Makes the service's client.</param>
    /// <param name="path">The job file, or null.</param>
    /// <param name="set">Its overrides.</param>
    /// <exception cref="CliException">There is no such project, or the caller cannot use it.</exception>
    public static async Task<ProjectSubmission> PrepareAsync(Func<JobClient> connect, string? path, string[] set)
    {
        var given = JobFile.Peek(path, set);
        if (given.GetValueOrDefault(ProjectKeys.Project.Key, QueryKey.None) is not (not QueryKey.None and var name))
        {
            return new ProjectSubmission(set);
        }

        if (given.GetValueOrDefault(TaskRegistry.Key) == ProjectTerms.Key)
        {
            throw new CliException(ProposalTask.HasItsCommand);
        }

        var (project, caller) = await ServiceProject.FindAsync(connect(), name);
        var terms = project.Terms;
        if (new ProjectRules(terms, terms.Scope).ObjectionToAuthor(caller) is { } objection)
        {
            throw new CliException($"{objection}. Ask for a project that names you, or leave project out.");
        }

        return terms.Scope.HasEndedAt(TimeProvider.System.GetUtcNow())
            ? throw new CliException($"The project {terms.Name} ended on {terms.Scope.Ends:O}. Propose it again with a later end.")
            : new ProjectSubmission(terms, given, set);
    }

    /// <summary>Queues the job that brings a project before its owners.</summary>
    public static async Task<JobEntry> ProposeAsync(JobClient client, ProjectTerms terms)
    {
        var given = new Dictionary<string, string> { [TaskRegistry.Key] = ProjectTerms.Key };
        using var proposal = new ProjectSubmission(terms, given, [$"{TaskRegistry.Key}={ProjectTerms.Key}"]);
        return await client.SubmitAsync(JobFile.Read(path: null, proposal.Set), terms.Name);
    }

    public void Dispose() => _folder?.Delete(recursive: true);

    private static Dictionary<string, string> DefaultsOf(ProjectTerms terms, Dictionary<string, string> given)
    {
        var defaults = new Dictionary<string, string>
        {
            [QueueKeys.Sites] = string.Join(',', terms.Sites),
            [QueueKeys.Purpose] = terms.Purpose,
            [QueueKeys.GatherDeadline.Key] = Patience,
            [AggregationKeys.Leaders.Key] = $"{terms.Leaders}",
        };
        if (terms.Dataset is not "")
        {
            defaults[QueueKeys.Dataset] = terms.Dataset;
        }

        // A query needs all its sites anyway, and a k-min of its own would also be the number of sites that must inform each estimate.
        // A proposal has the project's, so that each policy judges the smallest sum, and so has a job that may lose sites.
        bool isProposal = given.GetValueOrDefault(TaskRegistry.Key) == ProjectTerms.Key;
        bool maySettle = given.GetValueOrDefault(SettleKey.Key, QueryKey.None) != QueryKey.None;
        if (!TaskRegistry.For(given).NeedsEveryParty || isProposal || maySettle)
        {
            defaults[AggregationKeys.KMin.Key] = $"{terms.MinSites}";
        }

        return defaults;
    }

    private string Write(string name, string text)
    {
        string path = Path.Combine(_folder!.FullName, name);
        File.WriteAllText(path, text);
        return path;
    }
}
