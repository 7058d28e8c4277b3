using System.Security.Cryptography;

namespace DemoFl.Cli.Tests.Data;

public sealed class DataExampleTests : FolderTests
{
    /// <summary>The manual quotes results on exactly these rows.</summary>
    [Theory]
    [InlineData("north.csv", "1cf86ed4363d5202f0aace24eb71fa5582b25a3c82840a0b117617528bfee56b")]
    [InlineData("east.csv", "f9ac206471e56a632ef2ee0f0920cf9103c3d9f656f22cced90c4ed1b1f03af4")]
    [InlineData("south.csv", "efddd23efb22d5151ba589554181c6908087dd2a01207d2c3bd43e0192f1d448")]
    [InlineData("west.csv", "45ec1b30abe651675f7b015f964eb8a951027cff5e8f749dc9b02cc331352ed9")]
    [InlineData("new.csv", "fb0a591024cda41ead28e10b92f54e9f933b2bd32d3cc7ec38f0dff1344d2b28")]
    public async Task Example_Hospitals_WritesTheSameBytes(string name, string sha256)
    {
        var facts = await DataCommand.Create().FactsAsync("example", "hospitals", "--out", Folder["h"]);
        Assert.Contains(name, facts["files"]!.AsArray().Select(file => (string)file!["name"]!));
        Assert.Equal(sha256, Convert.ToHexStringLower(SHA256.HashData(await File.ReadAllBytesAsync(Folder["h", name]))));
    }

    [Fact]
    public async Task Example_FolderWithFiles_OverwritesNothing()
    {
        string own = Folder.Write("north.csv", "mine");
        await DataCommand.Create().RefusesAsync(["example", "hospitals", "--out", Folder.Path], ExitCode.Usage, "not empty");
        Assert.Equal("mine", await File.ReadAllTextAsync(own));
    }
}
