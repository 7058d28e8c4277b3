using System.Text.Json.Nodes;

namespace DemoFl.Cli.Commands.Plan;

/// <summary>A node's bytes in a round without a dropout, and its upload plus download time.</summary>
internal sealed record RoundTransfer(long BytesUp, long BytesDown, double Seconds);

/// <summary>A compression setting and its cost per party and round.</summary>
/// <param name="Compress">The value of the job's <c>compress</c> key.</param>
/// <param name="Bits">Bits per parameter.</param>
/// <param name="Party">The transfers of a party that does not lead.</param>
/// <param name="Busiest">The transfers of a party that also leads, if the job has leaders.</param>
/// <param name="Objection">The reason that the job cannot use this setting, or null.</param>
internal sealed record CompressionChoice(string Compress, int Bits, RoundTransfer Party, RoundTransfer Busiest, string? Objection)
{
    /// <summary>Extra seconds per round that are acceptable to avoid coarser quantisation.</summary>
    private const double Patience = 1;

    /// <summary>Picks the most precise setting within <c>Patience</c> of the fastest.</summary>
    public static CompressionChoice Best(IReadOnlyList<CompressionChoice> ways)
    {
        var possible = ways.Where(w => w.Objection is null).ToArray();
        double fastest = possible.Select(w => w.Busiest.Seconds).DefaultIfEmpty().Min();
        var fastEnough = possible.Where(w => w.Busiest.Seconds <= fastest + Patience);
        return fastEnough.MaxBy(w => w.Bits)!;
    }

    public JsonObject ToJson() =>
        new()
        {
            ["compress"] = Compress,
            ["bits"] = Bits,
            ["partyBytesUp"] = Party.BytesUp,
            ["partyBytesDown"] = Party.BytesDown,
            ["roundSeconds"] = Party.Seconds,
            ["busiestBytesUp"] = Busiest.BytesUp,
            ["busiestBytesDown"] = Busiest.BytesDown,
            ["busiestSeconds"] = Busiest.Seconds,
            ["objection"] = Objection,
        };
}
