using System.CommandLine;
using System.Text.Json.Nodes;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node calls</c>: the calls that a node has computed, and the tables that it has released.</summary>
internal sealed class NodeCallsCommand
{
    private readonly Argument<uint?> _job = new("JOB")
    {
        Description = "The job's number; all jobs by default.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<string?> _name = new("--name") { Description = "The node's name, if the folder has several nodes." };
    private readonly Option<bool> _arguments = new("--arguments")
    {
        Description =
            $"Show each call's whole arguments. The node keeps up to {JobCode.KeptArguments.MaxBytes >> 10} KiB of them, "
            + "and the size and hash of all.",
    };
    private readonly StateFolderOptions _state = new();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new NodeCallsCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "calls",
            """
            List the calls of site functions that a node has computed, with the tables that it has released and the details of each
            job's last fault. The output describes your data, so read it before you pass it on.

            Examples:
              demofl node calls --config node.yaml
              demofl node calls 7 --keys north --arguments --json
            """
        )
        {
            _job,
            _name,
            _arguments,
            _state.Folder,
            _state.Config,
            _json,
        };
        command.SetAction(Run);
        return command;
    }

    private int Run(ParseResult parsed)
    {
        string state = _state.Read(parsed);
        string? name = parsed.GetValue(_name);
        uint? number = parsed.GetValue(_job);
        var jobs = Array.FindAll(CallHistory.In(state, node => node == (name ?? node)), job =>
            job.Job.Number == (number ?? job.Job.Number)
        );
        bool withArguments = parsed.GetValue(_arguments);
        var facts = parsed.GetValue(_json) ? jobs.Select(job => job.ToJson(withArguments)) : [];
        var json = new JsonObject { ["jobs"] = new JsonArray([.. facts]) };
        Facts.Write(parsed, _json, json, output =>
        {
            Array.ForEach(jobs, job => Write(job, withArguments, output));
            if (jobs is [])
            {
                output.WriteLine($"No such calls are recorded in {state}. If the node has another state folder, name it with --state.");
            }
        });
        return ExitCode.Success;
    }

    private static void Write(CallHistory job, bool withArguments, TextWriter output)
    {
        output.WriteLine(job.Title);
        Array.ForEach(job.Summary, output.WriteLine);
        WriteTable([CallHistory.Headings, .. job.Calls.Select(CallHistory.CellsOf)], output);
        foreach (var call in job.Calls)
        {
            if (withArguments)
            {
                output.WriteLine(string.Join(output.NewLine, job.ArgumentsOf(call)));
            }

            if (job.Log.ReadTable(call) is { } table)
            {
                output.WriteLine($"Call {call.Number} of {call.Function} released this table:");
                WriteTable([.. CallHistory.CellsOf(table)], output);
            }
        }

        if (job.Failure is [_, ..] failure)
        {
            output.WriteLine("The last fault:");
            Array.ForEach(failure, line => output.WriteLine($"  {TextTable.Printable(line)}"));
            output.WriteLine();
        }
    }

    private static void WriteTable(string[][] rows, TextWriter output)
    {
        var table = new TextTable(rows[0]);
        Array.ForEach(rows[1..], row => table.Add(row));
        table.Write(output);
        output.WriteLine();
    }
}
