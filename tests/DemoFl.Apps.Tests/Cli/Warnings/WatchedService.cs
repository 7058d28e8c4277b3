using System.Collections.Concurrent;
using System.Text;
using DemoFl.Cli.OwnerPage;
using DemoFl.Diagnostics;

namespace DemoFl.Cli.Tests.Warnings;

/// <summary>A service in the working directory, whose nodes reach it through a recording proxy.</summary>
internal sealed class WatchedService : IAsyncDisposable
{
    public const string TokenFile = "admin.token";

    private readonly RunningProgram _server = Demofl.Start(
        $"server --service --json --port 0 --http-port 0 --folder hub --admin-token-file {TokenFile}"
    );
    private readonly Dictionary<string, RunningProgram> _nodes = [];
    private RecordingWire? _wire;

    public string Address { get; private set; } = "";

    /// <summary>Everything that the nodes have sent, with a character for each byte.</summary>
    public string Received => _wire!.Received;

    public async Task StartNodesAsync()
    {
        Address = (await _server.EventAsync("listening")).Text("address");
        _wire = new RecordingWire(new Uri(Address));
        foreach (string site in DoubtfulStudy.Sites)
        {
            _nodes[site] = Demofl.Start(
                $"node --json --stay --no-book --allow regression --page 0 --name {site} --keys {site} --data {site}.csv",
                $"--server={_wire.Address}",
                $"--dataset=model=trainer:unix:{CommandContext.Current.PathOf(site)}.sock"
            );
        }
    }

    public Task<(int ExitCode, string Output, string Error)> SubmitAsync(string line) =>
        ConsoleRun
            .InvokeAsync($"job submit {line} --wait --server {Address} --token-file {TokenFile}".Split(' '))
            .WaitAsync(Started.Patience);

    public string OutputOf(string site) => _nodes[site].Text;

    /// <summary>The JSON from which the console shows a job.</summary>
    public async Task<string> ConsoleAsync(int job)
    {
        using var http = new HttpClient { BaseAddress = new Uri((await _server.EventAsync("listening")).Text("pages")) };
        return await http.GetStringAsync($"/jobs/{job}");
    }

    /// <summary>The JSON from which the owner's page shows a node's state.</summary>
    public async Task<string> PageAsync(string site)
    {
        using var http = new HttpClient { BaseAddress = new Uri((await _nodes[site].EventAsync("page")).Text("address")) };
        string key = new Stewards(CommandContext.Current.PathOf(site)).Add("maria");
        using var signedIn = await http.PostAsJsonAsync("api/session", new { key });
        http.DefaultRequestHeaders.Add(PageSessions.Header, await signedIn.Content.ReadFromJsonAsync<string>());
        return await http.GetStringAsync("api/state");
    }

    /// <summary>Stops the server, which unlocks its files, and returns its output.</summary>
    public async Task<string> StopAsync()
    {
        _server.Dispose();
        await _server.EndAsync();
        return _server.Text;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes.Values)
        {
            node.Dispose();
        }

        _server.Dispose();
        if (_wire is not null)
        {
            await _wire.DisposeAsync();
        }
    }

    private sealed class RecordingWire(Uri server) : LocalWire(server)
    {
        private readonly ConcurrentQueue<ConcurrentQueue<string>> _connections = new();

        public string Received => string.Concat(_connections.SelectMany(chunks => chunks));

        protected override Action<ReadOnlyMemory<byte>> Follow(bool isToServer)
        {
            if (!isToServer)
            {
                return _ => { };
            }

            var chunks = new ConcurrentQueue<string>();
            _connections.Enqueue(chunks);
            return bytes => chunks.Enqueue(Encoding.Latin1.GetString(bytes.Span));
        }
    }
}
