using System.Text.Json;

namespace DemoFl.Measurements.Bench.Scale;

/// <summary>A process of light parties.</summary>
internal sealed class PartiesRole : IWorkerRole
{
    private readonly List<LightParty> _parties = [];
    private SemaphoreSlim? _turn;

    /// <param name="Server">Which server to join.</param>
    /// <param name="Count">How many parties.</param>
    /// <param name="Dimension">d.</param>
    /// <param name="AtATime">How many may move vectors at a time.</param>
    public sealed record Crowd(Uri Server, int Count, int Dimension, int AtATime);

    public Task<object>? Answer(string question, JsonElement about) => question switch
    {
        "join" => JoinAsync(about.Deserialize<Crowd>()!),
        "end" => EndAsync(),
        _ => null,
    };

    public ValueTask DisposeAsync()
    {
        _parties.ForEach(p => p.Dispose());
        _parties.Clear();
        _turn?.Dispose();
        return ValueTask.CompletedTask;
    }

    private async Task<object> JoinAsync(Crowd crowd)
    {
        var turn = _turn = new SemaphoreSlim(crowd.AtATime);
        var vector = new SharedVector(crowd.Dimension);
        await Rush.OpenAsync(0, crowd.Count, i => LightParty.JoinAsync(crowd.Server, $"party-{i}", vector, turn), _parties);
        return true;
    }

    private async Task<object> EndAsync()
    {
        await Task.WhenAll(_parties.Select(p => p.Work));
        await DisposeAsync();
        return true;
    }
}
