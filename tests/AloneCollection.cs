namespace DemoFl.Tests;

/// <summary>
/// Tests that look at the whole process, such as its memory, threads or metrics, and so run while no other does. xunit finds a collection
/// only in the tests' own assembly, so each test project compiles this file.
/// </summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
