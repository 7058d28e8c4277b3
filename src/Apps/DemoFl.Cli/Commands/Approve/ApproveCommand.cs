using System.CommandLine;
using System.Diagnostics;
using DemoFl.Analytics.Disclosure;
using DemoFl.Cli.Configuration;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl approve</c>: shows an owner every request of their nodes and datasets, and records a decision.</summary>
/// <param name="isForJobs">Whether it is <c>demofl node approve</c>, whose list has only the requests for jobs.</param>
internal sealed class ApproveCommand(bool isForJobs)
{
    private const string Description = """
        List, show, approve, deny or revoke what analysts have asked of your data, and a roster's new members.
        A job has one request. Its sections are the job, plan or project, new code, and options such as your site's own figures.
        Approving the request approves all sections that you have not denied. To decide on one alone, give its ID from the details.
        A number stands for exactly the text that you were shown. The node needs no restart, and its policy still applies.

        Examples:
          demofl approve --config node.yaml
          demofl approve patients.csv
          demofl approve 7 --show
          demofl approve 7
          demofl approve 7 --deny --note "Please use the same patients in every question."
          demofl approve 5d41402abc4b2a76b9719d911017c592 --revoke --table patients.csv
        """;

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(250);

    private readonly Argument<string?> _id = new("ID")
    {
        Description = "The number or ID of a request, or a section's ID. Without it, or with a table's path, the requests are listed.",
        Arity = ArgumentArity.ZeroOrOne,
    };
    private readonly Option<bool> _show = new("--show") { Description = "Only show the request." };
    private readonly Option<TimeSpan> _wait = SharedOptions.Patience(
        "--wait",
        "Wait up to this long, such as 5m, for the request to --show, or without an ID for any pending request."
    );
    private readonly Option<bool> _deny = new("--deny") { Description = "Deny the request. Its other sections are not denied." };
    private readonly Option<string?> _note = new("--note")
    {
        HelpName = "TEXT",
        Description = $"With --deny, a short reason for the analyst. {DenialNote.Readers}",
    };
    private readonly Option<bool> _revoke = new("--revoke") { Description = "Withdraw the decision, so that the request waits again." };
    private readonly Option<string?> _table = new PathOption<string?>("--table")
    {
        HelpName = "TABLE",
        Description = "Only the requests of this dataset. Default: all jobs and datasets of the state folder's nodes.",
    };
    private readonly Option<string?> _name = new("--name") { Description = "Only this node's jobs, and no dataset's requests." };
    private readonly StateFolderOptions _state = new();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new ApproveCommand(isForJobs: false).Build(Description);

    public static Command ForJobs() =>
        new ApproveCommand(isForJobs: true).Build("The same as `demofl approve`, but it lists only the requests of single jobs.");

    private Command Build(string description)
    {
        var command = new Command("approve", description) { _id, _show, _wait, _deny, _note, _revoke };
        Array.ForEach<Option>([_table, _name, _state.Folder, _state.Config, _json], command.Add);
        command.SetRefusingAction(RunAsync);
        return command;
    }

    /// <summary>The requests or sections that the owner's argument names. Without one, every request is meant.</summary>
    public static ShownRequest[] Named(ShownRequest[] all, string? id)
    {
        var named = id is null ? all : all.Select(shown => shown.Named(id)).OfType<ShownRequest>();
        return [.. named.DistinctBy(shown => shown.Digest)];
    }

    /// <summary>Records a decision on the version that the owner has read.</summary>
    private static ShownRequest Decide(ShownRequest shown, string id, RequestState state, string note = "")
    {
        var chosen = shown;
        if (state == RequestState.Approved && !IsNumberOf(shown, id) && !shown.Request.WasShown)
        {
            if (shown.Request.HasChangedSinceShown)
            {
                throw Changed(id);
            }

            // An ID may come from an analyst's message, which says nothing of the options.
            var unread = shown.Request.Sections.Where(section => section.Ask.IsOptional && section.Ask.Id != id);
            chosen = shown with { Request = new Request([.. shown.Request.Sections.Except(unread)]) { Number = shown.Number } };
        }

        var decided = chosen.Decide(state, note) ?? throw Changed(id);
        var outcomes = WholeRequest.Outcomes(shown.After(decided).Request, shown.StateFolder);
        return decided with { Outcomes = [.. outcomes] };
    }

    /// <summary>The sections of an ended job keep its number. Only a revocation concerns them all.</summary>
    private static ShownRequest[] Meant(ShownRequest[] found, string id, RequestState decision)
    {
        // A denial that was meant for the job must not fall on its withdrawn code, or on an accepted column of persons.
        var first = found[0];
        bool isRemnant = first.Decision is { State: RequestState.Withdrawn } or { State: RequestState.Approved, Ask.Kind: AskKind.Person };
        bool isAmbiguous = found.Length > 1 || (isRemnant && decision == RequestState.Denied);
        if (!isAmbiguous || !IsNumberOf(first, id))
        {
            return found;
        }

        var state = decision == RequestState.Pending ? RequestState.Approved : RequestState.Pending;
        var meant = Array.FindAll(found, shown => shown.Decision.State == state);
        return meant is [_] || (meant is not [] && decision == RequestState.Pending)
            ? meant
            : throw new CliException($"No job waits for request {id} any longer, so list its sections, and give one's ID.");
    }

    private static bool IsNumberOf(ShownRequest shown, string id) => shown.Number is { } number && id == $"{number}";

