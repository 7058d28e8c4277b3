namespace DemoFl.Tests;

/// <summary>The product's projects, which lie in <c>src/LAYER/PROJECT</c>.</summary>
internal static class SourceProjects
{
    public static string[] Folders { get; } =
    [.. Directory.GetDirectories(Path.Combine(Repository.Root, "src")).SelectMany(layer => Directory.GetDirectories(layer, "DemoFl.*"))];

    public static string FolderOf(string project) => Folders.Single(folder => Path.GetFileName(folder) == project);
}
