using System.CommandLine;
using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node approve</c>: the part of <see cref="ApproveCommand"/> for jobs, under its released name.</summary>
internal static class NodeApproveCommand
{
    private static readonly Argument<string?> Id = new("ID")
    {
        Description = "The request to approve. Without it, all requests are shown.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<bool> Deny = new("--deny") { Description = "Deny the job instead." };
    private static readonly Option<string?> Name = new("--name") { Description = "The node's name. Default: every node of the folder." };
    private static readonly Option<DirectoryInfo> State = NodeOwner.StateOption();
    private static readonly Option<bool> Json = Facts.JsonOption();

    public static Command Create()
    {
        var command = new Command(
            "approve",
            """
            Review, approve or deny jobs for a node that runs with --require-approval. An approval holds for that one job, with
            exactly the settings shown. The node's policy still applies. `demofl approve` does the same for all kinds of request.

            Examples:
              demofl node approve
              demofl node approve 5d41402abc4b2a76b9719d911017c592
              demofl node approve 5d41402abc4b2a76b9719d911017c592 --deny
            """
        )
        {
            Id,
            Deny,
            Name,
            State,
            Json,
        };
        command.SetAction((parsed, _) => Task.FromResult(Run(parsed)));
        return command;
    }

    private static int Run(ParseResult parsed)
    {
        var (id, denies) = (parsed.GetValue(Id), parsed.GetValue(Deny));
        if (denies && id is null)
        {
            throw new CliException("--deny needs the ID of a request. Run the command without --deny to list them.");
        }

        var (places, node) = (new ApprovalPlaces(parsed.GetValue(State)!.FullName), parsed.GetValue(Name));
        var nodes = places.Nodes(node);
        if (nodes is [])
        {
            throw new CliException(
                $"There are no approvals in {places.JobsFolder(node)}. "
                    + "Start the node with --require-approval, and pass its --state or --keys here."
            );
        }

        var found = Array.FindAll(ShownRequest.In(parsed.GetValue(State)!.FullName, nodes), shown => ApproveCommand.IsNamed(shown, id));
        if (id is not null && found is [])
        {
            throw new CliException(
                $"There is no request {id}; its job may have ended or changed. Run the command without an ID to list them."
            );
        }

        found = id is null
            ? found
            : Array.ConvertAll(found, shown => ApproveCommand.Decide(shown, id, denies ? RequestState.Denied : RequestState.Approved));
        string hint = found is [] ? "No job waits for approval." : "Add an ID to this command to approve, and --deny to deny.";
        RequestOutput.Write(parsed, Json, found, _ => id is null, id is null ? hint : null);
        return ExitCode.Success;
    }
}
