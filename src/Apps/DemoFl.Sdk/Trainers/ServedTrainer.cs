using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Trainers;
using DemoFl.V1;
using DemoFl.Wire.Connections;
using Grpc.Core;

namespace DemoFl.Sdk;

/// <summary>Answers a node's calls with a party's trainer, and warns of the slips that only this side can see.</summary>
internal sealed class ServedTrainer(string name, PartyTrainer trainer, Trainers host) : IInProcessTrainer
{
    private JobChecks _checks = new("");

    public string Name => name;

    public async Task<TrainerDescription> DescribeAsync(DescribeRequest request, CancellationToken cancellation)
    {
        var kind = TrainerCallKinds.FromWire(request);
        if (kind == TrainerCallKind.Gradients)
        {
            return new TrainerDescription { Objection = "a C# trainer cannot clip each example's gradient; set unit to owner in the job" };
        }

        var job = new OfferedJob(ShapesOf(request.Tensors), request.FrozenFingerprint, HasEpsilon(request), kind);
        try
        {
            string? objection = await host.InTurnAsync(name, () => trainer.Objection(job), cancellation);
            uint kept = trainer.TakesTurns ? PartyTrainer.KeptRuns : 0u;
            return new TrainerDescription
            {
                Objection = objection ?? "",
                Evaluates = trainer.Evaluates,
                KeptJobs = kept,
            };
        }
        catch (Exception e) when (!cancellation.IsCancellationRequested)
        {
            host.Call.TrainerFailure = e;
            return new TrainerDescription { Objection = $"{e.GetType().Name}: {e.Message}" };
        }
    }

    public DirectExchange ExchangeWithin(TimeSpan deadline) =>
        (header, model, answer, cancellation) => ExchangeAsync(header, model, answer, deadline, cancellation);

    /// <summary>A party without examples only sits the round out.</summary>
    public void Rejected(Protocol.DeclineCause cause, string reason)
    {
        if (cause != Protocol.DeclineCause.NoExamples)
        {
            host.Fail($"An answer cannot be used: {reason}.", cause: null);
        }
    }

    private static bool HasEpsilon(DescribeRequest job) => job.AveragingKeys.Contains(PrivateJob.Epsilon.Key);

    private static TensorShape[] ShapesOf(IEnumerable<Tensor> tensors) =>
        [.. tensors.Select(tensor => new TensorShape(tensor.Name, [.. tensor.Dimensions.Select(length => (int)length)]))];

    private async Task<TrainSummary?> ExchangeAsync(
        TrainHeader header,
        ReadOnlyMemory<float> model,
        Memory<float> answer,
        TimeSpan deadline,
        CancellationToken cancellation
    )
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline.TotalMilliseconds < int.MaxValue ? deadline : Timeout.InfiniteTimeSpan);
        var plan = RoundPlan.Of(header, limit.Token);
        bool isEvaluation = plan.Kind.IsEvaluation();

        // A copy, because a trainer may outlast this call.
        var weights = new ModelWeights().With(ShapesOf(header.Tensors), model.Span);
        try
        {
            var summary = await host.InTurnAsync(
                name,
                () => isEvaluation ? trainer.Evaluate(weights, plan) : trainer.Train(weights, plan),
                limit.Token
            ) ?? throw new InvalidOperationException("It returned null. Return a RoundSummary.");
            if (weights.Names.Count > header.Tensors.Count)
            {
                throw new InvalidOperationException($"It set the tensor '{weights.Names[^1]}', which the job's start model does not have.");
            }

            _checks = _checks.Run == plan.Run ? _checks : new JobChecks(plan.Run);
            if (!isEvaluation)
            {
                CheckTraining(header.Job, plan, summary, weights, model.Span);
                weights.CopyTo(answer.Span);
            }

            var sent = summary.ToWire(isEvaluation);
            sent.UntrainedLocal = plan.HasUntrainedLocal;
            return sent;
        }
        catch (Exception) when (limit.IsCancellationRequested)
        {
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, ""));
        }
        catch (Exception e)
        {
            host.Fail($"The trainer of {name} failed in round {plan.Round}: {e.Message}", e);
            throw new RpcException(new Status(StatusCode.Internal, e.Message));
        }
    }

    private void CheckTraining(DescribeRequest job, RoundPlan plan, RoundSummary summary, ModelWeights trained, ReadOnlySpan<float> before)
    {
        if (summary.Examples < 1)
        {
            return;
        }

        // A trainer may keep the settings that it read in the first round.
        var unread = plan.Round == 1 ? plan.Unread() : [];
        foreach (var (key, property) in unread.Where(setting => job.GivenKeys.Contains(setting.Key)))
        {
            string text = $"The job sets {key}, which the trainer ignores. Use RoundPlan.{property} there, or leave {key} out of the job.";
            DiagnosticSink.Report(TrainerCodes.TrainerIgnoresKey.Of(key, text));
        }

        // A warm-up may leave the first of several rounds without a step.
        _checks.HasChanged = _checks.HasChanged || HasChanged(trained, before);
        _checks.FirstRound ??= plan.Round;
        if (!_checks.HasChanged && (plan.Rounds == 1 || plan.Round != _checks.FirstRound))
        {
            RefuseUnchanged(job, summary);
        }
    }

    /// <summary>Only warns if the party has nothing to learn, if its user expects it, or if a failure would tell of its data.</summary>
    private void RefuseUnchanged(DescribeRequest job, RoundSummary summary)
    {
        const string Finding =
            "returns the weights that it received, so its data does not reach the model. Train those weights, and not a copy of them.";
        var code = TrainerCodes.WeightsUnchanged;
        bool fitsPerfectly = summary.Loss == 0 || summary.Accuracy == 1;
        bool isExpected = host.Call.IgnoredCodes.Contains(code.Name);
        if (!fitsPerfectly && !isExpected && !HasEpsilon(job))
        {
            throw new InvalidOperationException($"It {Finding} For a party that is meant to be idle, ignore the warning {code.Name}.");
        }

        DiagnosticSink.Report(code.Of(name, $"The trainer of {name} {Finding}"));
    }

    /// <summary>Running statistics do not count, because a forward pass changes them even if the optimiser has another module.</summary>
    private static bool HasChanged(ModelWeights trained, ReadOnlySpan<float> received)
    {
        var layout = trained.Layout;
        foreach (var (tensor, range) in trained.Names.Zip(layout.Ranges()))
        {
            if (!layout.Buffers.Names.Contains(tensor) && !received[range].SequenceEqual(trained[tensor]))
            {
                return true;
            }
        }

        return layout.Buffers.Names.Count == trained.Names.Count;
    }

    private sealed record JobChecks(string Run)
    {
        public bool HasChanged { get; set; }
        public int? FirstRound { get; set; }
    }
}
