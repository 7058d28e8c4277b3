using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Trainers;
using DemoFl.V1;

namespace DemoFl.Sdk;

/// <summary>A party's instructions for one round. Create one yourself to test a trainer. Thread-safe.</summary>
public sealed class RoundPlan
{
    private readonly ConcurrentDictionary<string, bool> _read = [];

    /// <summary>The party's name.</summary>
    public string Party { get; init; } = "";

    /// <summary>Identifies the run. A function that keeps state of its own starts afresh when this changes.</summary>
    public string Run { get; init; } = "";

    /// <summary>The training round, from 1; a repeated one keeps its number. In an evaluation, the rounds that the model has had.</summary>
    public int Round { get; init; } = 1;

    /// <summary>The job's total of training rounds.</summary>
    public int Rounds { get; init; } = 1;

    /// <summary>The job's <c>lr</c>.</summary>
    public double LearningRate
    {
        get => Read(field);
        init;
    }

    /// <summary>The job's <c>epochs</c>.</summary>
    public int Epochs
    {
        get => Read(field);
        init;
    } = 1;

    /// <summary>The job's <c>batch</c>.</summary>
    public int BatchSize
    {
        get => Read(field);
        init;
    } = 1;

    /// <summary>The job's <c>momentum</c>.</summary>
    public double Momentum
    {
        get => Read(field);
        init;
    }

    /// <summary>The job's <c>weight-decay</c>.</summary>
    public double WeightDecay
    {
        get => Read(field);
        init;
    }

    /// <summary>FedProx's mu: the loss grows by mu / 2 times the squared distance from the weights as received.</summary>
    public double Proximal
    {
        get => Read(field);
        init;
    }

    /// <summary>The seed of this party's shuffles in this round. The server knows it, so it is not for privacy noise.</summary>
    public int Seed { get; init; }

    /// <summary>The job's <c>config</c>, as a JSON object.</summary>
    public JsonElement Config { get; init; } = JsonElement.Parse("{}");

    /// <summary>Whether the job has <c>curves</c>, so that an evaluation must set <see cref="RoundSummary.Scores"/>.</summary>
    public bool WantsScores { get; init; }

    /// <summary>Cancelled once nobody waits for this call any more. Check it in long loops.</summary>
    public CancellationToken CancellationToken { get; init; }

    /// <summary>Whether this is a local run with an explicit seed and no epsilon.</summary>
    internal bool IsRepeatable { get; private init; }

    internal TrainerCallKind Kind { get; private init; }

    /// <summary>Whether it evaluates the newest model of the node's last training run.</summary>
    internal bool EvaluatesLastModel { get; private init; }

    internal bool HasReadLearningRate => _read.ContainsKey(nameof(LearningRate));

    /// <summary>Whether the job is known to leave <c>lr</c> at its default.</summary>
    internal bool HasDefaultRate { get; private init; }

    /// <summary>Whether the party has trained in an earlier round of this run, also before its node restarted.</summary>
    internal bool HasTrainedBefore { get; private init; }

    /// <summary>Set by a trainer that validates with local tensors that it has never trained.</summary>
    internal bool HasUntrainedLocal { get; set; }

    internal static RoundPlan Of(TrainHeader header, CancellationToken cancellation)
    {
        var plan = header.Plan;
        var kind = TrainerCallKinds.FromWire(header);
        return new RoundPlan
        {
            Party = header.Party,
            Run = header.Job.Run,
            Round = (int)(plan.Index > 0 || kind.IsEvaluation() ? plan.Index : header.Round),
            Rounds = (int)plan.Rounds,
            LearningRate = plan.LearningRate,
            Epochs = (int)plan.Epochs,
            BatchSize = (int)plan.BatchSize,
            Momentum = plan.Momentum,
            WeightDecay = plan.WeightDecay,
            Proximal = plan.Proximal,
            Seed = (int)(plan.Seed % int.MaxValue),
            Config = JsonElement.Parse(plan.Config is "" ? "{}" : plan.Config),
            IsRepeatable = plan.Repeatable,
            WantsScores = header.Job.WantsScores,
            HasDefaultRate = header.Job.KnowsGivenKeys && !header.Job.GivenKeys.Contains(LocalTrainingKeys.LearningRate.Key),
            HasTrainedBefore = plan.TrainedBefore,
            Kind = kind,
            EvaluatesLastModel = kind == TrainerCallKind.Evaluate && header.Job.StartSha256 == header.Job.LastModelSha256,
            CancellationToken = cancellation,
        };
    }

    /// <summary>The job keys with an effect whose properties nobody has read yet.</summary>
    internal IEnumerable<(string Key, string Property)> Unread()
    {
        string[] read = [.. _read.Keys];
        (JobSetting Setting, string Property, double Value)[] all =
        [
            (LocalTrainingKeys.LearningRate, nameof(LearningRate), LearningRate),
            (LocalTrainingKeys.Epochs, nameof(Epochs), Epochs),
            (LocalTrainingKeys.Batch, nameof(BatchSize), BatchSize),
            (LocalTrainingKeys.Momentum, nameof(Momentum), Momentum),
            (LocalTrainingKeys.WeightDecay, nameof(WeightDecay), WeightDecay),
            (LocalTrainingKeys.Proximal, nameof(Proximal), Proximal),
        ];
        var unread = all.Where(key => key.Value != 0 && !read.Contains(key.Property));
        return unread.Select(key => (key.Setting.Key, key.Property));
    }

    private T Read<T>(T value, [CallerMemberName] string property = "")
    {
        // Unlike TryAdd, this takes no lock once the key is there, which matters in an inner loop.
        _read.GetOrAdd(property, true);
        return value;
    }
}
