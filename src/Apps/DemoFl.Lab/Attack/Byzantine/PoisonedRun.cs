using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Learning.Direct;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>
/// The parties of a job in which some send poisoned updates. Training, encoding, aggregation and the server step are the production
/// code. Only the network and the masks, which cancel in the sum, are omitted.
/// </summary>
internal sealed class PoisonedRun : DirectParties
{
    private readonly List<(string Name, TrainingParty Training, RollCall RollCall)> _parties = [];

    private PoisonedRun(JobValues values, Job job, PoisoningAttack attack, int byzantine)
    {
        var data = JobFactory.Load(values).Data.Train;
        var spares = new SpareVectors();
        var parts = Partitioner.Split(data, values.Partition, values.Parties, values.Seed);
        PoisoningParty? honest = null;
        for (int i = 0; i < values.Parties; i++)
        {
            string name = $"party-{i + 1}";
            var examples = data.Subset(parts[i]);
            var (party, objection) = LocalParty.For(values.Model, data.Input, data.Classes, job.Parameters.Length, examples);
            if (party is null)
            {
                throw new CliException($"{objection}.");
            }

            bool isHonest = i < values.Parties - byzantine;
            var trainer = new PoisoningParty(name, party, isHonest ? PoisoningAttack.None : attack, honest);
            honest ??= trainer;
            var watch = new TrainingWatch();
            var training = new TrainingParty(
                (parameters, round, stop) => Task.FromResult(trainer.Train(parameters.Span, round, stop)),
                watch,
                spares
            )
            {
                Tensors = job.Parameters,
            };
            _parties.Add((name, training, new RollCall(watch)));
        }

        // As with real keys, the order of the ids says nothing about who attacks.
        _parties.Sort((one, other) => HashOf(one.Name).CompareTo(HashOf(other.Name)));
    }

    public override int Count => _parties.Count;

    /// <summary>Test error of the final model, in percent.</summary>
    /// <param name="values">The job.</param>
    /// <param name="attack">The attack to apply.</param>
    /// <param name="byzantine">Number of Byzantine parties.</param>
    /// <param name="cancellation">Checked in each round.</param>
    public static async Task<double> ErrorOfAsync(JobValues values, PoisoningAttack attack, int byzantine, CancellationToken cancellation)
    {
        var job = JobFactory.Make(values);
        var parties = new PoisonedRun(values, job, attack, byzantine);
        float[] trained = await UnstoredRun.TrainAsync(job.Rules, job.About, job.Start, parties, cancellation);
        return 100 * (1 - Evaluator.Evaluate(job.Model!, trained, job.HeldOut!, cancellation).Accuracy);
    }

    public override string NameOf(int party) => _parties[party].Name;

    public override IPartySubject SubjectOf(int party, RoundOrder order) =>
        order is RoundSpec ? _parties[party].Training : _parties[party].RollCall;

    /// <summary>One at a time, because a copying attack uses another party's trainer.</summary>
    public override async Task ForEachAsync(IReadOnlyList<int> parties, Func<int, Task> work, CancellationToken cancellation)
    {
        foreach (int party in parties)
        {
            await work(party);
        }
    }

    private static Hash256 HashOf(string name) => Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name));
}
