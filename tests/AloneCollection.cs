namespace DemoFl.Tests;

/// <summary>
/// Tests that look at the whole process, such as its memory, threads or metrics, and so run while no other does. xunit finds a collection
/// only in the tests' own assembly, so each project with such tests compiles this file.
/// </summary>
[CollectionDefinition(nameof(AloneCollection), DisableParallelization = true)]
public sealed class AloneCollection;
