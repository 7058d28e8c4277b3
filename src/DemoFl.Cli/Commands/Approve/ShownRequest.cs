using DemoFl.Analytics.Disclosure;
using DemoFl.Hosting.Nodes;
using DemoFl.Privacy;

namespace DemoFl.Cli.Commands;

/// <summary>One version of a request, as the command line and the owner's page show it. A decision holds only for this version.</summary>
/// <param name="Place">The node, dataset or roster folder.</param>
/// <param name="Request">The stored request.</param>
/// <param name="Number">See <see cref="RequestNumbers"/>; null if the state folder cannot store one.</param>
internal sealed record ShownRequest(ApprovalPlace Place, OwnerRequest Request, int? Number)
{
    /// <summary>Identifies the place and the content, whatever the decision.</summary>
    public string Digest => RequestNumbers.KeyOf(Place.Name, Request);

    public bool IsPending => Request.State == RequestState.Pending;

    public string StateName => $"{Request.State}".ToLowerInvariant();

    /// <summary>False for a roster, because no message goes back to the organiser.</summary>
    public bool TakesNote => Request.Kind != RequestKind.Roster;

    public string Note => Request.State == RequestState.Denied ? Place.Approvals.NoteOf(Request) : "";

    public string Heading =>
        RequestWords.Plain($"{(Number is null ? "" : $"Request {Number} for ")}{Place.Name}: {Request.Subject} is {StateName}");

    public RequestText Text => RequestText.Of(Request);

    /// <summary>The requests of these places of a state folder, in each the oldest first.</summary>
    public static ShownRequest[] In(string state, IEnumerable<ApprovalPlace> places)
    {
        ShownRequest[] all =
        [
            .. places.SelectMany(place => place.Approvals.All, (place, request) => new ShownRequest(place, request, null)),
        ];
        string[] keys = Array.ConvertAll(all, shown => shown.Digest);
        var numbers = new RequestNumbers(state).Assign(keys);
        return [.. all.Zip(keys, (shown, key) => shown with { Number = numbers.TryGetValue(key, out int number) ? number : null })];
    }

    public ShownRequest? Approve() => Decide(RequestState.Approved);

    public ShownRequest? Deny(string note) => Decide(RequestState.Denied, note);

    public ShownRequest? Revoke() => Decide(RequestState.Pending);

    /// <summary>The request with the decision; null, and nothing is decided, if it has since changed or gone.</summary>
    /// <exception cref="FormatException">The note cannot be sent.</exception>
    public ShownRequest? Decide(RequestState state, string note = "") =>
        Place.Approvals.Decide(Request, state, note) ? this with { Request = Request with { State = state } } : null;
}
