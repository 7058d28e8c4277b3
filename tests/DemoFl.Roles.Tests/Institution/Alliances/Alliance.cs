using System.Net;
using DemoFl.Chaos.Network;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node;
using DemoFl.Protocol;
using DemoFl.Relay;
using Microsoft.Extensions.Logging;

namespace DemoFl.Institution.Tests.Alliances;

/// <summary>Real institutions in one process, with ways between them that can be cut. Disposing fails the test when anything was logged as an error.</summary>
internal sealed class Alliance : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly IdentityKey[] _keys;
    private readonly LogBook _log = new(LogLevel.Information);

    private readonly bool _beginsWithMajority;

    private Alliance(int institutions, Func<int, ITrainer> trainer, Func<int, Job> job, bool beginsWithMajority)
    {
        _beginsWithMajority = beginsWithMajority;
        _keys = [.. Enumerable.Range(0, institutions).Select(_ => IdentityKey.Create())];
        Streets = new Streets(institutions);
        Members =
        [
            .. Enumerable.Range(0, institutions).Select(i =>
                new Member(() => Settings(i, trainer(i)), DemoFl.Tests.Rules.Detailed(job(i)), _log)),
        ];
    }

    public Streets Streets { get; }

    public IReadOnlyList<Member> Members { get; }

    public EventLog<LogLine> Log => _log.Lines;

    /// <summary>Institutions elect at once, and notice soon who is lost.</summary>
    public static CoordinatorRules Rules(int rounds) => DemoFl.Tests.Rules.Of(nodes: 3, rounds, Layout.Rotating) with
    {
        ElectionWindow = TimeSpan.FromMilliseconds(100), Care = new LeaderCare(TimeSpan.FromMilliseconds(400)),
    };

    /// <summary>Whether errors are what the test is about.</summary>
    public bool ExpectsErrors { get; set; }

    public static Task<Alliance> StartAsync(int institutions, CoordinatorRules rules, Func<int, ITrainer>? trainer = null, Func<int, string>? jobText = null, bool beginsWithMajority = false) => StartAsync(
        institutions,
        i => Job.Of(jobText?.Invoke(i) ?? "a test's job", DemoFl.Tests.Rules.Model, 1, rules with { MinimumNodes = institutions }),
        trainer ?? (i => StubTrainer.Moving((_, _) => 0.01f * (i + 1), 10)),
        beginsWithMajority);

    public static async Task<Alliance> StartAsync(int institutions, Func<int, Job> job, Func<int, ITrainer> trainer, bool beginsWithMajority = false)
    {
        var alliance = new Alliance(institutions, trainer, job, beginsWithMajority);
        await Task.WhenAll(Enumerable.Range(0, institutions).Select(alliance.StartAsync));
        return alliance;
    }

    /// <summary>Starts one, for the first time or again.</summary>
    public async Task StartAsync(int member) => Streets.Lead(member, await Members[member].StartAsync());

    /// <summary>Waits for the end of the run at these, or at all; it must have succeeded.</summary>
    public async Task CompleteAsync(params int[] members)
    {
        foreach (int member in members.Length == 0 ? [.. Enumerable.Range(0, Members.Count)] : members)
        {
            var (succeeded, reason) = await Members[member].Institution.Completion.WaitAsync(Timeouts.Hang);
            Assert.True(succeeded, reason);
        }
    }

    /// <summary>Who coordinates by the word of most.</summary>
    public int CoordinatorOf(params int[] members) => members
        .Select(m => Members[m].Events.All.OfType<InstitutionEvent.Follows>().LastOrDefault()?.Coordinator).OfType<string>()
        .GroupBy(name => name).MaxBy(g => g.Count())!.Key is var found ? int.Parse(found.AsSpan(1), System.Globalization.CultureInfo.InvariantCulture) : -1;

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Members.Select(m => m.DisposeAsync().AsTask()));
        await Streets.DisposeAsync();
        Array.ForEach(_keys, k => k.Dispose());
        _folder.Dispose();
        Assert.True(ExpectsErrors || _log.Errors.Length == 0, string.Join('\n', _log.Errors));
    }

    private InstitutionSettings Settings(int member, ITrainer trainer) => new()
    {
        Peers = new PeerList("test", [.. _keys.Select((key, i) => new Peer($"m{i}", Streets.AddressOf(member, i), key.PublicKey))]),
        Key = _keys[member], Address = IPAddress.Loopback, Folder = _folder[$"m{member}"], Trainer = trainer, OlderCheckpoints = null,
        Farewell = TimeSpan.FromSeconds(5), BeginsWithMajority = _beginsWithMajority,
        Policy = new NodePolicy(2, Members[member].Job.Rules.KMin),
        Subjects = new Dictionary<string, IPartySubject> { [RunningTotal.Subject] = new RunningTotal.Party(member + 1) },
    };
}
