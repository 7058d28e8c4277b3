using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.OwnerPage;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node steward</c>: manages the people who can sign in to the owner's page.</summary>
internal sealed class NodeStewardCommand
{
    private readonly Argument<string?> _name = new("NAME")
    {
        Description = "The person, as the node log names them. Without it, the stewards are listed.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _remove = new("--remove") { Description = "Remove the person, and end their sessions." };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly StateFolderOptions _state = new();

    public static Command Create() => new NodeStewardCommand().Build();

    private Command Build()
    {
        var command = new Command(
            "steward",
            """
            Make a person's sign-in key for the owner's page (`demofl node --page`). The key is printed once, and replaces their
            earlier one. The node needs no restart.

            Examples:
              demofl node steward maria --config node.yaml
              demofl node steward maria --remove
            """
        )
        {
            _name,
            _remove,
            _state.Folder,
            _state.Config,
            _json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private void Run(ParseResult parsed)
    {
        string state = _state.Read(parsed);
        var stewards = new Stewards(state);
        string? name = parsed.GetValue(_name);
        string? key = null;
        if (parsed.GetValue(_remove))
        {
            stewards.Remove(name ?? "");
        }
        else if (name is not null)
        {
            key = stewards.Add(name);
        }

        Facts.Write(parsed, _json, new JsonObject { ["stewards"] = JsonOutput.ArrayOf(stewards.Names), ["key"] = key }, output =>
        {
            output.WriteLine($"Stewards in {state}: {string.Join(", ", stewards.Names.DefaultIfEmpty("none"))}.");
            if (key is not null)
            {
                output.WriteLine($"Give this sign-in key to {name} only. It is not shown again: {key}");
            }
        });
    }
}
