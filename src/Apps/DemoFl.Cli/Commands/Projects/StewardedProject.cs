using DemoFl.Analytics.Disclosure;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands.Projects;

/// <summary>A project with the owner's actions on it, for the command line and the owner's page.</summary>
/// <param name="Shown">Its request, with the person who acts.</param>
/// <param name="Project">The project.</param>
internal sealed record StewardedProject(ShownRequest Shown, OwnedProject Project)
{
    /// <summary>The projects among some requests, each once, even if several jobs wait for it.</summary>
    public static StewardedProject[] In(IEnumerable<ShownRequest> requests)
    {
        List<StewardedProject> projects = [];
        foreach (var shown in requests.DistinctBy(shown => shown.Request.Sections[0].Digest))
        {
            var (place, decision) = shown.Request.Sections[0];
            if (OwnedProject.Of(place, decision) is { } project)
            {
                projects.Add(new StewardedProject(shown, project));
            }
        }

        return [.. projects];
    }

    /// <summary>Its state for the owner: pending, withdrawn, approved, denied, replaced, ended or expired.</summary>
    public string StateAt(DateTimeOffset now)
    {
        var state = Project.Decision.State;
        return Project.Scope.HasEndedAt(now) && !Project.Decision.IsClosed ? "expired" : ShownRequest.NameOf(state);
    }

    /// <summary>Changes the scope within the proposed terms. That holds for every version, and for running jobs too.</summary>
    /// <param name="changes">Each <c>key=value</c>, with one of <see cref="ProjectFile.OwnerKeys"/>.</param>
    /// <exception cref="SettingsException">A change is invalid.</exception>
    public void Narrow(string[] changes) => Narrow(ProjectFile.Narrow(Project.Terms, Project.Scope, changes));

    /// <summary>Replaces the scope by a valid one within the proposed terms, and logs what differs.</summary>
    public void Narrow(ProjectScope scope)
    {
        if (scope.ToJson() == Project.Scope.ToJson())
        {
            return;
        }

        var decision = Decision(ActionOf(Project.Scope, scope), ProjectWords.Changes(Project.Terms, Project.Scope, scope));
        if (Project.Terms.Scope.HasWorkspace && Project.Scope.Columns.Except(scope.Columns).Any())
        {
            EmptyWorkspaceAfter(Apply);
        }
        else
        {
            Apply();
        }

        void Apply()
        {
            if (!DecisionLog.Make(Shown.StateFolder, decision, () => Project.Narrow(scope)))
            {
                throw Gone();
            }
        }
    }

    /// <summary>Deletes the project's files and kept columns, which ends the jobs that use them.</summary>
    public void EmptyWorkspace() => EmptyWorkspaceAfter(() => { });

    /// <summary>Null if the project stores nothing at the sites.</summary>
    public OwnedWorkspace? ReadWorkspace() => Project.Terms.Scope.HasWorkspace ? OwnedWorkspace.Read(Shown.StateFolder, Project.Id) : null;

    /// <summary>Ends all versions of the project on its dataset, and with them their jobs.</summary>
    public void End()
    {
        DecisionLog.Make(Shown.StateFolder, Decision("ended", "all its versions"), Apply);

        bool Apply()
        {
            Project.End();
            return true;
        }
    }

    private static string ActionOf(ProjectScope before, ProjectScope after)
    {
        if (after.IsWithin(before))
        {
            return "narrowed";
        }

        return before.IsWithin(after) ? "widened" : "changed";
    }

    private static CliException Gone() => new("The project's request has gone, so nothing was changed. List the projects again.");

    /// <summary>The record of the deletion precedes the change that requires it, so that a full disk cannot separate the two.</summary>
    private void EmptyWorkspaceAfter(Action change)
    {
        DecisionLog.Make(Shown.StateFolder, Decision("emptied", "its workspace"), Apply);

        bool Apply()
        {
            change();
            OwnedWorkspace.Empty(Shown.StateFolder, Project.Id);
            return true;
        }
    }

    private OwnerDecision Decision(string action, string subject)
    {
        string title = RequestWords.Plain($"{Project.Decision.Ask.Title} for {Path.GetFileName(Shown.Place.Name)}: {subject}");
        var now = TimeProvider.System.GetUtcNow();
        return new OwnerDecision(Shown.Place.Name, Project.Id, title, action, Shown.Decider, Note: "", now);
    }
}
