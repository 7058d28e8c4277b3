using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Node.Standby;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node pause</c>, <c>resume</c> and <c>leave</c>. Each prints the node's state and its running jobs.</summary>
internal sealed class NodeControlCommands
{
    private readonly Option<string?> _name = new("--name") { Description = "The node, if several share the state folder." };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly StateFolderOptions _state = new();

    public static Command Pause() =>
        new NodeControlCommands().Build(
            "pause",
            """
            Pause a node: it ends the code of all jobs, and answers nothing until `demofl node resume`, also after a restart.
            The server is told. Training with on-party-lost: continue goes on without your site, which can reveal its update.

            Examples:
              demofl node pause --config node.yaml
            """,
            (actions, _) => actions.Pause()
        );

    public static Command Resume() =>
        new NodeControlCommands().Build(
            "resume",
            """
            Resume a paused node. Its approvals still hold, and the jobs that wait for it continue.

            Examples:
              demofl node resume --config node.yaml
            """,
            (actions, _) => actions.Resume()
        );

    public static Command Leave()
    {
        var job = new Argument<uint?>("JOB")
        {
            Description = "The job's number. Without it, the running jobs are listed.",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new NodeControlCommands().Build(
            "leave",
            """
            Leave a running job for good: the node ends its code, and never answers it again. The analyst is told. Training
            with on-party-lost: continue goes on without your site, which can reveal its update.

            Examples:
              demofl node leave --config node.yaml
              demofl node leave 7 --config node.yaml
            """,
            (actions, parsed) => LeaveJob(actions, parsed.GetValue(job))
        );
        command.Add(job);
        return command;
    }

    private static void LeaveJob(OwnerActions actions, uint? number)
    {
        if (number is null)
        {
            return;
        }

        var job = Array.Find(actions.Controls.RunningJobs(), running => running.Number == number);
        if (job is null)
        {
            throw new CliException($"The node does not take part in job {number}. `demofl node leave` lists its running jobs.");
        }

        actions.Leave(job);
    }

    private static JsonObject ToJson(RunningJob job) =>
        new()
        {
            ["job"] = job.Number,
            ["name"] = job.Name,
            ["task"] = job.Task,
            ["author"] = job.Author,
        };

    private Command Build(string name, string description, Action<OwnerActions, ParseResult> act)
    {
        var command = new Command(name, description) { _name, _state.Folder, _state.Config, _json };
        command.SetRefusingAction((parsed, _) => Run(parsed, act));
        return command;
    }

    private void Run(ParseResult parsed, Action<OwnerActions, ParseResult> act)
    {
        string state = _state.Read(parsed);
        string node = NodeIn(state, parsed.GetValue(_name));
        var actions = new OwnerActions(state, node, ShownRequest.CommandLineUser);
        act(actions, parsed);

        bool isPaused = actions.Controls.IsPaused;
        var jobs = actions.Controls.RunningJobs();
        var facts = new JsonObject
        {
            ["node"] = node,
            ["paused"] = isPaused,
            ["jobs"] = new JsonArray([.. jobs.Select(ToJson)]),
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            output.WriteLine(isPaused ? $"{node} is paused until `demofl node resume`." : $"{node} is not paused.");
            output.WriteLine(jobs is [] ? "It takes part in no job." : "Its running jobs:");
            foreach (var job in jobs)
            {
                string author = job.Author.Length > 0 ? $", from {job.Author}" : "";
                output.WriteLine(TextTable.Printable($"  {job.Title} ({job.Task}{author})"));
            }
        });
    }

    /// <summary>Accepts only a node that obeys, so that a wrong folder or name is not mistaken for a pause.</summary>
    private static string NodeIn(string state, string? name)
    {
        string[] nodes = Array.FindAll(NodeControls.NodesIn(state), node => name is null || node == name);
        if (nodes is [])
        {
            throw new CliException($"No such node has run with the state folder {state}. Check --config and --name.");
        }

        if (nodes is not [var only])
        {
            throw new CliException($"Several nodes share the state folder: {string.Join(", ", nodes)}. Choose one with --name.");
        }

        return only;
    }
}
