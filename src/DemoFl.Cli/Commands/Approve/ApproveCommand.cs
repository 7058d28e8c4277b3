using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl approve</c>: shows an owner every request of their nodes and datasets, and records a decision.</summary>
internal static class ApproveCommand
{
    private static readonly Argument<string?> Id = new("ID")
    {
        Description = "The request to approve. Without it, or with a table's path instead, the requests are listed.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private static readonly Option<bool> Show = new("--show") { Description = "Only show the request." };
    private static readonly Option<bool> Deny = new("--deny") { Description = "Deny the request." };
    private static readonly Option<bool> Revoke = new("--revoke")
    {
        Description = "Withdraw the decision, so that the request waits again.",
    };
    private static readonly Option<string?> Table = new("--table")
    {
        HelpName = "TABLE",
        Description = "Only the requests of this dataset. Default: all jobs and datasets of the state folder's nodes.",
    };
    private static readonly Option<string?> Name = new("--name") { Description = "Only this node's jobs, and no dataset's requests." };
    private static readonly Option<DirectoryInfo> State = NodeOwner.StateOption();
    private static readonly Option<bool> Json = Facts.JsonOption();

    public static Command Create()
    {
        var command = new Command(
            "approve",
            """
            List, show, approve, deny or revoke what analysts have asked of your data: jobs, study plans, cohorts, single questions,
            filters, and a schema's reading of columns; also a roster's new members.
            The node needs no restart, and its policy still applies.

            Examples:
              demofl approve
              demofl approve patients.csv
              demofl approve 5d41402abc4b2a76b9719d911017c592 --show
              demofl approve 5d41402abc4b2a76b9719d911017c592
              demofl approve 5d41402abc4b2a76b9719d911017c592 --revoke --table patients.csv
            """
        )
        {
            Id,
            Show,
            Deny,
            Revoke,
            Table,
            Name,
            State,
            Json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    /// <summary>Prints requests as JSON, or else in full or by their headings.</summary>
    public static void Write(
        ParseResult parsed,
        Option<bool> json,
        ListedRequest[] requests,
        Func<ListedRequest, bool> inFull,
        string? last
    ) => Facts.Write(parsed, json, new JsonObject { ["requests"] = new JsonArray([.. requests.Select(r => r.ToJson())]) }, output =>
        {
            foreach (var request in requests.Where(request => !inFull(request)))
            {
                output.WriteLine($"{request.Heading} ({request.Id})");
            }

            Array.ForEach([.. requests.Where(inFull)], request => request.Write(output));
            output.Write(last is null ? "" : last + Environment.NewLine);
        });

    private static void Run(ParseResult parsed)
    {
        var (id, table, state) = (parsed.GetValue(Id), parsed.GetValue(Table), parsed.GetValue(State)!.FullName);
        (id, table) = table is null && File.Exists(id) ? (null, id) : (id, table);
        Option<bool>[] actions = Array.FindAll([Show, Deny, Revoke], parsed.GetValue);
        if (actions.Length > (id is null ? 0 : 1))
        {
            throw new CliException(
                "Give the ID of a request, and at most one of --show, --deny and --revoke. Without them, requests are listed."
            );
        }

        var places = Choose(new ApprovalPlaces(state), table, parsed.GetValue(Name));
        ListedRequest[] found = [.. places.SelectMany(ListedRequest.In).Where(request => request.Id == (id ?? request.Id))];
        if (id is null)
        {
            string last = found.Any(request => request.State == RequestState.Pending)
                ? "Add an ID to this command to approve, and --deny to deny."
                : TextTable.Printable($"No request waits for approval in {table ?? state}.");
            Write(parsed, Json, found, request => request.State == RequestState.Pending, last);
            return;
        }

        if (found is [])
        {
            throw new CliException(
                $"There is no request {id} in {table ?? state}. Pass the node's --state or --keys, or name the --table."
            );
        }

        if (!parsed.GetValue(Show))
        {
            // The same terms have the same ID for every dataset, but reveal something else about each.
            if (found.Where(request => !request.IsJob).Select(request => request.Place).Distinct().ToArray() is [var one, var other, ..])
            {
                throw new CliException($"The request {id} is for both {one} and {other}. Choose a dataset with --table.");
            }

            found = Array.ConvertAll(found, request => request.Decide(DecisionOf(parsed)));
        }

        // An owner who pastes the command from an analyst's message sees what they have approved.
        Write(parsed, Json, found, _ => !parsed.GetValue(Deny) && !parsed.GetValue(Revoke), last: null);
    }

    private static RequestState DecisionOf(ParseResult parsed)
    {
        if (parsed.GetValue(Deny))
        {
            return RequestState.Denied;
        }

        return parsed.GetValue(Revoke) ? RequestState.Pending : RequestState.Approved;
    }

    private static IEnumerable<ApprovalPlace> Choose(ApprovalPlaces places, string? table, string? node)
    {
        if (table is null)
        {
            return node is null ? places.All() : places.Nodes(node);
        }

        string path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(table));
        return Path.Exists(path) ? places.Dataset(path) : throw new CliException($"There is no {path}. Give the path of a node's dataset.");
    }
}
