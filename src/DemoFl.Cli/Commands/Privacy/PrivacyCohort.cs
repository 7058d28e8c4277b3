using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Hosting.Nodes;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary><c>demofl privacy cohort</c>: shows an owner the cohorts of a dataset, and records a decision.</summary>
internal static class PrivacyCohort
{
    private static readonly Argument<FileInfo> Table = new("TABLE") { Description = "The file that a node answers from." };
    private static readonly Option<string?> Approve = new("--approve")
    {
        HelpName = "COHORT",
        Description = "Approve the ID of a request, or the analyst's cohort file in advance.",
    };
    private static readonly Option<string?> Revoke = new("--revoke") { HelpName = "ID", Description = "Withdraw an approval." };
    private static readonly Option<DirectoryInfo> State = NodeOwner.StateOption();
    private static readonly Option<bool> Json = Facts.JsonOption();

    public static Command Create()
    {
        var command = new Command(
            "cohort",
            """
            List, approve or revoke the cohorts of a dataset. At level strict, a node uses filters and derived columns only with its
            owner's approval. Do not approve an expression that could single out a person, such as (nodes == 51) * time.
            `demofl approve` handles cohorts together with all other requests.

            Examples:
              demofl privacy cohort patients.csv
              demofl privacy cohort patients.csv --approve cohort.yaml
            """
        )
        {
            Table,
            Approve,
            Revoke,
            State,
            Json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private static void Run(ParseResult parsed)
    {
        string table = Path.TrimEndingDirectorySeparator(parsed.GetValue(Table)!.FullName);
        string book = Path.Exists(table)
            ? OwnerTableSource.BookOf(table, parts: 1, part: 0)
            : throw new CliException($"There is no {table}. Give the path of a node's dataset.");
        var approvals = Approvals.OfDataset(new DisclosureLogPlace(book, parsed.GetValue(State)!.FullName).InUse());
        var place = new ApprovalPlace(table, approvals);
        Decide(parsed, place, parsed.GetValue(Approve), RequestState.Approved);
        Decide(parsed, place, parsed.GetValue(Revoke), RequestState.Pending);

        var cohorts = approvals.OfKind(RequestKind.Cohort).ToList();
        var listed = cohorts.Select(c => new JsonObject
        {
            ["id"] = c.Id,
            ["approved"] = c.State == RequestState.Approved,
            ["terms"] = c.Terms,
        });
        var texts = cohorts.Select(c =>
            $"{c.Id}: {(c.State == RequestState.Approved ? "approved" : "not approved")}\n{c.Terms}".TrimEnd().ReplaceLineEndings("\n  ")
        );
        Facts.Write(parsed, Json, new JsonObject { ["cohorts"] = new JsonArray([.. listed]) }, output =>
            output.WriteLine(string.Join("\n\n", texts.DefaultIfEmpty("No cohort has been requested.")))
        );
    }

    private static void Decide(ParseResult parsed, ApprovalPlace place, string? cohort, RequestState state)
    {
        if (cohort is null)
        {
            return;
        }

        if (File.Exists(cohort))
        {
            string terms = new CohortFile(cohort).Terms()
                ?? throw new CliException($"{cohort} has no filter or derived column. Ask without an approval.");
            var inAdvance = OwnerRequest.OfCohort(terms);
            place.Approvals.Submit(inAdvance);
            cohort = inAdvance.Id;
        }

        var request = place.Approvals.OfKind(RequestKind.Cohort).FirstOrDefault(known => known.Id == cohort)
            ?? throw new CliException($"There is no cohort or file {cohort}. Run the command without options to list the cohorts.");
        new ShownRequest(place, request, Number: null) { StateFolder = parsed.GetValue(State)!.FullName }.Decide(state);
    }
}
