using System.Text.Json;

namespace DemoFl.Measurements.Bench;

/// <summary>What one of the other processes is for.</summary>
internal interface IWorkerRole : IAsyncDisposable
{
    /// <summary>Answers a question of the first process; null when it does not know the question.</summary>
    Task<object>? Answer(string question, JsonElement about);
}
