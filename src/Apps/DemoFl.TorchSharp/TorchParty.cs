using DemoFl.TorchSharp;
using TorchSharp.Modules;

namespace DemoFl.Sdk;

/// <summary>
/// A party that trains a TorchSharp module. Trainable parameters and floating-point buffers are averaged, under their names in
/// <c>state_dict()</c>. Frozen parameters and integer buffers stay with the party. Parties may share a module, which holds the final model
/// after a run or a join, and is unchanged after a failure.
/// </summary>
public sealed class TorchParty : Party
{
    private readonly ModuleTrainer _trainer;

    /// <summary>
    /// Trains on shuffled batches of the tensors' rows, as the plan says. The optimiser is made anew in each round, and is SGD by default.
    /// If the loss is the <c>call</c> of a TorchSharp loss, the history allows for its reduction, class weights and ignored targets.
    /// Any other function must return the mean over a batch's rows.
    /// </summary>
    public TorchParty(
        string name,
        nn.Module<Tensor, Tensor> module,
        Tensor inputs,
        Tensor targets,
        Func<Tensor, Tensor, Tensor> loss,
        (Tensor Inputs, Tensor Targets)? validation = null,
        Func<IEnumerable<Parameter>, RoundPlan, optim.Optimizer>? optimizer = null
    )
        : base(name, table: null)
    {
        ArgumentNullException.ThrowIfNull(module);
        var training = new BatchLoop(module, inputs, targets, loss, optimizer);
        _trainer = new ModuleTrainer(
            module,
            plan => training.Train(plan, Local),
            validation is var (rows, answers) ? new BatchLoop(module, rows, answers, loss, optimizer).Evaluate : null
        );
        Trainer = _trainer;
    }

    /// <summary>
    /// Trains and evaluates with your own loops. During a call, the module has the round's weights and the right mode, and a
    /// dispose scope collects new tensors. Make the optimiser inside the call, because its state is not restored with the module.
    /// </summary>
    public TorchParty(string name, nn.Module module, Func<RoundPlan, RoundSummary> train, Func<RoundPlan, RoundSummary>? evaluate)
        : base(name, table: null)
    {
        ArgumentNullException.ThrowIfNull(module);
        ArgumentNullException.ThrowIfNull(train);
        _trainer = new ModuleTrainer(module, train, evaluate);
        Trainer = _trainer;
    }

    /// <summary>Whether the party refuses a job that was made with other frozen weights. True by default.</summary>
    public bool CheckFrozen
    {
        get => _trainer.ChecksFrozen;
        init => _trainer.ChecksFrozen = value;
    }

    /// <summary>
    /// Tensors that never leave this party: names of tensors or submodules, with the wildcards * and ?. They continue from round to round,
    /// in memory, and the module gets them with the final model. A module that parties share gets only one party's.
    /// </summary>
    /// <exception cref="ArgumentException">A name matches no tensor.</exception>
    public IReadOnlyList<string> Local
    {
        get => _trainer.Local;
        init => _trainer.Local = value;
    }

    /// <summary>A module's averaged tensors and a fingerprint of its frozen ones, for <see cref="JobOptions.Start"/>.</summary>
    public static ModelWeights WeightsOf(nn.Module module) => WeightsOf(module, []);

    /// <summary>The start model for parties with these <see cref="Local"/> tensors.</summary>
    public static ModelWeights WeightsOf(nn.Module module, IReadOnlyList<string> local) => ModuleTrainer.Without(module, local).Start();

    /// <summary>Puts a result's model into a module. Frozen tensors that it lacks keep their values.</summary>
    /// <exception cref="ArgumentException">The model does not fit the module.</exception>
    public static void Load(nn.Module module, ModelWeights model) => Load(module, model, []);

    /// <summary>Puts a result's model into a module, whose <see cref="Local"/> tensors keep their values.</summary>
    /// <exception cref="ArgumentException">The model does not fit the module.</exception>
    public static void Load(nn.Module module, ModelWeights model, IReadOnlyList<string> local) =>
        ModuleTrainer.Without(module, local).Load(model);
}
