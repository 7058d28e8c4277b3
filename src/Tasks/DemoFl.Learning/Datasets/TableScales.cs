namespace DemoFl.Learning;

/// <summary>Feature standardisation applied before a model: (value - mean) * factor.</summary>
/// <param name="Means">The mean of each feature.</param>
/// <param name="Factors">The factor of each feature; 0 for a constant column.</param>
internal sealed record TableScales(double[] Means, double[] Factors);
