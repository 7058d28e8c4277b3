using System.CommandLine;
using System.Text.Json;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Nodes;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl node approve</c>: shows the jobs that wait for an owner, and records a decision.</summary>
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
            exactly the settings shown. The node's policy still applies.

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

        var stores = ApprovalStore.In(parsed.GetValue(State)!.FullName, parsed.GetValue(Name));
        var found = stores
            .SelectMany(store => store.Requests().Where(r => r.Id == (id ?? r.Id)).Select(request => (store, request)))
            .ToList();
        if (id is not null && found.Count == 0)
        {
            throw new CliException(
                $"There is no request {id}; its job may have ended or changed. Run the command without an ID to list them."
            );
        }

        if (id is not null)
        {
            found.ForEach(f => f.store.Decide(f.request, approves: !denies));
        }

        var facts = new JsonObject { ["requests"] = new JsonArray([.. found.Select(f => JsonOf(f.store, f.request))]) };
        Facts.Write(parsed, Json, facts, output =>
        {
            foreach (string line in found.SelectMany(f => LinesOf(f.store, f.request).Take(id is null ? int.MaxValue : 1)))
            {
                output.WriteLine(TextTable.Printable(line));
            }

            if (id is null)
            {
                output.WriteLine(
                    found.Count == 0 ? "No job waits for approval." : "Add an ID to this command to approve, and --deny to deny."
                );
            }
        });
        return ExitCode.Success;
    }

    private static string StateOf(ApprovalStore store, ApprovalRequest request) => store.StateOf(request).ToString().ToLowerInvariant();

    private static JsonNode JsonOf(ApprovalStore store, ApprovalRequest request)
    {
        var json = JsonSerializer.SerializeToNode(request, ApprovalJson.Default.ApprovalRequest)!;
        (json["node"], json["state"]) = (store.Node, StateOf(store, request));
        return json;
    }

    private static IEnumerable<string> LinesOf(ApprovalStore store, ApprovalRequest request)
    {
        (string Label, string Text)[] rows =
        [
            ("ID", request.Id),
            ("name", request.Name),
            ("task", request.Task),
            ("author", request.Author is "" ? "not stated" : request.Author),
            ("purpose", request.Purpose is "" ? "not stated" : request.Purpose),
            ("dataset", request.Dataset is "" ? "that of --data or --trainer" : request.Dataset),
            ("columns", string.Join(", ", request.Columns)),
            ("settings", string.Join(", ", request.Settings)),
            .. request.Reveals.Select((text, i) => (i == 0 ? "reveals" : "", text)),
        ];
        var lines = rows.Where(row => row.Text.Length > 0).Select(row => $"  {row.Label, -10}{row.Text}");
        return [$"{store.Node}: {request.Title} is {StateOf(store, request)}", .. lines, ""];
    }
}
