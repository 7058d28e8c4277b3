namespace DemoFl.Storage.Tests;

public sealed class MappedMemoryTests
{
    [LinuxFact]
    public void Scratch_OnlyWhereItTakesMemory_Warns()
    {
        using var tmpfs = TemporaryFolder.InMemory();
        List<string> warnings = [];
        MappedMemory.Warned += warnings.Add;

        MappedMemory.Scratch(9, [tmpfs["missing"], "/var/tmp", tmpfs.Path]);
        MappedMemory.Scratch(9, [tmpfs.Path]);
        MappedMemory.Scratch(9, [tmpfs["missing"]]);

        MappedMemory.Warned -= warnings.Add;
        Assert.Collection(
            warnings,
            warning => Assert.Contains($"{tmpfs.Path} is a tmpfs", warning, StringComparison.Ordinal),
            warning => Assert.StartsWith("No scratch folder", warning, StringComparison.Ordinal)
        );
    }
}
