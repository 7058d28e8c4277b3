using DemoFl.Consent;
using DemoFl.Privacy;

namespace DemoFl.JobCode;

/// <summary>The reasons for which no job may read a workspace until its owner accepts or empties it.</summary>
/// <param name="Record">The workspace as it was found.</param>
/// <param name="NewData">The dataset's digest if the files are from another version of it; otherwise null.</param>
/// <param name="Revoked">The code that has written there, and is no longer approved.</param>
internal sealed record WorkspaceBlock(WorkspaceRecord Record, string? NewData, WorkspaceWriter[] Revoked)
{
    /// <summary>The request whose approval accepts the workspace. It covers no later block.</summary>
    public Ask RequestIn(ProjectGrant project)
    {
        List<string> causes = [];
        if (NewData is not null)
        {
            causes.Add("Your data or its allowed columns have changed, so the files may hold persons or values that you have removed.");
        }

        string codes = string.Join(", ", Revoked.Select(writer => writer.Code[..12]).Distinct());
        if (Revoked is not [])
        {
            causes.Add($"The code {codes} has written there, and is no longer approved. Later code could use or evaluate its output.");
        }

        string name = project.Terms.Name;
        string advice = $"If in doubt, empty it with `demofl node project {name} --empty-workspace`, or on your page.";
        var finding = new RequestFinding(Risk.High, string.Join(' ', causes), advice);
        return new Ask(AskKind.Workspace, $"project: {project.Id}\n", $"The workspace of {name}")
        {
            Version = Ask.IdOf($"{Record.Id}\n{Record.Acceptances}\n{NewData}\n{string.Join(' ', Revoked.Select(w => w.Code))}"),
            Purpose = project.Terms.Purpose,
            Summary = new RequestSummary(finding, "Any person whom the project's code has read", Columns: [])
            {
                Answers = "The workspace stays at your site. The project's terms limit the answers that rest on it.",
                Also = "Approval lets the project's jobs use the workspace as it is. Nobody has reviewed its files.",
            },
        };
    }
}
