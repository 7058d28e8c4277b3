namespace DemoFl.Consent;

/// <summary>The owner's side of a state folder: her requests and decisions. Her commands and her page share it with the node.</summary>
/// <param name="state">The state folder.</param>
internal sealed class Desk(string state)
{
    private readonly RequestIndex _index = new(state);

    /// <summary>Makes every approval of a dataset pending again.</summary>
    /// <exception cref="InvalidDataException">A decision is damaged. All others are revoked.</exception>
    public static void RevokeAll(string disclosureLog)
    {
        var store = new DecisionStore(ConsentPlace.Beside(disclosureLog));
        InvalidDataException? damage = null;
        foreach (string id in store.Ids.ToList())
        {
            try
            {
                store.Update(id, Revoked);
            }
            catch (InvalidDataException e)
            {
                damage = e;
            }
        }

        if (damage is not null)
        {
            throw damage;
        }

        static Decision? Revoked(Decision? found) =>
            found?.State == RequestState.Approved ? found with { State = RequestState.Pending, PassedAt = null } : null;
    }

    /// <summary>The requests that have a section in one of these places, without numbers. In each place, the oldest comes first.</summary>
    public Request[] RequestsIn(IEnumerable<ConsentPlace> places)
    {
        using var listing = _index.TryLock();
        ListedSection[][] jobs = [.. _index.All.Where(sections => sections.Length > 1)];
        List<Request> requests = [];
        foreach (var place in places)
        {
            foreach (var decision in new DecisionStore(place).Readable.Where(IsOwners))
            {
                var ofJobs = jobs.Where(sections => sections.Any(listed => listed.Is(place.Folder, decision.Ask.Id)));
                requests.AddRange(ofJobs.Select(RequestOf).DefaultIfEmpty(new Request([new FiledSection(place, decision)])));
            }
        }

        return [.. requests.DistinctBy(request => request.Digest)];
    }

    public Request[] Numbered(Request[] requests)
    {
        var numbers = new RequestNumbers(state).Assign(requests);
        return Array.ConvertAll(requests, request => request with { Number = NumberOf(request) });

        int? NumberOf(Request request) => numbers.TryGetValue(request.Digest, out int number) ? number : null;
    }

    /// <summary>Records a decision on the version of a request that the owner has read.</summary>
    /// <param name="request">The request.</param>
    /// <param name="decision">Her decision. <see cref="RequestState.Pending"/> revokes one.</param>
    /// <param name="note">The <see cref="DenialNote"/> of a denial, or empty.</param>
    /// <param name="log">Records the decision on one section in the node log, in one step with the change that it is given.</param>
    /// <returns>The decided request; null, and nothing is decided, if it has since changed or gone, or a denial prevents it.</returns>
    public Request? Decide(Request request, RequestState decision, string note, Func<FiledSection, Func<bool>, bool> log)
    {
        using var listing = _index.TryLock();
        var current = Reread(request);
        if (current?.Digest != request.Digest)
        {
            return null;
        }

        if (decision == RequestState.Approved && current?.DeniedPart is not null)
        {
            return null;
        }

        foreach (var section in request.SectionsFor(decision))
        {
            if (!log(section, () => section.Decide(decision, note)))
            {
                return null;
            }
        }

        // The job no longer waits for the rest. Another job that needs one of them asks for it again.
        foreach (var section in decision == RequestState.Denied ? request.Sections : [])
        {
            section.Withdraw();
        }

        return Reread(request);
    }

    /// <summary>A plan that has passed in a project was never put to the owner.</summary>
    private static bool IsOwners(Decision decision) =>
        decision is not ({ State: RequestState.Lapsed } or { State: RequestState.Approved, PassedAt: not null });

    private static Request RequestOf(ListedSection[] listed)
    {
        var filed = listed.Select(section => section.Find()).OfType<FiledSection>();
        return new Request([.. filed.Where(section => IsOwners(section.Decision))]);
    }

    private static Request? Reread(Request request)
    {
        List<FiledSection> sections = [];
        foreach (var section in request.Sections)
        {
            if (Gate.LastDecision(section.Place, section.Ask.Id) is not { } decision)
            {
                return null;
            }

            sections.Add(section with { Decision = decision });
        }

        return new Request([.. sections]) { Number = request.Number };
    }
}
