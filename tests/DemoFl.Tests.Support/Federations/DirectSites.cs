using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Tests;

/// <summary>The sites of a <see cref="DirectFederation"/>. A site's number determines its id. Each answer gets a node's checks.</summary>
internal sealed class DirectSites : DirectParties
{
    private readonly SortedList<int, Func<RoundOrder, IPartySubject>> _sites = [];
    private readonly Dictionary<int, CheckedParty> _asked = [];
    private CancellationToken _roundEnd;

    public DirectSites() { }

    /// <summary>Sites with the numbers 0, 1 and so on.</summary>
    public DirectSites(IEnumerable<IPartySubject> parties)
    {
        foreach (var (site, party) in parties.Index())
        {
            Join(site, party);
        }
    }

    public override int Count => _sites.Count;

    public IEnumerable<NodeId> Ids => _sites.Keys.Select(IdOf);

    /// <summary>Gives the ids that a stored state names. They replace the driver's in a query's round requests.</summary>
    public Func<int, NodeId>? StoredIdOf { get; set; }

    /// <summary>Whether a round request lists the stored ids by site. Otherwise it sorts them, as a server does.</summary>
    public bool KeepsSiteOrder { get; init; }

    /// <summary>Makes a site's view of the broadcast, for tasks that need a node's id or keys; null for the plain broadcast.</summary>
    public Func<int, SubjectState, IRoundContent>? ContentAt { get; set; }

    /// <summary>Sees each answer before it is summed, and may replace it.</summary>
    public Func<int, RoundOrder, PartyAnswer, PartyAnswer> Intercept { get; set; } = (_, _, answer) => answer;

    /// <summary>If set, a refusal does not throw: all sites are asked, and those that refuse are added here.</summary>
    public List<int>? Refusing { get; init; }

    /// <summary>The state of the open round.</summary>
    public SubjectState State { get; set; } = new(ReadOnlyMemory<byte>.Empty);

    /// <summary>Adds a site, or replaces it as a restart does.</summary>
    public void Join(int site, IPartySubject party) => Join(site, _ => party);

    /// <summary>Adds a site with a handler for each task.</summary>
    public void Join(int site, Dictionary<string, IPartySubject> handlers) =>
        Join(site, order => handlers[((SubjectOrder)order).Terms.Subject]);

    /// <summary>Adds a site whose handler is chosen once in each round.</summary>
    public void Join(int site, Func<RoundOrder, IPartySubject> handlerOf) => _sites[site] = handlerOf;

    public void Leave(int site) => Assert.True(_sites.Remove(site));

    /// <summary>A first round's request to all sites, of which so many may drop out.</summary>
    public SubjectOrder OrderOf(SubjectTerms terms, int dropouts = 0) =>
        new(default, new Round(1), terms, Layout.Masked, [.. Ids], Count - dropouts, default, default);

    /// <summary>Carries one round whose request the test has made itself.</summary>
    public async Task<RoundSum> SumAsync(RoundOrder order, SubjectState state)
    {
        State = state;
        var carrier = new DirectCarrier(this, leaders: 0, new SpareVectors());
        var round = await carrier.CarryAsync(order, [.. _sites.Keys], state.Blob, CancellationToken.None);
        return round.Sum;
    }

    /// <summary>Replaces the driver's ids in a query's round request. One that the test has made with other ids stays as it is.</summary>
    public RoundOrder WithStoredIds(RoundOrder order)
    {
        if (StoredIdOf is null || order is not SubjectOrder query || !query.Participants.SequenceEqual(Ids))
        {
            return order;
        }

        var ids = query.Participants.Select(IndexOf).Select(StoredIdOf);
        return query with { Participants = KeepsSiteOrder ? [.. ids] : [.. ids.OrderBy(id => id.Value)] };
    }

    public override string NameOf(int party) => $"site-{party}";

    public override int InDrawOrder(int position) => _sites.GetKeyAtIndex(position);

    public override Task AdmitAsync(IReadOnlyList<int> parties, CancellationToken cancellation)
    {
        _asked.Clear();
        return Task.CompletedTask;
    }

    public override IPartySubject SubjectOf(int party, RoundOrder order)
    {
        if (!_asked.TryGetValue(party, out var handler))
        {
            handler = new CheckedParty(this, party, _sites[party](order));
            _asked[party] = handler;
        }

        return handler;
    }

    public override async Task ForEachAsync(IReadOnlyList<int> parties, Func<int, Task> work, CancellationToken cancellation)
    {
        using var round = new CancellationTokenSource();
        _roundEnd = round.Token;
        foreach (int party in parties)
        {
            await work(party);
        }

        // A node cancels each round when it ends, so a party must not keep the token.
        await round.CancelAsync();
    }

    public override Decline? DeclineOf(int party, RoundOrder order, Exception failure)
    {
        if (Refusing is null || failure is not NoAnswerException)
        {
            return null;
        }

        Refusing.Add(party);
        return base.DeclineOf(party, order, failure);
    }

    private sealed class CheckedParty(DirectSites sites, int site, IPartySubject party) : IPartySubject
    {
        /// <summary>An objection fails the test, so that it cannot pass for the refusal of an answer.</summary>
        public string? Objection(RoundOrder order)
        {
            Assert.Null(party.Objection(sites.WithStoredIds(order)));
            return null;
        }

        public async Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation)
        {
            var seen = sites.ContentAt?.Invoke(site, sites.State) ?? content;
            var answer = await party.AnswerAsync(sites.WithStoredIds(order), seen, sites._roundEnd);
            Assert.False(order is SubjectOrder query && Declarations.Of(query).LacksEntry(answer));
            return sites.Intercept(site, order, answer);
        }

        public void Committed(RoundOrder order, int parties, RoundTotals totals) =>
            party.Committed(sites.WithStoredIds(order), parties, totals);
    }
}
