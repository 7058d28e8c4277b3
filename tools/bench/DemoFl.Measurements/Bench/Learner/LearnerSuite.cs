namespace DemoFl.Measurements.Bench.Learner;

/// <summary>The embedded learner against the processor's peak multiply-add throughput.</summary>
internal sealed class LearnerSuite : ISuite
{
    private const double Giga = 1e9;

    /// <summary>
    /// Prints PyTorch's seconds per step for the same network and batches. Uses channels-last, like ours, which is also its faster format.
    /// </summary>
    private const string PyTorch = """
        import sys, time, torch
        from torch import nn
        torch.set_num_threads(int(sys.argv[1]))
        network = nn.Sequential(
            nn.Conv2d(1, 32, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2), nn.Conv2d(32, 64, 5, padding=2), nn.ReLU(), nn.MaxPool2d(2),
            nn.Flatten(), nn.Linear(3136, 512), nn.ReLU(), nn.Linear(512, 10)).to(memory_format=torch.channels_last)
        images, labels = torch.randn(int(sys.argv[2]), 1, 28, 28), torch.randint(0, 10, (int(sys.argv[2]),))
        images = images.to(memory_format=torch.channels_last)
        descent, loss = torch.optim.SGD(network.parameters(), lr=0.01), nn.CrossEntropyLoss()
        for step in range(int(sys.argv[3])):
            begin = time.perf_counter()
            descent.zero_grad()
            loss(network(images), labels).backward()
            descent.step()
            print(time.perf_counter() - begin)
        """;

    public string Name => "learner";

    public async Task<IReadOnlyList<Row>> MeasureAsync(bool isQuick)
    {
        // Tiered compilation settles after about thirty runs.
        var (warmUps, pairs) = isQuick ? (0, 1) : (40, 41);
        using var cnn = new CnnSubject();
        var products = new ProductPasses(cnn.Model, CnnSubject.BatchSize);
        double dense = CnnSubject.DenseOperationsPerBatch;
        double run = CnnSubject.OperationsPerBatch * CnnSubject.Batches;
        List<Row> rows =
        [
            Measure("matmul", dense, products.Run, () => MultiplyAddPeak.Run(dense), Budget.AtLeast(0.6)),
            Measure("cnn-step", run, cnn.Train, () => MultiplyAddPeak.Run(run), Budget.AtLeast(0.85)),
            Measure("cnn-step-cores", run, cnn.TrainOnAllCores, cnn.Train, null),
        ];

        // The first steps are warm-up on both sides.
        double[] theirs =
        [
            .. (
                await PeerPython.RunAsync(PyTorch, $"{Environment.ProcessorCount}", $"{CnnSubject.BatchSize}", $"{warmUps + pairs}")
            ).Select(line => 1e3 * line[0]),
        ];
        if (theirs.Length > 0)
        {
            double[] ours = [.. Enumerable.Range(0, pairs).Select(_ => 1e3 * InTurn.SecondsOf(cnn.TrainOnAllCores) / CnnSubject.Batches)];
            rows.Add(Row.Compare("cnn-pytorch", "ms", ours, theirs[warmUps..], Budget.AtMost(1)));
        }

        return rows;

        Row Measure(string name, double operations, Action ours, Action reference, Budget? budget)
        {
            double[][] rates = InTurn.Run(
                warmUps,
                pairs,
                () => operations / InTurn.SecondsOf(ours) / Giga,
                () => operations / InTurn.SecondsOf(reference) / Giga
            );
            return Row.Compare(name, "GFLOP/s", rates[0], rates[1], budget);
        }
    }
}
