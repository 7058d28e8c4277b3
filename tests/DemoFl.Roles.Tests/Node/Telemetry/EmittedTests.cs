using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using DemoFl.Node.Tests.Federations;
using DemoFl.Relay;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Jobs;
using DemoFl.Relay.Pages;
using DemoFl.Relay.Telemetry;

namespace DemoFl.Node.Tests.Telemetry;

/// <summary>What documentation, rules and dashboard name is what a federation measures.</summary>
[Collection(nameof(AloneCollection))]
[Slow]
public sealed partial class EmittedTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    public static TheoryData<string> Files => ["demofl.rules.yml", "grafana-dashboard.json"];

    /// <summary>The table and the instruments are the same: names, units, attributes.</summary>
    [Fact]
    public async Task Page_Metrics_IsUpToDate()
    {
        using var signals = new SignalBook();
        await MeasureAsync(signals, () => "");

        GeneratedPage.Verify("reference/metrics.md", MetricsPage.Write(signals.Instruments.Values));
        Assert.Empty(MetricsPage.Attributes.Keys.Except(signals.Instruments.Keys));
        foreach (string name in signals.Instruments.Keys)
        {
            string documented = MetricsPage.Attributes.GetValueOrDefault(name, "");
            var seen = signals.Measured.Where(m => m.Instrument == name).SelectMany(m => Tag().Matches(m.Text).Select(t => t.Value)).Distinct().ToArray();
            Assert.True(seen.All(t => documented.Contains(t.Split('=')[0], StringComparison.Ordinal)), $"{name}: {string.Join(' ', seen)}");
            Assert.True(
                seen.All(t => t.StartsWith("error.type", StringComparison.Ordinal) || documented.Contains(t.Split('=')[1], StringComparison.Ordinal)),
                $"{name}: {string.Join(' ', seen)}");
        }

        Assert.All(signals.Instruments.Values, i =>
        {
            Assert.Matches("^demofl(\\.[a-z]+(_[a-z]+)*)+$", i.Name);
            Assert.Matches("^(s|By|1||\\{[a-z]+\\})$", i.Unit ?? "");
            Assert.False(string.IsNullOrEmpty(i.Description), i.Name);
        });
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task Names_OfRulesAndDashboard_AreAllEmitted(string file)
    {
        using var metrics = new MetricsText();
        metrics.Begin();
        using var signals = new SignalBook();
        string text = await MeasureAsync(signals, metrics.Read);

        var emitted = Word().Matches(text).Select(m => m.Value).ToHashSet();
        var named = Word().Matches(Shipped(file)).Select(m => m.Value).Distinct().ToArray();
        Assert.NotEmpty(named);
        Assert.Empty(named.Except(emitted));
    }

    /// <summary>A federation over TLS whose leaders answer a beat, one that loses a leader, and three servers that hold a run together; returns what there is to read while both still run.</summary>
    private static async Task<string> MeasureAsync(SignalBook signals, Func<string> read)
    {
        using var authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(30), Now);
        using var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(10), Now);
        await using var watched = await WatchedAsync(signals, authority, certificate);
        await using var stricken = await Stricken.StartAsync(Rules.Of(Stricken.Nodes, rounds: 1));
        await stricken.Victim.StopAsync();
        await stricken.Federation.Events.WhenAsync<CoordinatorEvent.Replaced>();
        stricken.Release();
        await stricken.Federation.CompleteAsync();
        await stricken.Federation.Reports.WhenAsync<RoundReport>();
        await using var several = await ThreeServers.StartAsync(Rules.JobOf(Rules.Of(3, 1)));
        using var folder = new TemporaryFolder();
        var jobs = JobStore.Open(folder.Path);
        jobs.Take(new V1.JobEntry { Number = 1, State = V1.JobState.Failed });
        using var service = new ServerMeter(folder.Path, new CurrentRun { Jobs = new JobsView(jobs, _ => null) }, null, TimeProvider.System);
        return read();
    }

    private static async Task<Federation> WatchedAsync(SignalBook signals, X509Certificate2 authority, X509Certificate2 certificate)
    {
        var gate = new Gate(new Round(1));
        var federation = await Federation.StartAsync(
            Rules.Of(3, 1) with { Care = new LeaderCare(TimeSpan.FromMilliseconds(50), MissedBeats: 100) },
            with: s => s with { Chain = new(certificate) });
        federation.TlsAuthority = authority;
        federation.JoinAll(Enumerable.Range(0, 3).Select(_ => gate.Trainer()));

        using var patience = new CancellationTokenSource(Timeouts.Hang);
        while (!signals.Measured.Any(m => m.Instrument == "demofl.heartbeat.duration"))
        {
            Assert.False(patience.IsCancellationRequested, "No leader answered a beat.");
            await Task.Yield();
        }

        gate.Open();
        await federation.CompleteAsync();
        return federation;
    }

    private static string Shipped(string file) => File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "Observability", file));

    [GeneratedRegex(@"[a-z_.]+=[^ ]+")]
    private static partial Regex Tag();

    /// <summary>Names of metrics and of labels; a rule's own name has a colon.</summary>
    [GeneratedRegex(@"\b(demofl|dotnet)_\w+\b(?!:)", RegexOptions.ExplicitCapture)]
    private static partial Regex Word();
}
