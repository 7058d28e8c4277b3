using DemoFl.Learning;

namespace DemoFl.Node.Rounds;

/// <summary>
/// What one connection to a run leaves to the next: what the machine knows, what the sum it may still be asked for is made of, the server's newest word of
/// how far the run has come, and what a party holds it to.
/// </summary>
internal readonly record struct Recollection(NodeMemory Memory, OpenRound? Held, V1.RunHead? Head, TrainingWatch? Watch = null)
{
    /// <summary>An outage that has not ended, or null.</summary>
    public Decline? Outage { get; init; }

    /// <summary>Without the sum, whose bytes are cleared.</summary>
    public async Task<Recollection> ClearedAsync()
    {
        if (Held is not null)
        {
            await Held.DisposeAsync();
        }

        return this with { Memory = Memory with { Agreed = null }, Held = null };
    }
}
