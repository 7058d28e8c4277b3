using System.Runtime.InteropServices;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Sharing;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>
/// Runs a whole job in which some parties send poisoned updates. Training, encoding, aggregation and the server step are the production
/// code. Only the network and the masks, which cancel in the sum, are omitted.
/// </summary>
internal sealed class PoisonedRun
{
    private readonly Job _job;
    private readonly CancellationToken _cancellation;
    private readonly SortedDictionary<Hash256, (TrainingParty Training, RollCall RollCall)> _parties = [];

    private PoisonedRun(JobValues values, PoisoningAttack attack, int byzantine, CancellationToken cancellation)
    {
        _job = JobFactory.Make(values);
        _cancellation = cancellation;
        var data = JobFactory.Load(values).Data.Train;
        var spares = new SpareVectors();
        var parts = Partitioner.Split(data, values.Partition, values.Parties, values.Seed);
        PoisoningParty? honest = null;
        for (int i = 0; i < values.Parties; i++)
        {
            string name = $"party-{i + 1}";
            var examples = data.Subset(parts[i]);
            var (party, objection) = LocalParty.For(values.Model, data.Input, data.Classes, _job.Parameters.Length, examples);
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
            );
            var id = Hash256.Of(System.Text.Encoding.UTF8.GetBytes(name));
            _parties.Add(id, (training, new RollCall(watch)));
        }
    }

    /// <summary>Test error of the final model, in percent.</summary>
    /// <param name="values">The job.</param>
    /// <param name="attack">The attack to apply.</param>
    /// <param name="byzantine">Number of Byzantine parties.</param>
    /// <param name="cancellation">Checked in each round.</param>
    public static async Task<double> ErrorOfAsync(JobValues values, PoisoningAttack attack, int byzantine, CancellationToken cancellation)
    {
        var run = new PoisonedRun(values, attack, byzantine, cancellation);
        var last = await run.PlayAsync();
        return 100 * (1 - Evaluator.Evaluate(run._job.Model!, last.Parameters, run._job.HeldOut!, cancellation).Accuracy);
    }

    private async Task<TrainingState> PlayAsync()
    {
        var subject = _job.About;
        var rules = _job.Rules;
        var round = default(Round);
        SubjectState state = new TrainingState(
            MemoryMarshal.AsBytes(_job.Start.Span).ToArray(),
            0,
            new ClipState(rules.Encoding.Clip, 0),
            moments: null,
            judged: null
        );
        while (subject.Next(state) is NextStep.Ask { Question: var question })
        {
            round = round.Next;
            var parties = question.Exactly.IsEmpty ? [.. _parties.Keys.Select(id => new NodeId(id))] : question.Exactly;

            // The comparison of rules needs neither calibration nor the parties' metrics.
            var plain = question is TrainingQuestion training ? training with { Details = null, IsWide = false } : question;
            var order = plain.Order(rules, round, parties);
            state = subject.Take(state, order, await SumAsync(order, new Content(state.Content))).State;
        }

        return (TrainingState)state;
    }

    private async Task<RoundSum> SumAsync(RoundOrder order, Content content)
    {
        var sum = new RingVector((RingWidth)order.RingBits, order.Length);
        var lanes = new RingVector(RingWidth.Bits64, Lanes.Count);
        var answers = new List<IOpenAnswer>();
        foreach (var party in order.Participants)
        {
            var (training, rollCall) = _parties[party.Value];
            IPartySubject subject = order is RoundSpec ? training : rollCall;
            if (
                _parties
                    .Values.Select(p => order is RoundSpec ? p.Training.Objection(order) : p.RollCall.Objection(order))
                    .OfType<string>()
                    .FirstOrDefault() is
                { } objection
            )
            {
                throw new InvalidOperationException($"A party refuses round {order.Round}: {objection}.");
            }

            var answer = new OpenAnswer(order);
            (await subject.AnswerAsync(order, content, _cancellation)).Write(answer.Vector, answer.Counts);
            answers.Add(answer);
            if (order.IsInRing)
            {
                sum.Add(answer.Vector);
                lanes.Add(answer.Counts);
            }
        }

        return order.IsInRing ? new RoundSum(answers.Count, sum, lanes, []) : new RoundSum(answers.Count, null, null, answers);
    }

    private sealed class Content(ReadOnlyMemory<byte> bytes) : IRoundContent
    {
        public Task<ReadOnlyMemory<byte>> BytesAsync(CancellationToken cancellation) => Task.FromResult(bytes);

        public Task<(ReadOnlyMemory<float> Values, bool IsSpare)> ValuesAsync(CancellationToken cancellation) =>
            Task.FromResult(((ReadOnlyMemory<float>)MemoryMarshal.Cast<byte, float>(bytes.Span).ToArray(), false));
    }

    private sealed class OpenAnswer(RoundOrder order) : IOpenAnswer
    {
        public RingVector Vector { get; } = new(order.IsInRing ? (RingWidth)order.RingBits : RingWidth.Bits32, order.Length);

        public RingVector Counts { get; } = new(RingWidth.Bits64, Sharing.Lanes.Count);

        public ReadOnlySpan<byte> Lanes => Counts.Bytes;

        public void Read(Action<int, ReadOnlySpan<byte>> take) => take(0, Vector.Bytes);
    }
}
