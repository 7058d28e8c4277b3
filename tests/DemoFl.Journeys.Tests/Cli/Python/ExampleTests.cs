using System.Buffers.Binary;
using System.Globalization;
using System.IO.Compression;
using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Manual;

namespace DemoFl.Cli.Tests.Python;

/// <summary>The package's examples run to their ends, on data of the same form and no meaning.</summary>
[Long]
public sealed partial class ExampleTests : FolderTests
{
    private static readonly string Examples = Path.Combine(Interpreter.Package, "examples");

    public ExampleTests() => HostedProgram.Use();

    [PythonFact("grpc", "google.protobuf", "sklearn")]
    public async Task BreastCancer_ThreeHospitals_TrainTogether()
    {
        WriteHospitals(Folder["data.csv"]);

        string output = await RunAsync("breast_cancer.py", "--data", Folder["data.csv"], "--parties", "3", "--rounds", "2");

        Assert.Contains("round   2  3 of 3 hospitals", output, StringComparison.Ordinal);
        Assert.Contains("together: ", output, StringComparison.Ordinal);
    }

    [PythonFact("grpc", "google.protobuf", "torch", "sklearn")]
    public async Task FedAvgCheck_BatchNormAndWarmUp_EqualFloat64Averaging()
    {
        // The script fails if an error exceeds its bound.
        string output = await RunAsync("fedavg_check.py", "batch-norm", "warm-up", "--rounds", "30");

        Assert.Matches(@"batch-norm .* accuracy (9[5-9]|100)\.", output);
        Assert.Matches("warm-up .* repeats 1 ", output);
    }

    [PythonFact("grpc", "google.protobuf", "torch")]
    public async Task Mnist_ThreeParties_TrainTogetherAndAreCompared()
    {
        WriteIdx("train", 120);
        WriteIdx("t10k", 40);

        string output = await RunAsync("mnist.py", "--data", Folder.Path, "--parties", "3", "--examples", "40", "--rounds", "2");

        Assert.Contains("round   2  3 of 3 parties", output, StringComparison.Ordinal);
        Assert.Contains("difference after 2 rounds: ", output, StringComparison.Ordinal);
    }

    [PythonFact("grpc", "google.protobuf", "torch", "pandas", "matplotlib")]
    public async Task Segmentation_FourSites_ReportTheirOwnDice()
    {
        // The script fails if a score differs from the direct computation.
        string output = await RunAsync("segmentation.py", "--out", Folder.Path);

        AssertPrintsQuote("north-alone", output);
        Assert.True(File.Exists(Folder["segmentation.png"]));
    }

    [PythonFact("grpc", "google.protobuf", "pandas")]
    public async Task ExternalControls_SponsorAndThreeHospitals_EqualThePooledFit()
    {
        string output = await RunAsync("external_controls.py", "--out", Folder.Path);

        Assert.Contains(new Tutorial("examples.md").Quote("hazard ratio"), output, StringComparison.Ordinal);
        Assert.True(File.Exists(Folder["external-controls.svg"]));
    }

    /// <summary>Compares with the output that the manual quotes, apart from the digits, which vary with PyTorch's version.</summary>
    internal static void AssertPrintsQuote(string part, string output)
    {
        string quote = new Tutorial("examples.md").Quote(part);
        Assert.Contains(Digit().Replace(quote, "0"), Digit().Replace(output, "0"), StringComparison.Ordinal);
    }

    /// <summary>Rows of the breast cancer table's form.</summary>
    internal static void WriteHospitals(string path)
    {
        var random = new Random(1);
        var rows = Enumerable.Range(0, 200).Select(i => string.Join(',', Enumerable.Range(0, 30)
            .Select(_ => (random.NextDouble() * (1 + (i % 2))).ToString(CultureInfo.InvariantCulture)).Append($"{i % 2}")));
        File.WriteAllLines(path, rows.Prepend("200,30,malignant,benign"));
    }

    private static Task<string> RunAsync(string script, params string[] arguments) =>
        Interpreter.RunAsync([Path.Combine(Examples, script), .. arguments]).SucceededAsync();

    /// <summary>Images of one brightness each, which is their label.</summary>
    private void WriteIdx(string part, int count)
    {
        byte[] images = new byte[16 + (count * 784)], labels = new byte[8 + count];
        BinaryPrimitives.WriteInt32BigEndian(images, 2051);
        BinaryPrimitives.WriteInt32BigEndian(labels, 2049);
        for (int i = 0; i < count; i++)
        {
            labels[8 + i] = (byte)(i % 10);
            images.AsSpan(16 + (i * 784), 784).Fill((byte)(25 * (i % 10)));
        }

        WriteGzip($"{part}-images-idx3-ubyte.gz", images);
        WriteGzip($"{part}-labels-idx1-ubyte.gz", labels);
    }

    private void WriteGzip(string name, byte[] content)
    {
        using var file = new GZipStream(File.Create(Folder[name]), CompressionLevel.Fastest);
        file.Write(content);
    }

    [GeneratedRegex(@"\d")]
    private static partial Regex Digit();
}
