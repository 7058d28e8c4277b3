using System.CommandLine;
using DemoFl.Consent;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node approve</c>: the part of <see cref="ApproveCommand"/> for jobs.</summary>
internal sealed class NodeApproveCommand
{
    private readonly Argument<string?> _id = new("ID")
    {
        Description = "The request to approve. Without it, all requests are shown.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _deny = new("--deny") { Description = "Deny the job instead." };
    private readonly Option<string?> _name = new("--name") { Description = "The node's name. Default: every node of the folder." };
    private readonly Option<DirectoryInfo> _state = NodeOwner.StateOption();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new NodeApproveCommand().Build();

    private Command Build()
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
            _id,
            _deny,
            _name,
            _state,
            _json,
        };
        command.SetAction((parsed, _) => Task.FromResult(Run(parsed)));
        return command;
    }

    private int Run(ParseResult parsed)
    {
        string? id = parsed.GetValue(_id);
        bool denies = parsed.GetValue(_deny);
        if (denies && id is null)
        {
            throw new CliException("--deny needs the ID of a request. Run the command without --deny to list them.");
        }

        var places = new ApprovalPlaces(parsed.GetValue(_state)!.FullName);
        string? node = parsed.GetValue(_name);
        var nodes = places.Nodes(node);
        if (nodes is [])
        {
            throw new CliException(
                $"There are no approvals in {places.JobsFolder(node)}. "
                    + "Start the node with --require-approval, and pass its --state or --keys here."
            );
        }

        var found = ApproveCommand.Named(ShownRequest.In(parsed.GetValue(_state)!.FullName, nodes), id);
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
        RequestOutput.Write(parsed, _json, found, _ => id is null, id is null ? hint : null);
        return ExitCode.Success;
    }
}
