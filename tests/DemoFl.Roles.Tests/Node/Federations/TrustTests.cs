using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Consent;

namespace DemoFl.Node.Tests.Federations;

/// <summary>Who belongs (DESIGN section 5): the server decides who is let in, each node for itself with whom it makes keys.</summary>
[Slow]
public sealed class TrustTests : IDisposable
{
    private const int OfferRefused = 106;
    private const int Dropped = 104;
    private const int Renewed = 122;

    private readonly IdentityKey[] _keys = [.. Enumerable.Range(0, 4).Select(_ => IdentityKey.Create())];

    [Fact]
    public async Task RunAsync_NotOnTheServersRoster_IsRefusedWithWhatToDo()
    {
        var roster = RosterOf(3);
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s => s with { Trust = new RosterTrust(roster) });
        var stranger = federation.Join("n-3", StubTrainer.Steady(), o => o with { Key = _keys[3] });

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => stranger.Completion.WaitAsync(Timeouts.Hang));

        Assert.Contains("is not in the roster. Add its line to the roster if it belongs", refusal.Message, StringComparison.Ordinal);
        for (int i = 0; i < 3; i++)
        {
            Join(federation, i, roster);
        }

        await federation.CompleteAsync();
    }

    [Fact]
    public async Task Run_ServerSeatsANodeThatTheOthersRosterDoesNotList_NobodyMakesKeysWithIt()
    {
        var roster = RosterOf(3);
        await using var federation = await Federation.StartAsync(Rules.Of(4, 1));
        var honest = Enumerable.Range(0, 3).Select(i => Join(federation, i, roster, canLead: i < 2)).ToArray();
        var stranger = federation.Join("n-3", StubTrainer.Steady(), o => o with { Key = _keys[3] });

        // With the stranger there are just three candidates: it holds a slot.
        var seated = await federation.Events.WhenAsync<CoordinatorEvent.LeadersSeated>();
        Assert.NotNull(seated.Leaders.SeatOf(stranger.Id));
        foreach (var member in honest)
        {
            await federation.Log.WhenAsync<LogLine>(l => l.Id == OfferRefused && l.Text.StartsWith(member.Options.Name, StringComparison.Ordinal)
                && l.Text.Contains("is not in the roster", StringComparison.Ordinal));
        }

        foreach (var leader in honest.Take(2))
        {
            await federation.Log.WhenAsync<LogLine>(l => l.Id == Dropped && l.Text.StartsWith(leader.Options.Name, StringComparison.Ordinal)
                && l.Text.Contains(stranger.Id.ToString(), StringComparison.Ordinal) && l.Text.Contains("is not in the roster", StringComparison.Ordinal));
        }

        Assert.All(honest, m => Assert.DoesNotContain(m.Events.All, e => e is NodeEvent.KeysEstablished));
        Assert.DoesNotContain(federation.Events.All, e => e is CoordinatorEvent.RoundStarted);
    }

    [Fact]
    public async Task RunAsync_ServerKeyNotOnARosterThatListsServers_RefusesTheServer()
    {
        using var hub = IdentityKey.Create();
        var roster = RosterOf(4).With(new RosterEntry("hub", hub.PublicKey, IsServer: true));
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1));

        var member = Join(federation, 0, roster);

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => member.Completion.WaitAsync(Timeouts.Hang));
        Assert.Equal("The server 'server' signs with a key that the roster does not list. Wrong server, or an old roster.", refusal.Message);
    }

    [Fact]
    public async Task Run_ServerKeyOnTheRoster_Commits()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1));
        var roster = RosterOf(3).With(new RosterEntry("hub", federation.ServerPublicKey, IsServer: true));
        for (int i = 0; i < 3; i++)
        {
            Join(federation, i, roster);
        }

        await federation.CompleteAsync();
    }

    [Fact]
    public async Task Run_FederationCertificates_AdmitCertifiedNodesOnly()
    {
        var now = DateTimeOffset.UtcNow;
        using var authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(30), now);
        var trust = new FederationTrust([authority]);
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1), with: s => s with { Trust = trust });
        var bare = federation.Join("n-3", StubTrainer.Steady(), o => o with { Key = _keys[3], Trust = trust });

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => bare.Completion.WaitAsync(Timeouts.Hang));
        Assert.Contains("shows no certificate", refusal.Message, StringComparison.Ordinal);
        for (int i = 0; i < 3; i++)
        {
            using X509Certificate2 certificate = FederationAuthority.IssueNode(authority, $"n-{i}", _keys[i].PublicKey, TimeSpan.FromDays(1), now);
            byte[] encoded = certificate.RawData;
            var key = _keys[i];
            federation.Join($"n-{i}", StubTrainer.Steady(), o => o with { Key = key, Trust = trust, Certificate = encoded });
        }

        await federation.CompleteAsync();
    }

    [Fact]
    public async Task Run_CertificateRenewedMeanwhile_OthersAreShownTheNewOneAndNobodyIsLost()
    {
        var now = DateTimeOffset.UtcNow;
        using var authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(30), now);
        var trust = new ListeningTrust(new FederationTrust([authority]));
        await using var federation = await Federation.StartAsync(
            Rules.Of(3, 30), with: s => s with { Trust = new FederationTrust([authority]) });
        byte[][] certificates = [.. Enumerable.Range(0, 3).Select(Issue)];
        var members = certificates.Select((first, i) => federation.Join($"n-{i}", StubTrainer.Steady(), o => o with
        {
            Key = _keys[i], Trust = trust, Certificate = first, CertificateNow = () => certificates[i],
        })).ToArray();
        await members[0].Events.WhenAsync<NodeEvent.RoundEnded>();
        byte[] newer = certificates[0] = Issue(0);

        await federation.Log.WhenAsync<LogLine>(l => l.Id == Renewed);
        await federation.CompleteAsync();

        Assert.Contains(trust.Heard, shown => shown.Span.SequenceEqual(newer));
        Assert.Single(federation.Log.All, l => l.Id == Renewed);

        byte[] Issue(int i)
        {
            using X509Certificate2 certificate = FederationAuthority.IssueNode(authority, $"n-{i}", _keys[i].PublicKey, TimeSpan.FromDays(1), now);
            return certificate.RawData;
        }
    }

    [Fact]
    public async Task RunAsync_JoinToken_AdmitsOneNode()
    {
        using var folder = new TemporaryFolder();
        string token = JoinTokens.Generate();
        JoinTokens.Append(folder["tokens"], token);
        await using var federation = await Federation.StartAsync(
            Rules.Of(3, 1), with: s => s with { Tokens = JoinTokens.Load(folder["tokens"]) });

        var first = federation.Join("n-0", StubTrainer.Steady(), o => o with { Token = token });
        await federation.Log.WhenAsync<LogLine>(l => l.Id == 101);
        var second = federation.Join("n-1", StubTrainer.Steady(), o => o with { Token = token });

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => second.Completion.WaitAsync(Timeouts.Hang));
        Assert.Contains("by --token", refusal.Message, StringComparison.Ordinal);
        Assert.False(first.Completion.IsCompleted);
        Assert.DoesNotContain(federation.Log.All, l => l.Text.Contains(token, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Run_PoliciesNameLeadersAndOneDeclines_SeatsTheOthersAndSumsEveryone()
    {
        var rules = Rules.Of(4, 3);
        await using var federation = await Federation.StartAsync(rules with { Leaders = 2, KMin = 4, Care = rules.Care with { Tenure = 1 } });
        var members = new List<Member>();
        for (int i = 0; i < 4; i++)
        {
            var owner = new OwnerRules(new OwnerPolicy { Leaders = ["n-1", "n-2", "n-3"], Leads = i != 1 });
            var trust = new RosterTrust(RosterOf(4));
            members.Add(federation.Join($"n-{i}", StubTrainer.Steady(), o => o with { Key = _keys[i], Trust = trust, Owner = owner }));
        }

        await federation.CompleteAsync();

        var seats = federation.Events.All.OfType<CoordinatorEvent.LeadersSeated>().SelectMany(seated => seated.Leaders.Seats);
        Assert.Equal(new HashSet<NodeId> { members[2].Id, members[3].Id }, seats.Select(seat => seat.Holder).ToHashSet());
        Assert.DoesNotContain(federation.Events.All, e => e is CoordinatorEvent.Aborted);
    }

    [Fact]
    public async Task RunAsync_PolicyNamesLeadersWithoutARoster_RefusesWithWhatToDo()
    {
        await using var federation = await Federation.StartAsync(Rules.Of(3, 1));
        var node = federation.Join("n-0", StubTrainer.Steady(), o => o with { Owner = new OwnerRules(new() { Leaders = ["n-1"] }) });

        var refusal = await Assert.ThrowsAsync<NodeRefusedException>(() => node.Completion.WaitAsync(Timeouts.Hang));

        Assert.Contains("'n-1' is a name, and this node has no roster; give --roster", refusal.Message, StringComparison.Ordinal);
    }

    public void Dispose()
    {
        foreach (var key in _keys)
        {
            key.Dispose();
        }
    }

    private Roster RosterOf(int nodes) => _keys.Take(nodes).Select((k, i) => new RosterEntry($"n-{i}", k.PublicKey))
        .Aggregate(Roster.Empty, (roster, entry) => roster.With(entry));

    private Member Join(Federation federation, int index, Roster roster, bool canLead = true) => federation.Join(
        $"n-{index}", StubTrainer.Steady(), o => o with { Key = _keys[index], Trust = new RosterTrust(roster), CanLead = canLead });

    /// <summary>Keeps the certificates that nodes were asked to believe.</summary>
    private sealed class ListeningTrust(ITrustPolicy trust) : ITrustPolicy
    {
        public ConcurrentQueue<ReadOnlyMemory<byte>> Heard { get; } = [];

        public bool VouchesForKeys => trust.VouchesForKeys;

        public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
        {
            Heard.Enqueue(claim.Certificate);
            return trust.Judge(claim, now);
        }
    }
}
