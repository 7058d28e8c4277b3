using System.Net;
using DemoFl.Market;

namespace DemoFl.Tests;

/// <summary>
/// A market's server and its members, each a process of its own with a folder of its own, driven by their HTTP interfaces. Any of them can
/// be killed and started again.
/// </summary>
internal sealed class MarketProcesses : IAsyncDisposable
{
    /// <summary>Far longer than a sale takes here.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    private readonly TemporaryFolder _folder = new();
    private readonly Dictionary<string, Member> _members = [];

    private MarketProcesses() { }

    public Started Server { get; private set; } = null!;

    public Uri Address { get; private set; } = null!;

    /// <summary>Starts a server.</summary>
    public static async Task<MarketProcesses> StartAsync()
    {
        var market = new MarketProcesses();
        await market.StartServerAsync();
        return market;
    }

    public string FolderOf(string name) => _folder[name];

    public Started ProcessOf(string name) => _members[name].Process;

    /// <summary>Starts the server, or restarts it with the same folder and port.</summary>
    public async Task StartServerAsync()
    {
        Server?.Dispose();
        Server = Run(
            "market",
            "serve",
            "--json",
            "--folder",
            _folder["market"],
            "--port",
            $"{Address?.Port ?? ReservedPorts.ForRestarts()}",
            "--log",
            "Trace"
        );
        Address = new Uri((string)(await ListeningAsync(Server))["address"]!);
    }

    /// <summary>Starts a member and signs up a user, or restarts it.</summary>
    /// <param name="name">The member's name.</param>
    /// <param name="market">An alternative address of the server; null to connect directly.</param>
    public async Task JoinAsync(string name, Uri? market = null)
    {
        var earlier = _members.GetValueOrDefault(name);
        earlier?.Process.Dispose();
        market ??= earlier?.Market ?? Address;
        var process = Run(
            "market",
            "join",
            "--json",
            "--name",
            name,
            "--folder",
            _folder[name],
            "--port",
            $"{earlier?.Web.BaseAddress!.Port ?? ReservedPorts.ForRestarts()}",
            "--market",
            market.ToString()
        );
        var listening = await ListeningAsync(process);
        var web = earlier?.Web
            ?? new HttpClient(new HttpClientHandler { CookieContainer = new CookieContainer() })
            {
                BaseAddress = new Uri((string)listening["address"]!),
                Timeout = Patience,
            };
        _members[name] = new Member(process, web, market);
        if (earlier is null)
        {
            await PostAsync(
                name,
                "api/people",
                new JsonObject
                {
                    ["name"] = name,
                    ["password"] = "a long password",
                    ["code"] = (string?)listening["code"],
                }
            );
        }
    }

    /// <summary>Shares a file with all its columns.</summary>
    public async Task ShareAsync(string name, string path)
    {
        await using var rows = File.OpenRead(path);
        using var answer = await _members[name].Web.PostAsync($"api/tables/drafts?file={Path.GetFileName(path)}", new StreamContent(rows));
        var draft = await ReadAsync(answer);
        await PostAsync(
            name,
            "api/tables",
            new JsonObject
            {
                ["draft"] = (string)draft!["draft"]!,
                ["name"] = "Visits",
                ["columns"] = new JsonArray([.. draft["columns"]!.AsArray().Select(c => JsonValue.Create((string)c!["name"]!))]),
                ["rules"] = new JsonObject
                {
                    ["leastPay"] = 0,
                    ["purposes"] = new JsonArray(),
                    ["buyers"] = new JsonArray(),
                    ["asksAlways"] = true,
                },
            }
        );
    }

    /// <summary>Orders a model of diabetes progression.</summary>
    public async Task<string> OrderAsync(string buyer, int steps, int owners, double sample = 1)
    {
        var columns = (await ReadAsync(await _members[buyer].Web.GetAsync("api/offers")))!["columns"]!.AsArray();
        var ordered = await PostAsync(
            buyer,
            "api/orders",
            new JsonObject
            {
                ["title"] = "How diabetes goes on",
                ["purpose"] = "research",
                ["target"] = DiabetesTable.Target,
                ["columns"] = new JsonArray([.. columns.Select(c => JsonValue.Create((string)c!["name"]!))]),
                ["money"] = 5,
                ["owners"] = owners,
                ["steps"] = steps,
                ["sample"] = sample,
            }
        );
        return (string)ordered!["id"]!;
    }

    public Task<JsonNode?> PostAsync(string name, string path, JsonObject? content = null) =>
        ReadAsync(_members[name].Web.PostAsJsonAsync(path, content ?? []));

    /// <summary>Waits until the state on a member's pages meets the condition, across restarts.</summary>
    public async Task<JsonNode> UntilAsync(string name, Func<JsonNode, bool> isSo)
    {
        using var end = new CancellationTokenSource(Patience);
        long version = -1;
        JsonNode? last = null;
        while (true)
        {
            try
            {
                var state = last = (await ReadAsync(_members[name].Web.GetAsync($"api/state?after={version}", end.Token)))!;
                if (isSo(state))
                {
                    return state;
                }

                version = (long)state["version"]!;
            }
            catch (HttpRequestException)
            {
                version = -1;
            }
            catch (OperationCanceledException)
            {
                throw new TimeoutException(
                    $"{name} never came to show it. Last it showed:\n{last}\n\n{string.Join("\n\n", _members.Select(m => LogOf(m.Key, m.Value.Process)).Append(LogOf("the server", Server)))}"
                );
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members.Values)
        {
            member.Process.Dispose();
            member.Web.Dispose();
        }

        Server.Dispose();
        await Task.Yield();
        _folder.Dispose();
    }

    private static string LogOf(string name, Started process) => $"{name}:\n{string.Join('\n', process.Text.Split('\n').TakeLast(20))}";

    private static Started Run(params string[] arguments) => new(Started.Command(Started.Host, [TestedProgram.Path, .. arguments]));

    private static async Task<JsonNode> ListeningAsync(Started process) =>
        JsonNode.Parse(await process.LineAsync(l => l.Contains("\"listening\"", StringComparison.Ordinal)))!;

    private static async Task<JsonNode?> ReadAsync(Task<HttpResponseMessage> call)
    {
        using var answer = await call;
        return await ReadAsync(answer);
    }

    private static async Task<JsonNode?> ReadAsync(HttpResponseMessage answer)
    {
        string said = await answer.Content.ReadAsStringAsync();
        if (answer.IsSuccessStatusCode)
        {
            return said.Length == 0 ? null : JsonNode.Parse(said);
        }

        throw new InvalidOperationException($"{answer.RequestMessage!.RequestUri} answers {answer.StatusCode}: {said}");
    }

    private sealed record Member(Started Process, HttpClient Web, Uri Market);
}
