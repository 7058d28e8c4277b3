using DemoFl.Diagnostics;

namespace DemoFl.Storage.Tests;

public sealed class MappedMemoryTests
{
    [LinuxFact]
    public void Scratch_OnlyWhereItTakesMemory_Warns()
    {
        using var tmpfs = TemporaryFolder.InMemory();
        List<string> warnings = [];
        DiagnosticSink.Current = new DiagnosticSink(warning => warnings.Add(warning.Text));

        MappedMemory.Scratch(9, [tmpfs["missing"], "/var/tmp", tmpfs.Path]);
        MappedMemory.Scratch(9, [tmpfs.Path]);
        MappedMemory.Scratch(9, [tmpfs["missing"]]);

        Assert.Collection(
            warnings,
            warning => Assert.Contains($"{tmpfs.Path} is a tmpfs", warning, StringComparison.Ordinal),
            warning => Assert.StartsWith("No scratch folder", warning, StringComparison.Ordinal)
        );
    }
}
