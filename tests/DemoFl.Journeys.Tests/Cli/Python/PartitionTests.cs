using System.Text.Json;

namespace DemoFl.Cli.Tests.Python;

[Slow]
public sealed class PartitionTests
{
    private const string Script = """
        import json, sys, demofl
        labels = [row * row % 7 for row in range(500)]
        print(json.dumps([demofl.partition(range(500), 23, scheme, labels=labels, seed=9) for scheme in sys.argv[1:]]))
        """;

    [PythonFact("grpc", "google.protobuf", "numpy")]
    public async Task Partition_InPython_GivesThePartsOfTheProgram()
    {
        string[] schemes =
        [
            "iid",
            "shards:3",
            "dirichlet:0.01",
            "dirichlet:0.5",
            "dirichlet:0.05:12",
            "dirichlet:4",
            "dirichlet-equal:0.001",
            "dirichlet-equal:9",
        ];
        var data = new Dataset(new InputShape(1, 1, 1), 7, new float[500], [.. Enumerable.Range(0, 500).Select(row => row * row % 7)]);

        string parts = await Interpreter.RunAsync(["-c", Script, .. schemes]).SucceededAsync();

        var expected = schemes.Select(scheme => Partitioner.SplitShuffled(data, scheme, 23, 9));
        Assert.Equal(expected, JsonSerializer.Deserialize<int[][][]>(parts)!);
    }
}
