namespace DemoFl.Measurements.Figures.Compression;

/// <summary>Per-round results for one quantisation width.</summary>
/// <param name="Bits">32 for updates that are not compressed.</param>
/// <param name="Parties">All of them train in each round.</param>
/// <param name="PartyBytes">Mean cumulative bytes sent per party.</param>
/// <param name="Accuracy">Share of the test examples classified correctly.</param>
internal sealed record CompressionRun(int Bits, int Parties, IReadOnlyList<double> PartyBytes, IReadOnlyList<double> Accuracy);
