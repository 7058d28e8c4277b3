namespace DemoFl.Tables;

/// <summary>One input feature of a model.</summary>
/// <param name="Name">Display name, such as <c>age</c> or <c>pain=typical</c>.</param>
/// <param name="Field">The schema's field that it comes from.</param>
/// <param name="IsMeasured">Whether its centre is computed from the owners' aggregated sums: true for numbers and booleans.</param>
/// <param name="IsScaled">Whether it is standardised to mean 0 and standard deviation 1.</param>
internal sealed record ModelInput(string Name, int Field, bool IsMeasured = false, bool IsScaled = false);
