using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Analytics.Projects;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands.Projects;

/// <summary><c>demofl node project</c>: shows an owner each project's use, and narrows or ends one.</summary>
internal sealed class NodeProjectCommand
{
    /// <summary>An analyst can cause any number of refusals. The JSON output has all.</summary>
    private const int MaxRefusals = 20;

    private readonly Argument<string?> _name = new("NAME")
    {
        Description = "The project's name, or the number or ID of its request. Without it, all projects are shown.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string[]> _set = new("--set")
    {
        HelpName = "KEY=VALUE",
        Description = $"Narrow the project (repeatable). The keys are {string.Join(", ", ProjectFile.OwnerKeys)}.",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<bool> _end = new("--end") { Description = "End the project, and its running jobs." };
    private readonly Option<bool> _empty = new("--empty-workspace")
    {
        Description = "Delete the files and the kept columns that the project's code has stored here.",
    };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly StateFolderOptions _state = new();

    public static Command Create() => new NodeProjectCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "project",
            """
            Show the use of each project, with the findings that have passed unasked and the jobs that its terms have refused, or narrow
            or end one. You can narrow a project before you approve it with `demofl approve`. The node needs no restart.

            Examples:
              demofl node project --config node.yaml
              demofl node project breast --set columns=age,death --set max-questions=50
              demofl node project breast --end
            """
        )
        {
            _name,
            _set,
            _end,
            _empty,
            _state.Folder,
            _state.Config,
            _json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private static JsonObject ToJson(StewardedProject stewarded)
    {
        var (shown, project) = stewarded;
        var json = ProjectOutput.ToJson(project.Terms, project.Scope);
        json["request"] = shown.Number;
        json["table"] = shown.Place.Name;
        json["state"] = StateOf(stewarded);
        json["used"] = ProjectOutput.ToJson(project.ReadUse());
        json["workspace"] = stewarded.ReadWorkspace() is { } workspace ? ToJson(workspace) : null;
        json["findings"] = new JsonArray([.. project.ReadFindings().Select(ToJson)]);
        json["refusals"] = new JsonArray([.. project.ReadRefusals().Select(RefusalToJson)]);
        return json;
    }

    private static JsonObject ToJson(OwnedWorkspace workspace) =>
        new() { ["bytes"] = workspace.Bytes, ["keptColumns"] = workspace.Columns is { } names ? JsonOutput.ArrayOf(names) : null };

    private static JsonObject ToJson(AskedQuestion asked) =>
        new()
        {
            ["time"] = asked.Time,
            ["author"] = asked.Author,
            ["question"] = asked.Text,
            ["finding"] = asked.Finding,
        };

    private static JsonObject RefusalToJson(AskedQuestion asked) =>
        new()
        {
            ["time"] = asked.Time,
            ["author"] = asked.Author,
            ["question"] = asked.Text,
            ["reason"] = asked.Refusal,
        };

    private static string StateOf(StewardedProject stewarded) => stewarded.StateAt(TimeProvider.System.GetUtcNow());

    private static void Write(TextWriter output, StewardedProject stewarded)
    {
        var (shown, project) = stewarded;
        var scope = project.Scope;
        string[] terms =
        [
            $"purpose: {project.Terms.Purpose}",
            .. ProjectWords.Terms(project.Terms, scope),
            ProjectWords.Limits(scope),
            $"used: {ProjectWords.Counts(project.ReadUse(), project.Terms.Scope)}",
        ];
        if (stewarded.ReadWorkspace() is { } workspace)
        {
            terms = [.. terms, $"workspace: {workspace.Describe(scope)}"];
        }

        var findings = project.ReadFindings().Select(asked => $"{asked.Time:u} {asked.Author}, {asked.Text}: {asked.Finding}");
        string heading = TextTable.Printable(
            $"{project.Decision.Ask.Title} (request {shown.Number}) for {shown.Place.Name} is {StateOf(stewarded)}"
        );
        var refused = project.ReadRefusals();
        var refusals = refused.TakeLast(MaxRefusals).Select(asked => $"{asked.Time:u} {asked.Author}, {asked.Text}: {asked.Refusal}");
        string newest = refused.Length > MaxRefusals ? $" (the newest {MaxRefusals} of {refused.Length:N0})" : "";
        string[] lines =
        [
            .. ProjectWords.Section(heading, terms),
            .. ProjectWords.Section("Findings that have passed unasked:", findings),
            .. ProjectWords.Section($"Refused by your terms and limits{newest}:", refusals),
        ];
        Array.ForEach(lines, output.WriteLine);
    }

    private void Run(ParseResult parsed)
    {
        string state = _state.Read(parsed);
        string? name = parsed.GetValue(_name);
        string[] changes = parsed.GetValue(_set)!;
        var found = Find(state, name);
        if (name is not null && found is [])
        {
            string[] known = [.. Find(state, name: null).Select(other => other.Project.Terms.Name).Distinct()];
            string remedy = known is [] ? "Pass the node's --config or --state" : $"Name one of these: {string.Join(", ", known)}";
            throw new CliException($"There is no project {TextTable.Printable(name)} in {state}. {remedy}.");
        }

        if (changes is not [] || parsed.GetValue(_end))
        {
            Change(name is null ? [] : found, changes, parsed.GetValue(_end));
            found = Find(state, name);
        }

        if (changes is not [] && Principal(found).Project.Scope is var scope && scope.HasEndedAt(TimeProvider.System.GetUtcNow()))
        {
            parsed.InvocationConfiguration.Error.WriteLine(
                $"The last day, {scope.Ends:O}, has passed, so your node ends the project's running jobs and refuses new ones. "
                    + "To continue the project, set a later day with --set ends=DATE."
            );
        }

        if (parsed.GetValue(_empty))
        {
            var chosen = name is null ? throw new CliException("Give the name of the project whose workspace is to be emptied.") : found;
            Array.ForEach(chosen, project => project.EmptyWorkspace());
        }

        Facts.Write(parsed, _json, new JsonObject { ["projects"] = new JsonArray([.. found.Select(ToJson)]) }, output =>
        {
            Array.ForEach(found, project => Write(output, project));
            output.Write(found is [] ? TextTable.Printable($"No project has been proposed to the nodes of {state}.") + output.NewLine : "");
        });
    }

    private static StewardedProject[] Find(string state, string? name)
    {
        var all = StewardedProject.In(ShownRequest.In(state, new ApprovalPlaces(state).All()));
        return name is null ? all : Array.FindAll(all, IsNamed);

        bool IsNamed(StewardedProject found) =>
            name == found.Project.Terms.Name || name == found.Project.Id || name == $"{found.Shown.Number}";
    }

    private static void Change(StewardedProject[] chosen, string[] changes, bool ends)
    {
        if (chosen is [] || (ends && changes is not []))
        {
            throw new CliException("Give the name of a project, and either --set or --end.");
        }

        StewardedProject[] grants = [.. chosen.GroupBy(version => version.Project.Place, (_, versions) => Principal(versions))];
        if (ends)
        {
            Array.ForEach(grants, project => project.End());
            return;
        }

        if (grants is not [var only])
        {
            string numbers = string.Join(", ", grants.Select(project => project.Shown.Number));
            throw new CliException($"Several datasets have a project of this name. Choose one by the number of its request: {numbers}.");
        }

        only.Narrow(changes);

        // A waiting version may ask for more, which a term that is set to its present value must remove too.
        foreach (var waiting in chosen.Where(version => version != only && version.Project.Decision.State == RequestState.Pending))
        {
            NarrowWaiting(waiting, changes);
        }
    }

    private static void NarrowWaiting(StewardedProject waiting, string[] changes)
    {
        try
        {
            var present = OwnedProject.Find(waiting.Project.Place, waiting.Project.Id) ?? waiting.Project;
            (waiting with { Project = present }).Narrow(changes);
        }
        catch (SettingsException e)
        {
            throw new CliException(
                $"The approved version has these terms now, but the one in request {waiting.Shown.Number} cannot take them. "
                    + $"Narrow it by its number before you approve it. {e.Message}"
            );
        }
    }

    /// <summary>The version that a name stands for on one dataset: the one that was approved last, or else the newest.</summary>
    private static StewardedProject Principal(IEnumerable<StewardedProject> versions) =>
        versions.OrderBy(version => version.Project.Id == version.Project.Record.Current).Last();
}
