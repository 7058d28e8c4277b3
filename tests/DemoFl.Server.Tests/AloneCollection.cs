namespace DemoFl.Relay.Tests;

/// <summary>Metrics are read for the whole process, so a service that stops beside these tests would retire their gauges.</summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
