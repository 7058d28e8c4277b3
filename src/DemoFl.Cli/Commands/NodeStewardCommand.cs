using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.OwnerPage;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node steward</c>: manages the people who can sign in to the owner's page.</summary>
internal static class NodeStewardCommand
{
    private static readonly Argument<string?> Name = new("NAME")
    {
        Description = "The person, as the node log names them. Without it, the stewards are listed.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<bool> Remove = new("--remove") { Description = "Remove the person, and end their sessions." };
    private static readonly Option<bool> Json = Facts.JsonOption();

    public static Command Create()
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
            Name,
            Remove,
            ApproveCommand.State,
            ApproveCommand.Config,
            Json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private static void Run(ParseResult parsed)
    {
        string state = ApproveCommand.StateOf(parsed);
        var stewards = new Stewards(state);
        string? name = parsed.GetValue(Name);
        string? key = null;
        if (parsed.GetValue(Remove))
        {
            stewards.Remove(name ?? "");
        }
        else if (name is not null)
        {
            key = stewards.Add(name);
        }

        Facts.Write(parsed, Json, new JsonObject { ["stewards"] = JsonOutput.ArrayOf(stewards.Names), ["key"] = key }, output =>
        {
            output.WriteLine($"Stewards in {state}: {string.Join(", ", stewards.Names.DefaultIfEmpty("none"))}.");
            if (key is not null)
            {
                output.WriteLine($"Give this sign-in key to {name} only. It is not shown again: {key}");
            }
        });
    }
}
