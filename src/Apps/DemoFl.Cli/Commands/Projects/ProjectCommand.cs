using System.CommandLine;
using System.Text;
using System.Text.Json.Nodes;
using DemoFl.Cli.Commands.Job;
using DemoFl.Consent;
using DemoFl.Hosting.Remote;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands.Projects;

/// <summary><c>demofl project</c>: an analyst's projects on a service.</summary>
internal sealed class ProjectCommand
{
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly OperatorOptions _server = new();

    public static Command Create() =>
        new(
            "project",
            """
            Propose a project, which each owner approves once, and see its approvals and limits. Its jobs set the key `project`.

            Examples:
              demofl project propose breast.yaml --wait
              demofl project show breast
              demofl job submit model.yaml --set project=breast --wait
            """
        )
        {
            new ProjectCommand().Propose(),
            new ProjectCommand().List(),
            new ProjectCommand().Show(),
        };

    private Command Propose()
    {
        var file = new Argument<FileInfo?>("FILE") { Description = "The project file (YAML).", Arity = ArgumentArity.ZeroOrOne };
        var set = new Option<string[]>("--set")
        {
            HelpName = "KEY=VALUE",
            Description = "Set a key of the project, e.g. --set max-questions=500 (repeatable).",
            DefaultValueFactory = _ => [],
        };
        var wait = new Option<bool>("--wait")
        {
            Description = "Wait until every owner has decided, and exit with 1 unless all have approved it.",
        };
        var command = new Command(
            "propose",
            $"""
            Ask the owners of some sites to approve a project. Its keys are {string.Join(", ", ProjectFile.AnalystKeys)}.

            An example of a project file:
              name: breast
              purpose: Prognosis after surgery for breast cancer
              sites: [north, east, south]
              schema: schema.json
              ends: 2030-12-31
              work: [studies, functions]
            """
        )
        {
            file,
            set,
            wait,
            _json,
        };
        _server.AddTo(command);
        command.SetAction(
            (parsed, stop) => ProposeAsync(parsed, parsed.GetValue(file), parsed.GetValue(set)!, parsed.GetValue(wait), stop)
        );
        return command;
    }

    private Command List()
    {
        var command = new Command("list", "List the projects that you can see, with the sites that have approved each.") { _json };
        _server.AddTo(command);
        command.SetAction(ListAsync);
        return command;
    }

    private Command Show()
    {
        var name = new Argument<string>("NAME") { Description = "The project's name or number, as `demofl project list` shows it." };
        var schema = new Option<FileInfo?>("--write-schema") { Description = "Also write the project's schema to this file." };
        var command = new Command("show", "Show a project's terms and columns, and each site's decision and remaining limits.")
        {
            name,
            schema,
            _json,
        };
        _server.AddTo(command);
        command.SetAction((parsed, stop) => ShowAsync(parsed, parsed.GetValue(name)!, parsed.GetValue(schema), stop));
        return command;
    }

    private async Task<int> ProposeAsync(ParseResult parsed, FileInfo? file, string[] set, bool waits, CancellationToken cancellation)
    {
        var client = _server.Connect(parsed, cancellation);
        var today = DateOnly.FromDateTime(TimeProvider.System.GetUtcNow().UtcDateTime);
        var (caller, known) = await client.ProjectsAsync(name: "");
        var terms = ProjectFile.Read(file?.FullName, set, caller, today);

        // A script that is run again proposes nothing new, unless its earlier proposal no longer reaches the owners or holds at a site.
        var newest = known.LastOrDefault(entry => ProjectTerms.Find(entry.Terms)?.Name == terms.Name);
        bool isClosed = newest?.Sites.Any(site => site.Standing?.State is V1.ProjectState.Expired or V1.ProjectState.Replaced) == true;
        bool isRepeat = newest is { IsJobDeleted: false } && newest.Terms == terms.Text && newest.Author == caller && !isClosed;
        var earlier = isRepeat ? await client.ShowAsync(newest!.Number) : null;
        bool isCurrent = earlier?.State is V1.JobState.Waiting or V1.JobState.Running or V1.JobState.Succeeded;
        var job = isCurrent ? earlier! : await ProjectSubmission.ProposeAsync(client, terms);
        var error = parsed.InvocationConfiguration.Error;
        await error.WriteLineAsync(
            $"The project {terms.Name} is proposed, as job {job.Number}. Its jobs set `project: {terms.Name}`.",
            CancellationToken.None
        );
        if (waits)
        {
            job = await ProjectOutput.WaitAsync(client, job, error);
        }

        var (project, _) = await ServiceProject.FindAsync(client, $"{job.Number}");
        Facts.Write(parsed, _json, ProjectOutput.ToJson(project), output => ProjectOutput.Write(output, project));
        return waits ? JobOutput.ExitCodeOf(job) : ExitCode.Success;
    }

    private async Task<int> ListAsync(ParseResult parsed, CancellationToken cancellation)
    {
        var projects = await ServiceProject.ListAsync(_server.Connect(parsed, cancellation));
        var json = new JsonObject { ["projects"] = new JsonArray([.. projects.Select(ProjectOutput.ToJson)]) };
        Facts.Write(parsed, _json, json, output => ProjectOutput.WriteList(output, projects));
        return ExitCode.Success;
    }

    private async Task<int> ShowAsync(ParseResult parsed, string name, FileInfo? schemaFile, CancellationToken cancellation)
    {
        var (project, _) = await ServiceProject.FindAsync(_server.Connect(parsed, cancellation), name);
        if (schemaFile is not null)
        {
            string schema = project.Terms.Schema ?? throw new CliException("The project has no schema. Leave --write-schema out.");
            WholeFile.Write(schemaFile.FullName, file => file.Write(Encoding.UTF8.GetBytes(schema)));
        }

        Facts.Write(parsed, _json, ProjectOutput.ToJson(project), output => ProjectOutput.Write(output, project));
        return ExitCode.Success;
    }
}
