using System.Globalization;
using System.Text.Json.Nodes;
using DemoFl.Canary.Tests.Parties;
using DemoFl.Canary.Tests.Scanning;

namespace DemoFl.Canary.Tests;

/// <summary>
/// A server and three parties, each a process of its own, over plaintext connections that are recorded. The canary's party uploads at once; the
/// round stays open until the others are let, so that the server holds what it got for as long as a test looks. All of them export their signals.
/// </summary>
internal sealed class CanaryFederation : IAsyncDisposable
{
    /// <summary>d of the model: 784 inputs, 16 units, 10 classes.</summary>
    public const int Dimension = (784 * 16) + 16 + (16 * 10) + 10;

    /// <summary>The canary's vector, float32 or ring words of 32 bits.</summary>
    public const int VectorBytes = Dimension * 4;

    private readonly TemporaryFolder _folder = new();
    private readonly List<Recorder> _recorders = [];
    private readonly List<Started> _others = [];
    private int _committed;

    private CanaryFederation(string layout, int vectorMemory, bool clips, OtlpReceiver signals)
    {
        Signals = signals;
        string clip = Pattern.Clip.ToString("R", CultureInfo.InvariantCulture);

        // With a clip the canary is in the first round, whose roll call would hold its upload back until the others have trained.
        string[] withoutRollCall = layout == "plain" ? [] : ["on-party-lost=continue"];
        string[] clipping = clips ? ["max-samples=1000", $"clip={clip}", .. withoutRollCall] : [];
        string[] settings =
        [
            $"layout={layout}", "data=generated:train=1,test=1", "model=mlp:16", "parties=3", "leaders=3", "rounds=3",
            "election-window=50ms", $"heartbeat={Timeouts.Heartbeat}", "evaluate=false", .. clipping,
        ];
        Server = Start(TestedProgram.Path,
            [
                "server", "--json", "--port", "0", "--folder", Folder, "--log", "Trace", "--vector-memory-mb", $"{vectorMemory}",
                .. settings.SelectMany(s => new[] { "--set", s }),
            ]);
    }

    public Started Server { get; }

    /// <summary>Metrics and spans of every process.</summary>
    public OtlpReceiver Signals { get; }

    public Started Canary { get; private set; } = null!;

    /// <summary>The run folder.</summary>
    public string Folder => _folder["run"];

    /// <summary>Processes that must not hold the pattern, by name.</summary>
    public IEnumerable<(string Name, Started Process)> Strangers => _others.Select((o, i) => ($"other-{i + 1}", o)).Prepend(("server", Server));

    /// <summary>What passes between the canary's party and the server.</summary>
    public Recorder Wire => _recorders[0];

    /// <summary>Starts everything and waits until the canary's update is made and sent.</summary>
    public static async Task<(CanaryFederation Federation, Pattern Pattern)> StartAsync(string layout, int vectorMemory, bool clips)
    {
        var federation = new CanaryFederation(layout, vectorMemory, clips, await OtlpReceiver.StartAsync());
        try
        {
            string listening = await federation.Server.LineAsync(l => l.Contains("\"listening\"", StringComparison.Ordinal));
            var address = new Uri(JsonNode.Parse(listening)!["address"]!.GetValue<string>());
            federation.Canary = federation.Join(address, PartyProcess.Canary, "canary");
            federation._others.AddRange([federation.Join(address, PartyProcess.Other, "other-1"), federation.Join(address, PartyProcess.Other, "other-2")]);
            if (!clips)
            {
                // Round 1 follows the calibration without a pause, so the canary is in round 2.
                await federation.CommitAsync();
            }

            long earlier = federation.Wire.Sent;
            federation.Canary.Say("train");
            var pattern = Pattern.Parse(await federation.Canary.LineAsync(l => l.Count(c => c == '|') == 2));
            await federation.Wire.SentAsync(earlier + VectorBytes).WaitAsync(Started.Patience);
            return (federation, pattern);
        }
        catch
        {
            await federation.DisposeAsync();
            throw;
        }
    }

    /// <summary>Lets the others train, and waits for the round's commit. The next round opens, and stays open.</summary>
    public async Task CommitAsync()
    {
        _others.ForEach(o => o.Say("train"));
        string commit = $"\"event\":\"round\",\"round\":{++_committed},";
        await Server.LineAsync(l => l.Contains(commit, StringComparison.Ordinal));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in (Started?[])[.. _others, Canary, Server])
        {
            process?.Dispose();
        }

        foreach (var recorder in _recorders)
        {
            await recorder.DisposeAsync();
        }

        await Signals.DisposeAsync();
        _folder.Dispose();
    }

    public SortedSet<string> ScanWires(Needles needles) => new(_recorders.SelectMany(r => r.Scan(needles)), StringComparer.Ordinal);

    private Started Join(Uri server, string role, string name)
    {
        var recorder = new Recorder(server);
        _recorders.Add(recorder);
        return Start(typeof(CanaryFederation).Assembly.Location, role, recorder.Address.ToString(), name);
    }

    private Started Start(string assembly, params string[] arguments) =>
        new(Started.Command(Started.Host, [assembly, .. arguments], Signals.Environment("http/protobuf")));
}
