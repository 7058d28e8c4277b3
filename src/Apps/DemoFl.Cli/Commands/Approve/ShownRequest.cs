using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.JobCode;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary>One version of a request, as the command line and the owner's page show it. A decision holds only for this version.</summary>
/// <param name="Request">The request.</param>
/// <param name="StateFolder">The state folder whose node logs a decision.</param>
internal sealed record ShownRequest(Request Request, string StateFolder)
{
    /// <summary>The person whom the node log names for a decision.</summary>
    public string Decider { get; init; } = CommandLineUser;

    public static string CommandLineUser => $"{Environment.UserName} (command line)";

    /// <summary>The code to print with the request. Lists leave it out, because it can be long.</summary>
    public RequestSection[] Code { get; init; } = [];

    /// <summary>The node, dataset or roster folder of its lead.</summary>
    public ConsentPlace Place => Request.Lead.Place;

    public Decision Decision => Request.Lead.Decision;

    public Ask Ask => Decision.Ask;

    public int? Number => Request.Number;

    /// <inheritdoc cref="Request.Digest"/>
    public string Digest => Request.Digest;

    public bool IsPending => Decision.State == RequestState.Pending;

    public string StateName => NameOf(Decision.State);

    /// <summary>False for a roster, own figures or a column of persons, because no message goes back to anyone.</summary>
    public bool TakesNote => Ask is { Kind: not AskKind.Roster, IsOptional: false };

    public string Note => Decision.Note ?? "";

    public string Heading =>
        RequestWords.Plain($"{(Number is null ? "" : $"Request {Number} for ")}{Place.Name}: {Ask.Subject} is {StateName}");

    public RequestText Text => FirstScreen.Fit(RequestText.Of(Request), Heading);

    /// <summary>The <see cref="Text"/> without what the owner has approved before; null if the request repeats no other.</summary>
    public RequestText? Difference => LeadsDifference is { } own ? FirstScreen.Fit(WholeRequest.Around(Request, own), Heading) : null;

    /// <summary>The part of that which concerns the lead.</summary>
    public RequestText? LeadsDifference =>
        RepeatedRequest.EarlierOf(this) is { } earlier ? RepeatedRequest.Difference(RequestText.Of(Decision), earlier) : null;

    /// <summary>Sentences on what a decision has covered, to print after it.</summary>
    public string[] Outcomes { get; init; } = [];

    public static string NameOf(RequestState state) => $"{state}".ToLowerInvariant();

    /// <summary>The requests of these places of a state folder, in each the oldest first.</summary>
    public static ShownRequest[] In(string state, IEnumerable<ConsentPlace> places)
    {
        var desk = new Desk(state);
        return Array.ConvertAll(desk.Numbered(desk.RequestsIn(places)), request => new ShownRequest(request, state));
    }

    public static ShownRequest[] Unnumbered(string state, IEnumerable<ConsentPlace> places) =>
        Array.ConvertAll(new Desk(state).RequestsIn(places), request => new ShownRequest(request, state));

    /// <summary>The request if an ID is its own, that section alone if it is a section's, and otherwise null.</summary>
    public ShownRequest? Named(string id)
    {
        // A denied section leads its request, but its ID must not approve the job as well.
        bool namesWhole = id == Ask.Id && Request.DeniedPart?.Ask.Id != id;
        return namesWhole || id == $"{Number}" ? this : Alone(id);
    }

    /// <summary>One section as a request of its own; null if none has this ID.</summary>
    public ShownRequest? Alone(string id)
    {
        var section = Array.Find(Request.Sections, other => other.Ask.Id == id);
        return section is null ? null : this with { Request = new Request([section]) };
    }

    /// <summary>The same request, with the decisions on some of its sections.</summary>
    public ShownRequest After(ShownRequest decided)
    {
        var sections = decided.Request.Sections.UnionBy(Request.Sections, section => section.Digest);
        return this with { Request = new Request([.. sections]) { Number = Number } };
    }

    public ShownRequest? Approve() => Decide(RequestState.Approved);

    public ShownRequest? Deny(string note) => Decide(RequestState.Denied, note);

    public ShownRequest? Revoke() => Decide(RequestState.Pending);

    /// <summary>The request with the decision; null, and nothing is decided, if it has since changed or gone.</summary>
    /// <exception cref="FormatException">The note cannot be sent.</exception>
    public ShownRequest? Decide(RequestState state, string note = "")
    {
        RequireNotClosed();
        if (state == RequestState.Approved)
        {
            RequireApprovable();
        }

        return new Desk(StateFolder).Decide(Request, state, note, Log) is { } decided ? this with { Request = decided } : null;

        bool Log(FiledSection section, Func<bool> apply)
        {
            var ask = section.Ask;
            string subject = ask.Job is { Name: not "" } job ? $"{job.Title}, {job.Name}" : ask.Title;
            string name = Number?.ToString() ?? ask.Id;
            string title = RequestWords.Plain($"Request {name} for {Path.GetFileName(section.Place.Name)}: {subject}");
            string outcome = state == RequestState.Pending ? "revoked" : NameOf(state);
            var decision = new OwnerDecision(section.Place.Name, ask.Id, title, outcome, Decider, note, TimeProvider.System.GetUtcNow());
            return DecisionLog.Make(StateFolder, decision, apply);
        }
    }

    private void RequireNotClosed()
    {
        if (Decision.State == RequestState.Ended)
        {
            throw new CliException("You have ended this project, so nothing was decided. To open it again, ask for a new proposal.");
        }

        if (Decision.State == RequestState.Replaced)
        {
            throw new CliException(
                "You have since approved another version of this project, so nothing was decided. "
                    + "Decide on that version, which `demofl node project` lists, or ask the analyst to propose this one again."
            );
        }
    }

    private void RequireApprovable()
    {
        if (Gate.LastDecision(Place, Ask.Id)?.State == RequestState.Withdrawn)
        {
            throw new CliException(
                "The request is withdrawn, because its job has ended. It returns if the analyst submits or resumes the job. "
                    + "To approve it in advance, first make it wait again with --revoke."
            );
        }

        if (Request.DeniedPart is { Ask: var denied })
        {
            throw new CliException(
                $"{WholeRequest.NameOf(denied)} of this request is denied, so nothing was approved. "
                    + $"To lift that denial, revoke it first. Its ID is {denied.Id}."
            );
        }

        if (CodeReview.SectionsIn(Request).Any(code => !new CodeStore(StateFolder, code.Place.Name).WasShown(code.Ask)))
        {
            throw new CliException("Nobody has been shown this code yet. Read it first, with --show or on the owner's page.");
        }
    }
}
