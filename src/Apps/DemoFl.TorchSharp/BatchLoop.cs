using DemoFl.Sdk;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>Runs a module over the rows of two tensors. The caller loads the module and sets its mode.</summary>
internal sealed class BatchLoop
{
    private readonly nn.Module<Tensor, Tensor> _module;
    private readonly Tensor _inputs;
    private readonly Tensor _targets;
    private readonly Func<Tensor, Tensor, Tensor> _loss;
    private readonly Func<IEnumerable<Parameter>, RoundPlan, optim.Optimizer> _optimizer;

    public BatchLoop(
        nn.Module<Tensor, Tensor> module,
        Tensor inputs,
        Tensor targets,
        Func<Tensor, Tensor, Tensor> loss,
        Func<IEnumerable<Parameter>, RoundPlan, optim.Optimizer>? optimizer
    )
    {
        ArgumentNullException.ThrowIfNull(inputs);
        ArgumentNullException.ThrowIfNull(targets);
        ArgumentNullException.ThrowIfNull(loss);
        if (inputs.shape is not [> 0 and var rows, ..] || targets.shape.FirstOrDefault() != rows)
        {
            throw new ArgumentException("Inputs and targets need the same number of rows, and at least one.", nameof(targets));
        }

        _module = module;
        _inputs = inputs;
        _targets = targets;
        _loss = loss;
        _optimizer = optimizer ?? Sgd;
    }

    /// <summary>Returns the figures of the last epoch.</summary>
    public RoundSummary Train(RoundPlan plan, IReadOnlyList<string> local)
    {
        Parameter[] trainable =
        [
            .. _module.parameters().Where(parameter => parameter.requires_grad).DistinctBy(parameter => parameter.Handle),
        ];
        var personal = ModuleTensor.AllOf(_module, local).Where(own => own.IsLocal).Select(own => own.Value.Handle);
        Parameter[] shared = [.. trainable.ExceptBy(personal, parameter => parameter.Handle)];
        Tensor[] received = plan.Proximal == 0 ? [] : [.. shared.Select(parameter => parameter.detach().clone())];
        using var optimizer = _optimizer(trainable, plan);
        OptimizerChecks.Check(optimizer, plan);
        bool trainsBatchNorm = ModuleModes
            .Layers(_module)
            .Any(layer => layer.Module.training && (layer.Module is BatchNorm || ModuleModes.IsScriptedNorm(layer.Module)));
        var random = new Random(plan.Seed);
        var tally = NewTally();
        long[] rows = Rows();
        for (int epoch = 0; epoch < plan.Epochs; epoch++)
        {
            random.Shuffle(rows);
            tally = NewTally();

            // A batch norm has no variance for one example.
            bool dropsLast = trainsBatchNorm && rows.Length > 1 && rows.Length % plan.BatchSize == 1;
            foreach (long[] batch in rows.SkipLast(dropsLast ? 1 : 0).Chunk(plan.BatchSize))
            {
                using var scope = NewDisposeScope();
                if (optimizer is LBFGS)
                {
                    optimizer.step(() => Backward(batch));
                }
                else
                {
                    Backward(batch);
                    optimizer.step();
                }
            }
        }

        return tally.For(rows.Length);

        Tensor Backward(long[] batch)
        {
            optimizer.zero_grad();
            var objective = Run(batch, tally, plan);
            foreach (var (parameter, start) in shared.Zip(received))
            {
                objective += (parameter - start).square().sum() * (plan.Proximal / 2);
            }

            objective.backward();
            return objective;
        }
    }

    public RoundSummary Evaluate(RoundPlan plan)
    {
        using var untracked = no_grad();
        var tally = NewTally();
        tally.KeepsScores = plan.WantsScores;
        foreach (long[] batch in Rows().Chunk(Math.Max(1, plan.BatchSize)))
        {
            using var scope = NewDisposeScope();
            Run(batch, tally, plan);
        }

        return tally.For(_inputs.shape[0]);
    }

    private static SGD Sgd(IEnumerable<Parameter> parameters, RoundPlan plan) =>
        optim.SGD(parameters, plan.LearningRate, momentum: plan.Momentum, weight_decay: plan.WeightDecay);

    private BatchTally NewTally() => new(_loss.Target as Loss<Tensor, Tensor, Tensor>);

    private long[] Rows()
    {
        int count = (int)_inputs.shape[0];
        return [.. Enumerable.Range(0, count).Select(row => (long)row)];
    }

    private Tensor Run(long[] batch, BatchTally tally, RoundPlan plan)
    {
        plan.CancellationToken.ThrowIfCancellationRequested();
        var device = _module.parameters().First().device;
        var target = BatchOf(_targets);
        var output = _module.call(BatchOf(_inputs));
        var loss = _loss(output, target);
        tally.Add(loss, output, target);
        return loss;

        Tensor BatchOf(Tensor all) => all.detach().index_select(0, tensor(batch, device: all.device)).to(device);
    }
}
