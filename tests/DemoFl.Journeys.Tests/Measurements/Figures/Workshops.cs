using DemoFl.Measurements.Figures;

namespace DemoFl.Measurements.Tests.Figures;

/// <summary>Folders for the figure tests.</summary>
internal static class Workshops
{
    /// <summary>The checked-in figures; read-only.</summary>
    public static Workshop CheckedIn { get; } =
        new(Path.Combine(Repository.Root, "docs", "figures"), "runs", DataSets: null, TextWriter.Null);

    public static Workshop In(TemporaryFolder folder) => new(folder.Path, folder["runs"], DataSets: null, TextWriter.Null);
}
