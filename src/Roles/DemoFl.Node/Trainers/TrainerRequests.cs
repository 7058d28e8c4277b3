using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.V1;
using DemoFl.Wire;

namespace DemoFl.Node.Trainers;

/// <summary>Builds the messages of the trainer contract for one party and one job.</summary>
/// <param name="party">The node's name.</param>
/// <param name="job">The job, as the trainer is to see it.</param>
/// <param name="lastCommit">The newest model that the node had seen committed when it joined, or null.</param>
internal sealed class TrainerRequests(string party, JobTerms job, (RunId Run, Hash256 Model)? lastCommit)
{
    public TrainedRuns Trained { get; init; } = new();

    private IEnumerable<Tensor> Tensors => job.Tensors.Tensors.Select(tensor => TensorLists.ToWire(tensor.Name, tensor.Dimensions));

    /// <summary>Asks whether the trainer can do the job.</summary>
    public DescribeRequest Describe()
    {
        var request = JobWithoutTensors();
        request.Tensors.Add(Tensors);
        return request;
    }

    /// <summary>Begins a call in a round without differential privacy.</summary>
    public TrainHeader HeaderOf(RoundSpec spec)
    {
        var training = spec.Training;
        var plan = new LocalPlan
        {
            Stage = KindOf(spec).ToStage(),
            Epochs = (uint)training.Epochs,
            BatchSize = (uint)training.BatchSize,
            LearningRate = training.LearningRate,
            Momentum = training.Momentum,
            WeightDecay = training.WeightDecay,
            Proximal = training.Proximal,
            Config = spec.Details?.Config ?? "",
            Index = (uint)(spec.Details?.Index ?? 0),
            Rounds = (uint)(spec.Details?.Rounds ?? 0),
            Seed = PartySeed.Of(spec, party),
            Repeatable = training.IsRepeatable,
        };
        return HeaderOf(spec.Round, plan);
    }

    /// <summary>Begins a call under differential privacy. Its seed is random, because the server must not know the sample.</summary>
    public TrainHeader PrivateHeaderOf(RoundOrder order)
    {
        var noise = order.Noise!;
        var training = noise.Plan!;
        var plan = new LocalPlan
        {
            Epochs = (uint)training.Epochs,
            BatchSize = (uint)training.BatchSize,
            LearningRate = training.LearningRate,
            Momentum = training.Momentum,
            WeightDecay = training.WeightDecay,
            Proximal = training.Proximal,
            Config = training.Config,
            Index = (uint)order.Round.Value,
            Rounds = (uint)noise.Rounds,
            Seed = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong))),
        };
        if (noise.Unit != PrivacyUnit.Owner)
        {
            plan.Stage = TrainerCallKind.Gradients.ToStage();
            plan.SampleRate = noise.SampleRate;
            plan.Clip = noise.Clip;
        }

        return HeaderOf(order.Round, plan);
    }

    private static TrainerCallKind KindOf(RoundSpec spec) =>
        spec switch
        {
            { Purpose: RoundPurpose.Evaluation } => TrainerCallKind.Validate,
            { Training.Stage: TrainingStage.Means } => TrainerCallKind.Means,
            { Training.Stage: TrainingStage.Variances } => TrainerCallKind.Variances,
            _ => TrainerCallKind.Train,
        };

    private TrainHeader HeaderOf(Round round, LocalPlan plan)
    {
        var request = JobWithoutTensors();
        plan.TrainedBefore = Trained.HasTrainedBefore(request.Run, plan.Index);
        return new TrainHeader
        {
            Party = party,
            Model = job.Model,
            Round = round.Value,
            Plan = plan,
            Tensors = { Tensors },
            ByteLength = sizeof(float) * (ulong)job.Dimension,
            Job = request,
        };
    }

    /// <summary>Every call repeats the job, because the trainer may have restarted since it was asked.</summary>
    private DescribeRequest JobWithoutTensors()
    {
        // Each model of an evaluation job is a run of its own to the trainer.
        string run = job.CallKind == TrainerCallKind.Evaluate ? $"{job.Run}-{job.StartSha256}" : $"{job.Run}";
        var request = new DescribeRequest
        {
            Party = party,
            Model = job.Model,
            Run = run,
            AveragingKeys = { job.AveragingKeys },
            WantsScores = job.WantsScores,
            GivenKeys = { job.GivenKeys.GetValueOrDefault() },
            KnowsGivenKeys = job.GivenKeys is not null,
            StartSha256 = job.StartSha256,
            StartIsTrained = job.StartIsTrained,
            FrozenFingerprint = job.FrozenFingerprint,
            LastRun = lastCommit?.Run.ToString() ?? "",
            LastModelSha256 = lastCommit?.Model.ToString() ?? "",
        };
        TrainerCallKinds.Put(request, job.CallKind);
        return request;
    }
}
