using System.Xml.Linq;

namespace DemoFl.Cli.Tests;

/// <summary>The folders of src are layers: a project references only those of its own folder and of earlier ones.</summary>
public sealed class LayerTests
{
    private static readonly string[] Layers = ["Core", "Data", "Tasks", "Roles", "Apps"];

    [Fact]
    public void Projects_Together_FillEachLayerAndNoOtherFolder() =>
        Assert.Equal(Layers.Order(), SourceProjects.Folders.Select(LayerOf).Distinct().Order());

    [Fact]
    public void Project_EveryReference_IsInItsLayerOrAnEarlierOne()
    {
        var forbidden =
            from folder in SourceProjects.Folders
            from reference in ReferencesOf(folder)
            where !Layers.Take(Layers.IndexOf(LayerOf(folder)) + 1).Contains(LayerOf(reference))
            select $"{Path.GetFileName(folder)} references {Path.GetFileName(reference)}";

        Assert.Empty(forbidden);
    }

    private static string LayerOf(string folder) => Directory.GetParent(folder)!.Name;

    private static IEnumerable<string> ReferencesOf(string folder) =>
        from reference in XDocument.Load(Directory.GetFiles(folder, "*.csproj").Single()).Descendants("ProjectReference")
        select Path.GetDirectoryName(Path.GetFullPath(reference.Attribute("Include")!.Value, folder))!;
}
