using System.Runtime.InteropServices;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;

namespace DemoFl.Learning.Tests.Subjects.Training;

/// <summary>Parties that train on synthetic digits, and compress their updates.</summary>
internal sealed class CompressingParties
{
    private readonly CoordinatorRules _rules;
    private readonly Model _model;
    private readonly TrainTest _data;
    private readonly TrainingRun _run;
    private readonly Func<TrainingParty>[] _make;

    /// <param name="bits">8 or 16, or 0 for 32 bits that are not compressed.</param>
    /// <param name="parties">The number of parties, all selected in each round.</param>
    /// <param name="rounds">The number of rounds.</param>
    /// <param name="model">The model specification.</param>
    /// <param name="clip">The initial clipping bound.</param>
    public CompressingParties(int bits, int parties, int rounds, string model = "mlp:32", double clip = 0.5)
    {
        _data = Learning.Datasets.Load($"generated:train={parties * 100},test=2000");
        _model = Learning.Models.Parse(model, _data.Train.Input, _data.Train.Classes);
        var encoding = new EncodingRules(bits == 0 ? 32 : bits, clip, 1000, Lanes.LossFractionBits, 1.0 / 1024, 1024)
        {
            IsRotated = bits > 0,
        };
        _rules = new CoordinatorRules(
            new RunId(1),
            3,
            ElectionMode.First,
            default,
            default,
            parties,
            1,
            3,
            Layout.Masked,
            encoding,
            new TrainingPlan(model, _model.Layout.Length, 1, 32, 0.05, 0, 0, 1),
            TimeSpan.FromSeconds(1),
            TimeSpan.FromSeconds(1),
            rounds
        );
        _run = new TrainingRun(_rules, _model, _data.Test);
        _make = [.. Partitioner.Split(_data.Train, "iid", parties, 1).Select(part => MakerOf(_data.Train.Subset(part)))];
    }

    /// <summary>Whether parties lose their error-feedback residual, as after a restart.</summary>
    public bool Forgets { get; init; }

    /// <summary>Whether parties join again after each round, as when jobs take turns.</summary>
    public bool Reconnects { get; init; }

    /// <summary>A per-parameter function that replaces training, or null.</summary>
    public Func<float, float>? Train { get; init; }

    /// <summary>The total change of each parameter.</summary>
    public IReadOnlyList<float> Moved { get; private set; } = [];

    /// <summary>Runs training and returns the final test accuracy.</summary>
    public async Task<double> PlayAsync()
    {
        float[] start = _model.Initialise(1);
        SubjectState state = new TrainingState(
            MemoryMarshal.AsBytes(start.AsSpan()).ToArray(),
            0,
            new ClipState(_rules.Encoding.Clip, 0),
            moments: null,
            judged: null
        );
        var federation = new DirectFederation(_run) { Rules = _rules };
        foreach (var (site, make) in _make.Index())
        {
            var party = make();
            federation.Sites.Join(site, _ => Forgets || Reconnects ? make() : party);
        }

        state = await federation.FinishAsync(state);
        Moved = [.. ((TrainingState)state).Parameters.ToArray().Zip(start, (now, before) => now - before)];
        return _run.Show(state).HeldOut.Accuracy;
    }

    private Func<TrainingParty> MakerOf(Dataset examples)
    {
        var trainer = new LocalTrainer(_model, examples);
        var spares = new SpareVectors();
        TrainingWatch? watch = null;
        return () =>
        {
            watch = new TrainingWatch(Forgets ? null : watch);
            return new TrainingParty((parameters, round, stop) => Task.FromResult(Answer(parameters.Span, round, stop)), watch, spares);
        };

        TrainingResult Answer(Span<float> parameters, RoundSpec round, CancellationToken stop)
        {
            if (Train is null)
            {
                return trainer.Train(parameters, new TrainingSettings(1, 32, 0.05f), round.Round.Value, stop);
            }

            foreach (ref float parameter in parameters)
            {
                parameter = Train(parameter);
            }

            return new TrainingResult(examples.Count, 0, 0, examples.Count);
        }
    }
}
