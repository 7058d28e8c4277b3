namespace DemoFl.Wire.Tests;

/// <summary>A process remembers only the last round request that it read, which a test beside these would replace.</summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
