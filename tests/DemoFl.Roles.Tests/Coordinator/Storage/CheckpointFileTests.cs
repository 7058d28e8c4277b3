using System.Security.Cryptography;

namespace DemoFl.Coordinator.Tests.Storage;

public sealed class CheckpointFileTests : FolderTests
{
    private static readonly ParameterLayout Layout = new([new TensorShape("w", [2])]);
    private static readonly float[] Values = [1, 2];

    private string Path => Folder["round-000001.safetensors"];

    [Fact]
    public void Write_EqualModels_AreEqualBytesThatNameTheFormat()
    {
        byte[] first = Written();
        Assert.Equal(first, Written());
        Assert.Equal("pt", CheckpointFile.Read(Path).Metadata["format"]);
    }

    [Fact]
    public void Read_FileOfTheFirstRelease_IsAsItsDigestSays()
    {
        var metadata = new Dictionary<string, string> { ["round"] = "1", ["schema"] = "1" };
        using (var content = new MemoryStream())
        {
            Safetensors.Write(content, Layout, Values, metadata);
            metadata["digest"] = Convert.ToHexStringLower(SHA256.HashData(content.ToArray()));
        }

        Safetensors.Write(Path, Layout, Values, metadata);

        var (_, values, read) = CheckpointFile.Read(Path);
        Assert.Equal(Values, values);
        Assert.Equal(metadata, read);
    }

    [Fact]
    public void WriteModel_Digest_IsTheHashOfTheHeaderAndOfTheValuesHash()
    {
        CheckpointFile.WriteModel(Path, Layout, Blob.CopyOf(Values), new Dictionary<string, string> { ["round"] = "1" });

        var (_, values, metadata) = CheckpointFile.Read(Path);
        using var content = new MemoryStream();
        Safetensors.Write(content, Layout, Values, metadata.Where(entry => entry.Key != "digest").ToDictionary());
        byte[] file = content.ToArray();
        byte[] digest = SHA256.HashData([.. file[8..^8], .. SHA256.HashData(file[^8..])]);

        Assert.Equal(Values, values);
        Assert.Equal(("2", Convert.ToHexStringLower(digest)), (metadata["schema"], metadata["digest"]));
    }

    [Theory]
    [InlineData("value")]
    [InlineData("round")]
    [InlineData("schema")]
    [InlineData("tensor")]
    public void Read_ModelWithOneChange_IsDamaged(string changed)
    {
        CheckpointFile.WriteModel(Path, Layout, Blob.CopyOf(Values), new Dictionary<string, string> { ["round"] = "7" });
        var (layout, values, read) = CheckpointFile.Read(Path);
        var metadata = new Dictionary<string, string>(read);
        switch (changed)
        {
            case "value":
                values[1] = MathF.BitIncrement(values[1]);
                break;
            case "tensor":
                layout = new ParameterLayout([new TensorShape("v", [2])]);
                break;
            default:
                metadata[changed] = "1";
                break;
        }

        Safetensors.Write(Path, layout, values, metadata);

        var refusal = Assert.Throws<InvalidDataException>(() => CheckpointFile.Read(Path));
        Assert.Contains("is damaged", refusal.Message, StringComparison.Ordinal);
    }

    private byte[] Written()
    {
        CheckpointFile.Write(Path, Layout, () => Values, new Dictionary<string, string> { ["round"] = "1" });
        return File.ReadAllBytes(Path);
    }
}
