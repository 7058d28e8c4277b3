using DemoFl.Consent;
using DemoFl.V1;

namespace DemoFl.Hosting.Remote;

/// <summary>A project as a service lists it for an analyst.</summary>
/// <param name="Entry">The service's entry, with what each site reports.</param>
/// <param name="Terms">The terms as they were proposed.</param>
internal sealed record ServiceProject(ProjectEntry Entry, ProjectTerms Terms)
{
    /// <summary>The projects that the caller may see, oldest first, without those whose terms cannot be read.</summary>
    public static async Task<ServiceProject[]> ListAsync(JobClient client) => In((await client.ProjectsAsync(name: "")).Projects);

    /// <summary>The newest version of a name that the caller has a part in, or the one that the job of a number has proposed.</summary>
    /// <returns>The project, and the caller's name.</returns>
    /// <exception cref="CliException">There is none.</exception>
    public static async Task<(ServiceProject Project, string Caller)> FindAsync(JobClient client, string name)
    {
        var (caller, entries) = await client.ProjectsAsync(name);
        var found = name is "" ? [] : In(entries);

        // An analyst whom a new version removes keeps the earlier one until the owners have approved that.
        var own = Array.FindAll(found, project => project.Entry.Author == caller || project.Terms.Scope.Analysts.Contains(caller));
        var candidates = own is [] ? found : own;
        return candidates is [.., var newest]
            ? (newest, caller)
            : throw new CliException(
                $"The service has no project '{TextTable.Printable(name)}' that you can see. List them with `demofl project list`, "
                    + "or propose one with `demofl project propose`."
            );
    }

    /// <summary>A site's scope with the limits that remain; null unless the project's jobs may run there.</summary>
    public static ProjectScope? ScopeAt(ProjectSite site) =>
        site.Standing is { Scope: not "" } standing ? ProjectScope.Find(standing.Scope) : null;

    /// <summary>One word for the project's state at a site.</summary>
    public static string StateAt(ProjectSite site) =>
        site switch
        {
            { Standing.State: ProjectState.Approved, Refusal: not "" } => "unavailable",
            { Standing.State: ProjectState.Expired } => "ended",
            { Standing: { } standing } => $"{standing.State}".ToLowerInvariant(),
            { Refusal: not "" } => "refused",
            { Online: true } => "unasked",
            _ => "offline",
        };

    private static ServiceProject[] In(ProjectEntry[] entries) =>
        [
            .. from entry in entries
            let terms = ProjectTerms.Find(entry.Terms)
            where terms is not null
            select new ServiceProject(entry, terms),
        ];
}
