namespace DemoFl.Tests;

/// <summary>Gives each test a folder in RAM, for tests whose sites would otherwise sync a disclosure log in every round.</summary>
public abstract class InMemoryFolderTests() : FolderTests(isInMemory: true);