    private static CliException Changed(string id) =>
        new($"The request {id} has changed or ended since it was shown, so nothing was decided. List the requests, and read it again.");

    private async Task RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string? id = parsed.GetValue(_id);
        string? table = parsed.GetValue(_table);
        string state = _state.Read(parsed);
        string? file = id is null ? null : CommandContext.Current.PathOf(id);
        if (table is null && File.Exists(file))
        {
            id = null;
            table = file;
        }

        Option<bool>[] actions = Array.FindAll([_show, _deny, _revoke], parsed.GetValue);
        if (actions.Length > (id is null ? 0 : 1))
        {
            throw new CliException(
                "Give the ID of a request, and at most one of --show, --deny and --revoke. Without them, requests are listed."
            );
        }

        var patience = parsed.GetValue(_wait);
        if (patience > TimeSpan.Zero && id is not null && !parsed.GetValue(_show))
        {
            throw new CliException("--wait would decide on a request that you have not read. Add --show, and decide afterwards.");
        }

        ShownRequest[] Find()
        {
            var places = Choose(new ApprovalPlaces(state), table, parsed.GetValue(_name), onlyJobs: isForJobs && id is null);
            return Named(RequestsIn(state, [.. places], isOneTable: table is not null), id);
        }

        bool HasArrived() => Array.Exists(Find(), shown => id is not null || shown.IsPending);

        var waited = Stopwatch.StartNew();
        while (waited.Elapsed < patience && !HasArrived())
        {
            await Task.Delay(PollInterval, cancellation);
        }

        var found = Find();
        string note = NoteOf(parsed, found);
        if (id is not null && found is [])
        {
            bool isFiltered = table is not null || parsed.GetValue(_name) is not null;
            throw !isFiltered && new RequestNumbers(state).Assign([]).Values.Any(number => id == $"{number}")
                ? Changed(id)
                : new CliException(
                    $"There is no request {id} in {table ?? state}. Pass the node's --state or --keys without --name, or name the --table."
                );
        }

        if (id is null || parsed.GetValue(_show))
        {
            List(parsed, found, isChosen: id is not null, table ?? state);
            return;
        }

        found = Meant(found, id, DecisionOf(parsed));

        // The same terms have the same ID for every dataset, but reveal something else about each.
        var datasets = found.Where(shown => shown.Ask.Job is null).Select(shown => shown.Place.Name);
        if (datasets.Distinct().ToArray() is [var one, var other, ..])
        {
            throw new CliException($"The request {id} is for both {one} and {other}. Choose a dataset with --table.");
        }

        found = Array.ConvertAll(found, shown => Decide(shown, id, DecisionOf(parsed), note));

        // An owner who pastes the command from an analyst's message sees what they have approved.
        RequestOutput.Write(parsed, _json, found, shown => actions is [] && !IsNumberOf(shown, id), last: null);
    }

    /// <summary>A table of another state folder gets no numbers, because the same ones name other requests there.</summary>
    private static ShownRequest[] RequestsIn(string state, ConsentPlace[] places, bool isOneTable)
    {
        bool isOfOtherFolder = isOneTable && !HasLog() && !HasCode();
        return isOfOtherFolder ? ShownRequest.Unnumbered(state, places) : ShownRequest.In(state, places);

        bool HasLog() => new DatasetIndex(state).All.Any(log => IsTheTable(log.Table));
        bool HasCode() => CodeStore.AllIn(state).Any(store => IsTheTable(store.Data));
        bool IsTheTable(string? table) => table == places[0].Name;
    }

    private void List(ParseResult parsed, ShownRequest[] found, bool isChosen, string place)
    {
        found = isChosen ? Array.ConvertAll(found, shown => shown with { Code = CodeReview.Of(shown) }) : found;
        var pending = Array.FindAll(found, shown => shown.IsPending);
        Array.ForEach(pending, shown => shown.Request.MarkShown());
        string none = isForJobs
            ? $"No single job waits for approval in {place}. `demofl approve` also lists projects, plans and other requests."
            : $"No request waits for approval in {place}.";
        string last = pending is []
            ? TextTable.Printable(none)
            : "Approve a request by its number or ID. To deny it, add --deny, and --note with a reason.";
        RequestOutput.Write(parsed, _json, found, shown => isChosen || shown.IsPending, isChosen ? null : last);
    }

    private string NoteOf(ParseResult parsed, ShownRequest[] found)
    {
        if (parsed.GetValue(_note) is not { } note)
        {
            return "";
        }

        if (!parsed.GetValue(_deny) || !Array.TrueForAll(found, shown => shown.TakesNote))
        {
            throw new CliException("A note is sent only with the denial of an analyst's request. Add --deny, or leave --note out.");
        }

        return DenialNote.ObjectionTo(note) is { } objection ? throw new CliException(objection) : note;
    }

    private RequestState DecisionOf(ParseResult parsed)
    {
        if (parsed.GetValue(_deny))
        {
            return RequestState.Denied;
        }

        return parsed.GetValue(_revoke) ? RequestState.Pending : RequestState.Approved;
    }

    private static IEnumerable<ConsentPlace> Choose(ApprovalPlaces places, string? table, string? node, bool onlyJobs)
    {
        if (table is null)
        {
            return node is null && !onlyJobs ? places.All() : places.Nodes(node);
        }

        string path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(table));
        return Path.Exists(path) ? places.Dataset(path) : throw new CliException($"There is no {path}. Give the path of a node's dataset.");
    }
}
