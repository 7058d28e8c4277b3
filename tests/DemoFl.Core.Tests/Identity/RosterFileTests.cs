using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Identity.Tests;

/// <summary>Roster changes while servers and nodes run.</summary>
[Slow]
public sealed class RosterFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IdentityKey _alice = IdentityKey.Create();
    private readonly IdentityKey _bob = IdentityKey.Create();
    private readonly List<string> _complaints = [];
    private readonly FakeTimeProvider _clock = new(DateTimeOffset.UtcNow);

    public void Dispose()
    {
        _alice.Dispose();
        _bob.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public void Follow_FileThatChanges_TrustsWhoIsInItNow()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "alice", _alice));
        Assert.IsType<TrustDecision.Refused>(Judge(trust, "bob", _bob));

        Roster.Empty.With(new RosterEntry("bob", _bob.PublicKey)).Save(_folder["roster.txt"]);
        Assert.IsType<TrustDecision.Refused>(JudgeLater(trust, "bob", _bob));
        Assert.IsType<TrustDecision.Trusted>(JudgeLater(trust, "bob", _bob));
        Assert.IsType<TrustDecision.Refused>(Judge(trust, "alice", _alice));
        Assert.Empty(_complaints);
    }

    /// <summary>A node consults the roster only at key agreement, which may happen once a day.</summary>
    [Fact]
    public void Follow_FirstLookLongAfterAChange_KnowsItAtOnce()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        Roster.Empty.With(new RosterEntry("bob", _bob.PublicKey)).Save(_folder["roster.txt"]);
        _clock.Advance(TimeSpan.FromHours(1));
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "bob", _bob));
    }

    /// <summary>Secret mounts update by swapping a symbolic link to their folder.</summary>
    [Fact]
    public void Follow_FileBehindALinkThatIsSwapped_TrustsWhoIsInItNow()
    {
        foreach (var (version, name, key) in new[] { ("1", "alice", _alice), ("2", "bob", _bob) })
        {
            Directory.CreateDirectory(_folder[version]);
            Roster.Empty.With(new RosterEntry(name, key.PublicKey)).Save(Path.Combine(_folder[version], "roster.txt"));
        }

        Directory.CreateSymbolicLink(_folder["data"], _folder["1"]);
        File.CreateSymbolicLink(_folder["roster.txt"], Path.Combine("data", "roster.txt"));
        var trust = RosterTrust.Follow(_folder["roster.txt"], _complaints.Add, _clock);
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "alice", _alice));
        Directory.CreateSymbolicLink(_folder["next"], _folder["2"]);
        Directory.Delete(_folder["data"]);
        Directory.Move(_folder["next"], _folder["data"]);
        Assert.IsType<TrustDecision.Refused>(JudgeLater(trust, "bob", _bob));
        Assert.IsType<TrustDecision.Trusted>(JudgeLater(trust, "bob", _bob));
    }

    /// <summary>An editor rewrites the file in place, so for a moment it lists only part of the federation.</summary>
    [Fact]
    public void Follow_FileThatIsBeingWritten_ThrowsNobodyOut()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)).With(new RosterEntry("bob", _bob.PublicKey)));
        string whole = File.ReadAllText(_folder["roster.txt"]);
        string half = whole[..(whole.IndexOf('\n', StringComparison.Ordinal) + 1)];
        for (int i = 0; i < 5; i++)
        {
            File.WriteAllText(_folder["roster.txt"], half + string.Concat(Enumerable.Repeat("#\n", i)));
            File.SetLastWriteTimeUtc(_folder["roster.txt"], _clock.GetUtcNow().UtcDateTime);
            Assert.IsType<TrustDecision.Trusted>(JudgeLater(trust, "bob", _bob));
        }
    }

    [Theory]
    [InlineData("node alice")]
    [InlineData("")]
    public void Follow_FileThatIsNoRosterAnyMore_SaysSoOnceAndKeepsTheEarlierOne(string text)
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        File.WriteAllText(_folder["roster.txt"], text);
        for (int look = 0; look < 5; look++)
        {
            Assert.IsType<TrustDecision.Trusted>(JudgeLater(trust, "alice", _alice));
        }

        Assert.Contains("stays in use", Assert.Single(_complaints), StringComparison.Ordinal);
    }

    private static TrustDecision Judge(RosterTrust trust, string name, IdentityKey key) =>
        trust.Judge(new IdentityClaim(name, key.PublicKey, default), DateTimeOffset.UtcNow);

    private TrustDecision JudgeLater(RosterTrust trust, string name, IdentityKey key)
    {
        _clock.Advance(TimeSpan.FromSeconds(1));
        return Judge(trust, name, key);
    }

    private RosterTrust Follow(Roster roster)
    {
        roster.Save(_folder["roster.txt"]);
        return RosterTrust.Follow(_folder["roster.txt"], _complaints.Add, _clock);
    }
}
