namespace DemoFl.Measurements.Bench.LargeModels;

/// <summary>One federation of a <see cref="LargeModelSuite"/>. Its settings are further job keys, separated by spaces.</summary>
internal sealed record LargeModelCase(string Name, int Parameters, int Parties, int Rounds, string Settings = "")
{
    public int Servers { get; init; } = 1;

    /// <summary>Whether the run is also backed up and restored.</summary>
    public bool IsBackedUp { get; init; }
}
