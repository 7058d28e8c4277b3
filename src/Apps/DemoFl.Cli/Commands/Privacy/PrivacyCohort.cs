using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Analytics;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Learning;

namespace DemoFl.Cli.Commands.Privacy;

/// <summary><c>demofl privacy cohort</c>: shows an owner the cohorts of a dataset, and records a decision.</summary>
internal sealed class PrivacyCohort
{
    private readonly Argument<FileInfo> _table = new("TABLE") { Description = "The file that a node answers from." };
    private readonly Option<string?> _approve = new("--approve")
    {
        HelpName = "COHORT",
        Description = "Approve the ID of a request, or the analyst's cohort file in advance.",
    };
    private readonly Option<string?> _revoke = new("--revoke") { HelpName = "ID", Description = "Withdraw an approval." };
    private readonly Option<DirectoryInfo> _state = NodeOwner.StateOption();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new PrivacyCohort().Build();

    private Command Build()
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
            _table,
            _approve,
            _revoke,
            _state,
            _json,
        };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private void Run(ParseResult parsed)
    {
        string table = Path.TrimEndingDirectorySeparator(parsed.GetValue(_table)!.FullName);
        string book = Path.Exists(table)
            ? OwnerTableSource.BookOf(table, parts: 1, part: 0)
            : throw new CliException($"There is no {table}. Give the path of a node's dataset.");
        var place = ConsentPlace.OfDataset(table, new DisclosureLogPlace(book, parsed.GetValue(_state)!.FullName).InUse());
        Decide(parsed, place, parsed.GetValue(_approve), RequestState.Approved);
        Decide(parsed, place, parsed.GetValue(_revoke), RequestState.Pending);

        var cohorts = Gate.Decisions(place, AskKind.Cohort).ToList();
        var listed = cohorts.Select(c => new JsonObject
        {
            ["id"] = c.Ask.Id,
            ["approved"] = c.State == RequestState.Approved,
            ["terms"] = c.Ask.Terms,
        });
        var texts = cohorts.Select(c =>
        {
            string state = c.State == RequestState.Approved ? "approved" : "not approved";
            return $"{c.Ask.Id}: {state}\n{c.Ask.Terms}".TrimEnd().ReplaceLineEndings("\n  ");
        });
        Facts.Write(parsed, _json, new JsonObject { ["cohorts"] = new JsonArray([.. listed]) }, output =>
            output.WriteLine(string.Join("\n\n", texts.DefaultIfEmpty("No cohort has been requested.")))
        );
    }

    private void Decide(ParseResult parsed, ConsentPlace place, string? cohort, RequestState state)
    {
        if (cohort is null)
        {
            return;
        }

        string file = CommandContext.Current.PathOf(cohort);
        if (File.Exists(file))
        {
            string terms = new CohortFile(file).Terms()
                ?? throw new CliException($"{cohort} has no filter or derived column. Ask without an approval.");
            var inAdvance = Ask.OfCohort(terms);
            Gate.Silent.Decide(new Section(place, inAdvance));
            cohort = inAdvance.Id;
        }

        var request = Gate.Decisions(place, AskKind.Cohort).FirstOrDefault(known => known.Ask.Id == cohort)
            ?? throw new CliException($"There is no cohort or file {cohort}. Run the command without options to list the cohorts.");
        new ShownRequest(new Request([new FiledSection(place, request)]), parsed.GetValue(_state)!.FullName).Decide(state);
    }
}
