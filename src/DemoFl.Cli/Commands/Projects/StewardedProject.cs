using DemoFl.Analytics.Disclosure;
using DemoFl.Hosting.Nodes;
using DemoFl.Hosting.Projects;
using DemoFl.Jobs;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands.Projects;

/// <summary>A project with the owner's actions on it, for the command line and the owner's page.</summary>
/// <param name="Shown">Its request, with the person who acts.</param>
/// <param name="Project">The project.</param>
internal sealed record StewardedProject(ShownRequest Shown, OwnedProject Project)
{
    private const string EndNote = "The project is ended.";

    /// <summary>The projects among some requests.</summary>
    public static StewardedProject[] In(IEnumerable<ShownRequest> requests) =>
        [
            .. from shown in requests
            let project = OwnedProject.Of(shown.Place.Approvals, shown.Request)
            where project is not null
            select new StewardedProject(shown, project),
        ];

    /// <summary>Changes the scope within the proposed terms. That holds for running jobs too, from their next answer.</summary>
    /// <param name="changes">Each <c>key=value</c>, with one of <see cref="ProjectFile.OwnerKeys"/>.</param>
    /// <exception cref="SettingsException">A change is invalid.</exception>
    public void Narrow(string[] changes)
    {
        var scope = ProjectFile.Narrow(Project.Terms, Project.Scope, changes);
        if (!Project.Approvals.Narrow(Project.Request, scope))
        {
            throw Gone();
        }

        string title = RequestWords.Plain($"{Project.Request.Title} for {Path.GetFileName(Shown.Place.Name)}: {string.Join(", ", changes)}");
        var now = TimeProvider.System.GetUtcNow();
        DecisionLog.Post(Shown.StateFolder, new(Shown.Place.Name, Project.Request.Id, title, "narrowed", Shown.Decider, Note: "", now));
    }

    /// <summary>Denies the project, which ends its running jobs.</summary>
    public void End() => _ = Shown.Deny(EndNote) ?? throw Gone();

    private static CliException Gone() => new("The project's request has gone, so nothing was changed. List the projects again.");
}
