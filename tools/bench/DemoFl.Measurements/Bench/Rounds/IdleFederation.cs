using DemoFl.Learning;
using DemoFl.Measurements.Federations;
using DemoFl.Node;
using DemoFl.Relay;

namespace DemoFl.Measurements.Bench.Rounds;

/// <summary>A server and its nodes, a connection each, in this process; nobody trains.</summary>
/// <param name="Nodes">n: all take part in every round.</param>
/// <param name="Parameters">d.</param>
/// <param name="Layout">The aggregation mode.</param>
/// <param name="RingBits">k.</param>
internal sealed record IdleFederation(int Nodes, int Parameters, Layout Layout, int RingBits = 32)
{
    /// <summary>N_l, where there are any.</summary>
    public const int Leaders = 3;

    /// <summary>Whether the job averages exactly, as a job file does by default, instead of clipping.</summary>
    public bool IsExact { get; init; }

    /// <summary>The number of equally long tensors.</summary>
    public int Tensors { get; init; } = 1;

    /// <summary>Measures consecutive rounds.</summary>
    /// <param name="warmUps">Unmeasured initial rounds, for the JIT and the flow-control windows.</param>
    /// <param name="rounds">Measured rounds.</param>
    public async Task<Cost[]> MeasureAsync(int warmUps, int rounds)
    {
        await using var paced = await PacedFederation.StartAsync(this, warmUps + rounds);
        return (await InTurn.RunAsync(warmUps, rounds, paced.RoundAsync))[0];
    }

    /// <summary>Runs the given number of rounds.</summary>
    /// <exception cref="MeasurementException">The run failed.</exception>
    public async Task RunAsync(int rounds, Watch watch)
    {
        var rules = LocalFederation.RulesOf(Nodes, rounds, TrainingPlan.ExternalModel, Parameters);
        rules = rules with
        {
            Leaders = Leaders,
            Layout = Layout,
            Encoding = rules.Encoding with { RingBits = RingBits },
            Options = IsExact ? new TrainingOptions(Tensors) : null,

            // A leader starved of CPU on the shared machine must not time out.
            Care = LeaderCare.Default with
            {
                Heartbeat = TimeSpan.FromMinutes(1),
                Tenure = 0,
            },
        };
        var tensors = Enumerable.Range(0, Tensors).Select(t => new TensorShape($"w{t}", [Parameters / Tensors]));
        var job = new Job($"{this}", new ParameterLayout(tensors), new float[Parameters], rules);
        var trainers = Enumerable.Range(1, Nodes).ToDictionary(i => $"node-{i}", ITrainer (_) => new IdleTrainer { Moves = IsExact });
        if (await LocalFederation.RunAsync(job, trainers, watch, CancellationToken.None) is { } failure)
        {
            throw new MeasurementException($"The run failed: {failure}");
        }
    }
}
