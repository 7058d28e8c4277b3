namespace DemoFl.Identity.Tests;

/// <summary>Roster changes while servers and nodes run.</summary>
public sealed class RosterFileTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IdentityKey _alice = IdentityKey.Create();
    private readonly IdentityKey _bob = IdentityKey.Create();
    private readonly List<string> _complaints = [];

    public void Dispose()
    {
        _alice.Dispose();
        _bob.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Follow_FileThatChanges_TrustsWhoIsInItNow()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "alice", _alice));
        Assert.IsType<TrustDecision.Refused>(Judge(trust, "bob", _bob));

        Roster.Empty.With(new RosterEntry("bob", _bob.PublicKey)).Save(_folder["roster.txt"]);
        await UntilAsync(() => Judge(trust, "bob", _bob) is TrustDecision.Trusted);
        Assert.IsType<TrustDecision.Refused>(Judge(trust, "alice", _alice));
        Assert.Empty(_complaints);
    }

    /// <summary>A node consults the roster only at key agreement, which may happen once a day.</summary>
    [Fact]
    public async Task Follow_FirstLookLongAfterAChange_KnowsItAtOnce()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        Roster.Empty.With(new RosterEntry("bob", _bob.PublicKey)).Save(_folder["roster.txt"]);
        File.SetLastWriteTimeUtc(_folder["roster.txt"], DateTime.UtcNow.AddHours(-1));
        await Task.Delay(1100);
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "bob", _bob));
    }

    /// <summary>Secret mounts update by swapping a symbolic link to their folder.</summary>
    [Fact]
    public async Task Follow_FileBehindALinkThatIsSwapped_TrustsWhoIsInItNow()
    {
        foreach (var (version, name, key) in new[] { ("1", "alice", _alice), ("2", "bob", _bob) })
        {
            Directory.CreateDirectory(_folder[version]);
            Roster.Empty.With(new RosterEntry(name, key.PublicKey)).Save(Path.Combine(_folder[version], "roster.txt"));
        }

        Directory.CreateSymbolicLink(_folder["data"], _folder["1"]);
        File.CreateSymbolicLink(_folder["roster.txt"], Path.Combine("data", "roster.txt"));
        var trust = RosterTrust.Follow(_folder["roster.txt"], _complaints.Add);
        Assert.IsType<TrustDecision.Trusted>(Judge(trust, "alice", _alice));
        Directory.CreateSymbolicLink(_folder["next"], _folder["2"]);
        Directory.Delete(_folder["data"]);
        Directory.Move(_folder["next"], _folder["data"]);
        await UntilAsync(() => Judge(trust, "bob", _bob) is TrustDecision.Trusted);
    }

    /// <summary>An editor rewrites the file in place, so for a moment it lists only part of the federation.</summary>
    [Fact]
    public async Task Follow_FileThatIsBeingWritten_ThrowsNobodyOut()
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)).With(new RosterEntry("bob", _bob.PublicKey)));
        string whole = await File.ReadAllTextAsync(_folder["roster.txt"]);
        string half = whole[..(whole.IndexOf('\n', StringComparison.Ordinal) + 1)];
        for (int i = 0; i < 30; i++)
        {
            await File.WriteAllTextAsync(_folder["roster.txt"], half + string.Concat(Enumerable.Repeat("#\n", i)));

            // However long this process stalls here, the write is still a recent one.
            File.SetLastWriteTimeUtc(_folder["roster.txt"], DateTime.UtcNow.AddHours(1));
            Assert.IsType<TrustDecision.Trusted>(Judge(trust, "bob", _bob));
            await Task.Delay(100);
        }
    }

    [Theory]
    [InlineData("node alice")]
    [InlineData("")]
    public async Task Follow_FileThatIsNoRosterAnyMore_SaysSoOnceAndKeepsTheEarlierOne(string text)
    {
        var trust = Follow(Roster.Empty.With(new RosterEntry("alice", _alice.PublicKey)));
        await File.WriteAllTextAsync(_folder["roster.txt"], text);
        await UntilAsync(() =>
        {
            Assert.IsType<TrustDecision.Trusted>(Judge(trust, "alice", _alice));
            return _complaints.Count > 0;
        });
        Assert.Contains("stays in use", Assert.Single(_complaints), StringComparison.Ordinal);
    }

    private static TrustDecision Judge(RosterTrust trust, string name, IdentityKey key) =>
        trust.Judge(new IdentityClaim(name, key.PublicKey, default), DateTimeOffset.UtcNow);

    private static async Task UntilAsync(Func<bool> isSo)
    {
        using var late = new CancellationTokenSource(Timeouts.Hang);
        while (!isSo())
        {
            await Task.Delay(50, late.Token);
        }
    }

    private RosterTrust Follow(Roster roster)
    {
        roster.Save(_folder["roster.txt"]);
        return RosterTrust.Follow(_folder["roster.txt"], _complaints.Add);
    }
}
