using DemoFl.Node;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Cli.Tests.Python;

/// <summary>The node's and the Python package's sides of shared memory, with each other.</summary>
[Slow]
public sealed class SharedMemoryTests : FolderTests
{
    private const int Window = SharedExchange.WindowBytes / sizeof(float);

    /// <summary>Its loss is the number of windows that it has open.</summary>
    private const string Trainer = """
        import os
        import demofl

        def windows():
            return sum("memfd:demofl-" in os.path.realpath(file.path) for file in os.scandir("/proc/self/fd"))

        class Trainer:
            def describe(self, job):
                return None

            def train(self, parameters, plan):
                return demofl.Update({name: array + 1 for name, array in parameters.items()}, 100, windows(), 0, 1)

            def evaluate(self, parameters, plan):
                return demofl.Evaluation(windows(), 0, int(parameters["w"][-1]))

        trainer = Trainer()
        """;

    [PythonFact("grpc", "google.protobuf", "numpy")]
    public async Task Train_ModelsAroundTheWindowsSize_ComeBackBitForBit()
    {
        Folder.Write("mine.py", Trainer);
        string address = $"unix:{Folder["socket"]}";
        using var python = Interpreter.Start("-m", "demofl", Folder["mine.py"], "--listen", address);
        await python.LineAsync(line => line.StartsWith("trainer ready", StringComparison.Ordinal));
        using var trainer = new ExternalTrainer("ada", TrainerAddress.Parse(address), NullLogger<ExternalTrainer>.Instance);

        foreach (int length in (int[])[100, Window - 1, Window, Window + 1, 2 * Window, (2 * Window) + 5])
        {
            var plan = new TrainingPlan(TrainingPlan.ExternalModel, length, 1, 1, 0.1, 0, 0, 7);
            var spec = new RoundSpec(
                default,
                new Round(1),
                default,
                Layout.Masked,
                default!,
                plan,
                [],
                3,
                TimeSpan.FromMinutes(10),
                default
            );
            var tensors = new ParameterLayout([new TensorShape("b", [3]), new TensorShape("w", [length - 3])]);
            var job = new JobTerms(plan.Model, default, 0, tensors, Layout.Masked, 3, 3);
            Assert.Null(await trainer.ObjectionAsync(job, CancellationToken.None));
            float[] model = [.. Enumerable.Range(0, length).Select(i => (float)i)];
            var evaluation = spec with { Details = new(RoundPurpose.Evaluation, 1, 1, 0) };

            var trained = await trainer.TrainAsync(model, spec, CancellationToken.None);
            var evaluated = await trainer.EvaluateAsync(model, evaluation, CancellationToken.None);

            Assert.True(model.SequenceEqual(Enumerable.Range(1, length).Select(i => (float)i)), $"{length} parameters");
            int windows = length > 100 ? 1 : 0;
            Assert.Equal((windows, windows, length), (trained.LossSum, evaluated.LossSum, evaluated.Evaluated));
        }
    }
}
