using System.Net;
using DemoFl.Identity;
using DemoFl.Institution;
using DemoFl.Learning;
using DemoFl.Relay;
using DemoFl.Measurements.Federations;
using DemoFl.Tests;

namespace DemoFl.Measurements.Figures.Elections;

/// <summary>Real institutions in this process, over TLS on loopback, that open rounds and train nothing in them.</summary>
internal sealed class QuietAlliance : IAsyncDisposable
{
    /// <summary>N_l.</summary>
    public const int Leaders = 3;

    /// <summary>In which institutions come forward to lead.</summary>
    public static readonly TimeSpan Window = TimeSpan.FromMilliseconds(500);

    /// <summary>Heartbeats and how many may be missed: without that many, an institution stands for coordinator, after one to two times as long.</summary>
    public static readonly LeaderCare Care = LeaderCare.Default;

    private readonly string _folder = Directory.CreateTempSubdirectory("demofl-elections-").FullName;
    private readonly ReservedPorts _ports;
    private readonly CallWitness _witness;
    private readonly IdentityKey[] _keys;
    private readonly Institution.Institution?[] _institutions;
    private Task _killed = Task.CompletedTask;
    private volatile TakeoverClock _clock = new();
    private volatile int _coordinator = -1;
    private volatile int _dead = -1;
    private volatile LeaderSet? _leaders;

    private QuietAlliance(int institutions)
    {
        _ports = new ReservedPorts(institutions);
        _witness = new CallWitness(_ports, Traffic.Hear);
        _keys = [.. Enumerable.Range(0, institutions).Select(_ => IdentityKey.Create())];
        _institutions = new Institution.Institution?[institutions];
    }

    /// <summary>Began when the institutions did, and again when one was stopped.</summary>
    public TakeoverClock Clock => _clock;

    /// <summary>What they said in their elections.</summary>
    public ElectionTraffic Traffic { get; } = new();

    /// <summary>The term whose leaders were seated last.</summary>
    public Term Term => _leaders!.Term;

    /// <summary>Starts all at once; done when all listen.</summary>
    public static async Task<QuietAlliance> StartAsync(int institutions)
    {
        var alliance = new QuietAlliance(institutions);
        try
        {
            await Task.WhenAll(Enumerable.Range(0, institutions).Select(i => Task.Run(() => alliance.StartOneAsync(i))));
            return alliance;
        }
        catch
        {
            await alliance.DisposeAsync();
            throw;
        }
    }

    /// <summary>Ends who coordinates without a word, as a crash would, and begins to measure. Its connections close, as those of a process that was killed do.</summary>
    public void KillCoordinator()
    {
        _dead = _coordinator;
        var victim = Interlocked.Exchange(ref _institutions[_dead], null)!;
        _clock = new TakeoverClock();
        _killed = victim.DisposeAsync().AsTask();
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_institutions.OfType<Institution.Institution>().Select(i => i.DisposeAsync().AsTask()).Append(_killed));
        _witness.Dispose();
        Array.ForEach(_keys, k => k.Dispose());
        _ports.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task StartOneAsync(int institution)
    {
        var settings = new InstitutionSettings
        {
            Peers = new PeerList("elections", [.. _keys.Select((key, i) => new Peer($"m{i}", new Uri($"https://127.0.0.1:{_ports[i]}"), key.PublicKey))]),
            Key = _keys[institution], Address = IPAddress.Loopback, Port = _ports[institution], Folder = Path.Combine(_folder, $"m{institution}"), Trainer = new IdleTrainer(Timeout.InfiniteTimeSpan),

            // All are to be in the first election.
            GatheringPatience = LocalFederation.Patience,
        };
        _institutions[institution] = await Institution.Institution.StartAsync(settings, JobOf(_keys.Length), new Watcher(this, institution), _ => { });
    }

    private static Job JobOf(int institutions)
    {
        var model = Models.Parse("softmax", new InputShape(1, 1, 4), 3);
        var rules = LocalFederation.RulesOf(institutions, rounds: 1, model.Name, model.Layout.Length) with
        {
            Leaders = Leaders, Election = ElectionMode.Voted, ElectionWindow = Window, Layout = Layout.Rotating, Care = Care,
        };
        return LocalFederation.Detailed(Job.Of("elections", model, seed: 1, rules));
    }

    private sealed class Watcher(QuietAlliance alliance, int institution) : IInstitutionObserver
    {
        public void On(InstitutionEvent happened)
        {
            if (happened is InstitutionEvent.Follows { IsSelf: true } && alliance._dead != institution)
            {
                alliance._coordinator = institution;
                alliance._clock.On(happened);
            }
        }

        public void On(CoordinatorEvent happened)
        {
            if (alliance._dead == institution)
            {
                return;
            }

            if (happened is CoordinatorEvent.LeadersSeated m)
            {
                alliance._leaders = m.Leaders;
            }

            alliance._clock.On(happened);
        }

        public void On(RoundReport report)
        {
        }

        public void On(string node, NodeEvent happened)
        {
        }
    }
}
