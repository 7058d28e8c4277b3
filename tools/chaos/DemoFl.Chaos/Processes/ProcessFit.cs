using DemoFl.Learning;

namespace DemoFl.Chaos.Processes;

/// <summary>A server that fits a ridge regression with default settings, and four sites with unlike tables.</summary>
internal sealed class ProcessFit : ProcessGroup
{
    private readonly int _port = Tests.ReservedPorts.ForRestarts();

    /// <param name="workshop">The program under test.</param>
    /// <param name="rows">The pooled rows. Each site gets a quarter, in order.</param>
    public ProcessFit(Workshop workshop, IReadOnlyList<(int A, int B, int Y)> rows)
        : base(workshop, new FederationPlan { Nodes = 4 }, ProcessFederation.Server)
    {
        File.WriteAllText(
            PathOf("schema.json"),
            """
            {"target": "y", "fields": [{"name": "a", "type": "number"}, {"name": "b", "type": "number"}, {"name": "y", "type": "number"}]}
            """
        );
        foreach (var (site, own) in Nodes.Zip(rows.Chunk(rows.Count / Nodes.Count)))
        {
            File.WriteAllLines(PathOf($"{site}.csv"), ["a,b,y", .. own.Select(row => $"{row.A},{row.B},{row.Y}")]);
        }
    }

    /// <summary>The two weights and the intercept, for standardised columns.</summary>
    public float[] Coefficients => Safetensors.Read(PathOf("run/best.safetensors")).Values[^3..];

    private string[] Common => ["--roster", Identities.RosterFile, "--json", "--exit-with-input"];

    public async Task StartServerAsync(CancellationToken cancellation)
    {
        const string Name = ProcessFederation.Server;
        string[] job = ["--set=model=linear", $"--set=schema={PathOf("schema.json")}", $"--set=parties={Nodes.Count}"];
        string[] place = ["--port", $"{_port}", "--folder", PathOf("run"), "--key", Identities.KeyFileOfServer(Name)];
        int from = Events.Now;
        Begin(Name, ["server", "--start-or-resume", .. place, .. job, .. Common]);
        await Events.WaitAsync(from, e => e.IsOfServer && e.Kind == "listening", "the server listens", cancellation);
    }

    public void StartNode(string site)
    {
        string data = $"csv:{PathOf($"{site}.csv")},test=0";
        Begin(site, ["node", "--server", $"http://127.0.0.1:{_port}", "--name", site, "--keys", KeyFolder, "--data", data, .. Common]);
    }

    private string PathOf(string name) => Path.Combine(Folder, name);
}
