using System.Text.Json;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Consent;
using DemoFl.Sites;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Cli.OwnerPage;

/// <summary>Answers one call of a signed-in steward about projects.</summary>
/// <param name="projects">The node's projects, each with that steward as the person who acts.</param>
/// <param name="decisions">Writes the actions to the node log.</param>
internal sealed class ProjectRoutes(StewardedProject[] projects, DecisionLog decisions)
{
    private const string Changed = "Nothing was changed, because the project has changed meanwhile. Reload the page, and read it again.";
    private const string Wider = "Nothing was changed, because a value lies outside the proposed terms. Choose values within them.";

    private static OwnerPageJson Json => OwnerPageJson.Default;

    /// <summary>Lists the projects that can still be ended first, and otherwise the newest.</summary>
    public Task ListAsync(HttpContext http)
    {
        var now = TimeProvider.System.GetUtcNow();
        var newestFirst = projects.OrderByDescending(project => project.Project.Decision.Time);
        var views = newestFirst.Select(project => ProjectView.Of(project, now) with { OpenVersions = OpenVersionsOf(project).Length });
        return http.Response.WriteAsJsonAsync([.. views.OrderByDescending(view => view.IsOpen)], Json.ProjectViewArray);
    }

    public async Task NarrowAsync(HttpContext http)
    {
        // A scope lists columns, of which a table can have more than fit into any other call.
        http.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = ProjectTerms.MaxLength;
        var call = await JsonSerializer.DeserializeAsync(http.Request.Body, Json.NarrowCall, http.RequestAborted)
            ?? throw new JsonException();

        // A form has every term, so an old one would undo a colleague's narrowing.
        if (Find(call.Digest) is not { } found || RequestView.NarrowingOf(found.Project.Decision) != call.Narrowing)
        {
            await PageRoutes.RefuseAsync(http, StatusCodes.Status409Conflict, Changed);
            return;
        }

        if (!call.Scope.IsValid() || !call.Scope.IsWithin(found.Project.Terms.Scope))
        {
            await PageRoutes.RefuseAsync(http, StatusCodes.Status400BadRequest, Wider);
            return;
        }

        found.Narrow(call.Scope);
        decisions.Collect();
    }

    /// <summary>Ends the project of this name on each of the node's datasets.</summary>
    public Task EndAsync(HttpContext http) => ActAsync(http, found =>
        {
            foreach (var version in OpenVersionsOf(found).DistinctBy(open => open.Project.Place))
            {
                version.End();
            }
        });

    public Task EmptyAsync(HttpContext http) => ActAsync(http, found => found.EmptyWorkspace());

    private async Task ActAsync(HttpContext http, Action<StewardedProject> act)
    {
        var call = await JsonSerializer.DeserializeAsync(http.Request.Body, Json.EndCall, http.RequestAborted) ?? throw new JsonException();
        if (Find(call.Digest) is not { } found)
        {
            await PageRoutes.RefuseAsync(http, StatusCodes.Status409Conflict, Changed);
            return;
        }

        act(found);
        decisions.Collect();
    }

    private StewardedProject? Find(string digest) => Array.Find(projects, project => project.Shown.Digest == digest);

    private StewardedProject[] OpenVersionsOf(StewardedProject one)
    {
        var now = TimeProvider.System.GetUtcNow();
        return Array.FindAll(projects, other => other.Project.Terms.Name == one.Project.Terms.Name && other.Project.IsOpenAt(now));
    }
}
