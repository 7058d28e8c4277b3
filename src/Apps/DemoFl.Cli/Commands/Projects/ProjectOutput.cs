using System.Text.Json.Nodes;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Coordinator.Events;
using DemoFl.Hosting.Remote;
using DemoFl.Privacy;
using DemoFl.V1;

namespace DemoFl.Cli.Commands.Projects;

/// <summary>Prints projects for their analysts, as text or JSON. All of it may come from other users or from sites.</summary>
internal static class ProjectOutput
{
    /// <summary>Follows a proposal until it ends, and says which owners it waits for.</summary>
    public static async Task<JobEntry> WaitAsync(JobClient client, JobEntry proposal, TextWriter error)
    {
        await error.WriteLineAsync("Waiting for the owners; Ctrl-C does not withdraw the proposal.");
        var job = await client.FollowAsync(proposal.Number, endsAtRefusal: true, (happened, _) =>
        {
            if (happened is RunLine.Waiting)
            {
                error.WriteLine($"  {TextTable.Printable(EventWords.Of(happened))}");
            }
        });
        if (job.State != JobState.Succeeded)
        {
            await error.WriteLineAsync($"The proposal has ended: {TextTable.Printable(job.Reason).TrimEnd('.')}.");
        }

        return job;
    }

    public static void WriteList(TextWriter output, ServiceProject[] projects)
    {
        if (projects is [])
        {
            output.WriteLine("There are no projects yet that you can see. Propose one with `demofl project propose`.");
            return;
        }

        var table = new TextTable("number", "project", "author", "ends", "approved by", "purpose");
        foreach (var (entry, terms) in projects)
        {
            int approvals = entry.Sites.Count(site => site.Standing?.State == ProjectState.Approved);
            table.Add(
                $"{entry.Number}",
                terms.Name,
                entry.Author,
                $"{terms.Scope.Ends:O}",
                $"{approvals} of {terms.Sites.Length}",
                terms.Purpose
            );
        }

        table.Write(output);
    }

    public static void Write(TextWriter output, ServiceProject project)
    {
        var (entry, terms) = project;
        output.WriteLine(TextTable.Printable($"Project {terms.Name} (number {entry.Number}, by {entry.Author}): {terms.Purpose}"));
        foreach (string line in ProjectWords.Terms(terms, terms.Scope).Append(ProjectWords.Limits(terms.Scope)))
        {
            output.WriteLine($"  {TextTable.Printable(line)}");
        }

        output.WriteLine();
        var table = new TextTable("site", "state", "remaining", "remarks");
        foreach (var site in entry.Sites)
        {
            var scope = ServiceProject.ScopeAt(site);
            string remaining = scope is null ? "" : ProjectWords.Counts(scope.Limits, scope);
            string remarks = scope is null || site.Refusal is not "" ? site.Refusal : string.Join("; ", NarrowingOf(terms, scope));
            table.Add(site.Name, ServiceProject.StateAt(site), remaining, remarks);
        }

        table.Write(output);
    }

    public static JsonObject ToJson(ServiceProject project)
    {
        var (entry, terms) = project;
        var json = ToJson(terms, terms.Scope);
        json["number"] = entry.Number;
        json["author"] = entry.Author;
        json["schema"] = terms.Schema is null ? null : JsonNode.Parse(terms.Schema);
        json["standing"] = new JsonArray([.. entry.Sites.Select(site => ToJson(terms, site))]);
        return json;
    }

    /// <summary>The terms, with the scope as it was proposed or as an owner has narrowed it.</summary>
    public static JsonObject ToJson(ProjectTerms terms, ProjectScope scope) =>
        new()
        {
            ["id"] = terms.Request.Id,
            ["name"] = terms.Name,
            ["purpose"] = terms.Purpose,
            ["analysts"] = JsonOutput.ArrayOf(scope.Analysts),
            ["sites"] = JsonOutput.ArrayOf(terms.Sites),
            ["minSites"] = terms.MinSites,
            ["leaders"] = terms.Leaders,
            ["dataset"] = terms.Dataset is "" ? null : terms.Dataset,
            ["columns"] = JsonOutput.ArrayOf(scope.Columns),
            ["where"] = terms.Where,
            ["work"] = JsonOutput.ArrayOf(Array.ConvertAll(scope.Work, ProjectScope.NameOf)),
            ["ends"] = $"{scope.Ends:O}",
            ["risk"] = $"{scope.Risk}".ToLowerInvariant(),
            ["freeArguments"] = scope.FreeArguments,
            ["exactCurves"] = scope.ExactCurves,
            ["limits"] = ToJson(scope.Limits),
            ["maxWorkspace"] = scope.Workspace,
            ["maxKeptColumns"] = scope.KeptColumns,
        };

    public static JsonObject ToJson(ProjectCounts counts) =>
        new()
        {
            ["questions"] = counts.Questions,
            ["calls"] = counts.Calls,
            ["numbers"] = counts.Numbers,
            ["releasedRows"] = counts.ReleasedRows,
            ["rounds"] = counts.Rounds,
        };

    private static JsonObject ToJson(ProjectTerms terms, ProjectSite site)
    {
        var scope = ServiceProject.ScopeAt(site);
        return new JsonObject
        {
            ["site"] = site.Name,
            ["state"] = ServiceProject.StateAt(site),
            ["reason"] = site.Refusal is "" ? null : site.Refusal,
            ["remaining"] = scope is null ? null : ToJson(scope.Limits),
            ["narrowed"] = JsonOutput.ArrayOf(scope is null ? [] : NarrowingOf(terms, scope)),
        };
    }

    /// <summary>The lines of the terms that a site has narrowed, apart from the limits.</summary>
    private static string[] NarrowingOf(ProjectTerms terms, ProjectScope scope) =>
        [.. ProjectWords.ChangedTerms(terms, terms.Scope, scope)];
}
