namespace DemoFl.Measurements.Bench.Scale;

/// <summary>A federation that a server is to open.</summary>
/// <param name="Nodes">N: the first election waits for so many.</param>
/// <param name="Leaders">N_l.</param>
/// <param name="Dimension">d, the number of parameters.</param>
/// <param name="Rounds">Rounds to commit.</param>
/// <param name="Fraction">Of the nodes, selected each round.</param>
/// <param name="BeatMs">t_h in milliseconds.</param>
/// <param name="VectorMemory">Bytes of received vectors that stay in memory.</param>
internal sealed record FederationOrder(
    int Nodes, int Leaders, int Dimension = 8, int Rounds = 1, double Fraction = 1, int BeatMs = 500, long VectorMemory = 1L << 30)
{
    /// <summary>How updates reach the sum.</summary>
    public Layout Layout { get; init; } = Layout.Masked;
}
