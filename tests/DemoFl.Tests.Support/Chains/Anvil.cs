using System.Globalization;
using System.Numerics;
using DemoFl.Market;

namespace DemoFl.Tests;

/// <summary>A local Anvil Ethereum node with a private chain for one test.</summary>
internal sealed class Anvil : IAsyncDisposable
{
    public static readonly string Program = Path.Combine(
        Repository.Root,
        "tests",
        "DemoFl.Tasks.Tests",
        "Market",
        "Node",
        "node_modules",
        ".bin",
        "anvil"
    );

    private readonly Started _process;

    private Anvil(Started process, Uri address)
    {
        _process = process;
        Address = address;
    }

    public Uri Address { get; }

    /// <param name="state">State file, loaded at start and written at exit; null for none.</param>
    /// <param name="options">Further arguments of Anvil.</param>
    public static async Task<Anvil> StartAsync(string? state = null, params string[] options)
    {
        var process = new Started(
            Started.Command(
                Program,
                ["--port", "0", "--accounts", "1", .. options, .. state is null ? Array.Empty<string>() : ["--state", state]]
            )
        );
        string line = await process.LineAsync(l => l.StartsWith("Listening on ", StringComparison.Ordinal));
        return new Anvil(process, new Uri($"http://{line["Listening on ".Length..].Trim()}"));
    }

    public Task GrantAsync(HttpClient web, Account account, BigInteger money) =>
        CallAsync(web, "anvil_setBalance", account.Address, $"0x{money.ToString("x", CultureInfo.InvariantCulture)}");

    public async Task<JsonNode?> CallAsync(HttpClient web, string method, params JsonNode?[] parameters)
    {
        using var answer = await web.PostAsJsonAsync(
            Address,
            new JsonObject
            {
                ["jsonrpc"] = "2.0",
                ["id"] = 1,
                ["method"] = method,
                ["params"] = new JsonArray(parameters),
            }
        );
        var response = (await answer.Content.ReadFromJsonAsync<JsonObject>())!;
        Assert.Null(response["error"]);
        return response["result"];
    }

    public async ValueTask DisposeAsync()
    {
        // Anvil saves its state on SIGINT.
        _process.Signal("INT");
        await _process.EndAsync();
        _process.Dispose();
    }
}

[AttributeUsage(AttributeTargets.Method)]
internal sealed class AnvilFactAttribute : FactAttribute
{
    public AnvilFactAttribute() =>
        Skip = File.Exists(Anvil.Program)
            ? null
            : "Needs Node.js and the packages of tests/DemoFl.Tasks.Tests/Market/Node: run scripts/test-deps.";
}
