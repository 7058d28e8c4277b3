using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Hosting.Nodes;
using DemoFl.JobCode;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>One version of a request, as the command line and the owner's page show it. A decision holds only for this version.</summary>
/// <param name="Place">The node, dataset or roster folder.</param>
/// <param name="Request">The stored request.</param>
/// <param name="Number">See <see cref="RequestNumbers"/>; null if the state folder cannot store one.</param>
internal sealed record ShownRequest(ApprovalPlace Place, OwnerRequest Request, int? Number)
{
    /// <summary>The state folder whose node logs a decision.</summary>
    public required string StateFolder { get; init; }

    /// <summary>The person whom the node log names for a decision.</summary>
    public string Decider { get; init; } = CommandLineUser;

    public static string CommandLineUser => $"{Environment.UserName} (command line)";

    /// <summary>The code to print with the request. Lists leave it out, because it can be long.</summary>
    public RequestSection[] Code { get; init; } = [];

    /// <summary>Identifies the place and the content, whatever the decision.</summary>
    public string Digest => RequestNumbers.KeyOf(Place.Name, Request);

    /// <summary>Whether it is undecided, and every job that waited for it has ended.</summary>
    public bool IsWithdrawn { get; init; }

    public bool IsPending => Request.State == RequestState.Pending && !IsWithdrawn;

    public string StateName => IsWithdrawn ? "withdrawn" : $"{Request.State}".ToLowerInvariant();

    /// <summary>False for a roster, own figures or a column of persons, because no message goes back to anyone.</summary>
    public bool TakesNote => Request.Kind is not (RequestKind.Roster or RequestKind.Figures or RequestKind.Person);

    public string Note => Request.State == RequestState.Denied ? Place.Approvals.NoteOf(Request) : "";

    public string Heading =>
        RequestWords.Plain($"{(Number is null ? "" : $"Request {Number} for ")}{Place.Name}: {Request.Subject} is {StateName}");

    public RequestText Text => RequestText.Of(Request);

    /// <summary>The <see cref="Text"/> without what the owner has approved before; null if the request repeats no other.</summary>
    public RequestText? Difference => RepeatedRequest.EarlierOf(this) is { } earlier ? RepeatedRequest.Difference(Text, earlier) : null;

    /// <summary>The requests of these places of a state folder, in each the oldest first.</summary>
    public static ShownRequest[] In(string state, IEnumerable<ApprovalPlace> places)
    {
        var all = Unnumbered(state, places);
        string[] keys = Array.ConvertAll(all, shown => shown.Digest);
        var numbers = new RequestNumbers(state).Assign(keys);
        return [.. all.Zip(keys, Numbered)];

        ShownRequest Numbered(ShownRequest shown, string key) => shown with { Number = NumberOf(key) };
        int? NumberOf(string key) => numbers.TryGetValue(key, out int number) ? number : null;
    }

    public static ShownRequest[] Unnumbered(string state, IEnumerable<ApprovalPlace> places)
    {
        var all =
            from place in places
            from request in place.Approvals.All
            select new ShownRequest(place, request, null) { StateFolder = state, IsWithdrawn = place.Approvals.IsWithdrawn(request) };

        // A question that has passed in a project was never put to the owner.
        return [.. all.Where(shown => shown.Request is not { State: RequestState.Approved, PassedAt: not null })];
    }

    public ShownRequest? Approve() => Decide(RequestState.Approved);

    public ShownRequest? Deny(string note) => Decide(RequestState.Denied, note);

    public ShownRequest? Revoke() => Decide(RequestState.Pending);

    /// <summary>The request with the decision; null, and nothing is decided, if it has since changed or gone.</summary>
    /// <exception cref="FormatException">The note cannot be sent.</exception>
    public ShownRequest? Decide(RequestState state, string note = "")
    {
        if (state == RequestState.Approved && Place.Approvals.IsWithdrawn(Request))
        {
            throw new CliException(
                "The request is withdrawn, because its job has ended. It returns if the analyst submits or resumes the job. "
                    + "To approve it in advance, first make it wait again with --revoke."
            );
        }

        if (state == RequestState.Approved && Request.Kind == RequestKind.Code)
        {
            var store = new CodeStore(StateFolder, Place.Name);
            if (!store.WasShown(Request))
            {
                throw new CliException("Nobody has been shown this code yet. Read it first, with --show or on the owner's page.");
            }
        }

        var decided = this with { Request = Request with { State = state }, IsWithdrawn = false };
        string subject = Request.Job is { Name: not "" } job ? $"{job.Title}, {job.Name}" : Request.Title;
        string title = RequestWords.Plain(
            $"Request {(Number is null ? Request.Id : Number)} for {Path.GetFileName(Place.Name)}: {subject}"
        );
        string outcome = decided.IsPending ? "revoked" : decided.StateName;
        var decision = new OwnerDecision(Place.Name, Request.Id, title, outcome, Decider, note, TimeProvider.System.GetUtcNow());
        return DecisionLog.Make(StateFolder, decision, () => Place.Approvals.Decide(Request, state, note)) ? decided : null;
    }
}
