using System.Runtime.CompilerServices;
using DemoFl.Learning;

namespace DemoFl.Sdk;

/// <summary>
/// Lends a module to a party for each call, and restores it afterwards. Parties can therefore share a module, and no job leaves anything
/// to the next. Thread-safe.
/// </summary>
internal sealed class ModuleTrainer(nn.Module module, Func<RoundPlan, RoundSummary>? train, Func<RoundPlan, RoundSummary>? evaluate)
    : PartyTrainer
{
    /// <summary>Held during a seeded call, because the process has one default generator.</summary>
    private static readonly Lock Seeding = new();

    /// <summary>The checksums of the tensors that a job has left in a module. The next run may have new trainers.</summary>
    private static readonly ConditionalWeakTable<nn.Module, Dictionary<string, long>> Results = [];

    private readonly ModuleModes _modes = new(module);

    /// <summary>The party's integer buffers after its last two rounds of <see cref="_run"/>. The last round may be repeated.</summary>
    private readonly SortedList<int, Dictionary<string, long[]>> _counters = [];
    private string _run = "";

    public bool ChecksFrozen { get; set; } = true;

    public override bool Evaluates => evaluate is not null;

    public override bool HoldsResult() => Use(training: true, tensors =>
        {
            var byName = ModuleTensor.ByName(tensors);
            return Results.TryGetValue(module, out var left)
                && left.All(kept => byName.GetValueOrDefault(kept.Key)?.Checksum() == kept.Value);
        });

    /// <summary>A trainer without data, which only reads and loads weights.</summary>
    public static ModuleTrainer Without(nn.Module module) => new(module, train: null, evaluate: null);

    public override ModelWeights Start() => Use(training: true, tensors =>
        {
            var start = new ModelWeights { Metadata = { [ModelBuffers.BuffersKey] = "[]" } };
            foreach (var own in tensors.Where(own => own.IsShared))
            {
                start.Add(own.Name, ModuleTensor.FloatsOf(own.Value), own.Shape, isBuffer: !own.IsParameter);
            }

            if (start.Names is [])
            {
                throw new FederationException("The module has no tensor to average. Unfreeze some, or call RegisterComponents() in it.");
            }

            if (ChecksFrozen && FrozenFingerprint.Of(ModuleTensor.Absent(tensors, start.Names)) is { } fingerprint)
            {
                start.Metadata[ModelBuffers.FingerprintKey] = fingerprint;
            }

            return start;
        });

    public override string? Objection(OfferedJob job) =>
        Use(training: true, tensors =>
            ModuleTensor.Mismatch(tensors, job.Tensors) ?? (ChecksFrozen ? FrozenObjection(tensors, job) : null)
        );

    public override RoundSummary Train(ModelWeights weights, RoundPlan plan) => Lend(weights, plan, training: true, tensors =>
        {
            var constant = ModuleTensor
                .Absent(tensors, weights.Names)
                .Where(own => !own.IsCounter)
                .ToDictionary(own => own.Name, own => own.Checksum());
            module.zero_grad();
            var summary = plan.IsRepeatable ? Seeded(plan) : train!(plan);
            var after = ModuleTensor.ByName(ModuleTensor.AllOf(module));
            if (constant.Keys.FirstOrDefault(name => after[name].Checksum() != constant[name]) is { } changed)
            {
                throw new InvalidOperationException(
                    $"Training changed '{changed}', which the job does not average. Keep it constant, or add it to the start model."
                );
            }

            foreach (string name in weights.Names.ToArray())
            {
                weights[name] = after[name].Trained(weights[name]);
            }

            _counters[plan.Round] = after
                .Where(named => named.Value.IsCounter)
                .ToDictionary(named => named.Key, named => IntegersOf(named.Value.Value));
            if (_counters.Count > 2)
            {
                _counters.RemoveAt(0);
            }

            return summary;
        });

    public override RoundSummary Evaluate(ModelWeights weights, RoundPlan plan) =>
        Lend(weights, plan, training: false, _ => evaluate!(plan));

    public override void Load(ModelWeights model) => Use(training: true, tensors =>
        {
            if (ModuleTensor.Mismatch(tensors, model.Layout.Tensors) is { } mismatch)
            {
                throw new ArgumentException($"The model cannot be loaded: {mismatch}.", nameof(model));
            }

            Write(tensors, model, int.MaxValue);

            // Weights that the user loads are a deliberate start.
            Results.Remove(module);
            if (train is not null)
            {
                var byName = ModuleTensor.ByName(tensors);
                Results.Add(module, model.Names.ToDictionary(name => name, name => byName[name].Checksum()));
            }

            return model;
        });

    private static long[] IntegersOf(Tensor values) => values.detach().cpu().to_type(ScalarType.Int64).reshape(-1).data<long>().ToArray();

    private static string? FrozenObjection(ModuleTensor[] tensors, OfferedJob job)
    {
        string[] averaged = [.. job.Tensors.Select(shape => shape.Name)];
        if (job.FrozenFingerprint is "" && ModuleTensor.Absent(tensors, averaged).FirstOrDefault(FrozenFingerprint.Covers) is { } frozen)
        {
            DiagnosticSink.Report(
                TrainerCodes.FrozenWeightsUnchecked.Of(
                    $"The job neither averages nor compares frozen weights such as '{frozen.Name}'. "
                        + "Make its start model with TorchParty.WeightsOf, or set TorchParty.CheckFrozen to false."
                )
            );
        }

        if (FrozenFingerprint.Different(job.FrozenFingerprint, tensors).Except(averaged).FirstOrDefault() is not { } name)
        {
            return null;
        }

        string text =
            $"the frozen weights '{name}' differ from those of the start model; "
            + "load the same base model, or set TorchParty.CheckFrozen to false";
        if (!job.HasEpsilon)
        {
            return text;
        }

        // The weights may derive from the owner's data, so a refusal would tell the server about it.
        DiagnosticSink.Report(TrainerCodes.FrozenWeightsDiffer.Of(name, $"In this job, {text}."));
        return null;
    }

    private RoundSummary Seeded(RoundPlan plan)
    {
        lock (Seeding)
        {
            var generator = Generator.Default;
            var before = generator.get_state();
            generator.manual_seed(plan.Seed);
            try
            {
                return train!(plan);
            }
            finally
            {
                generator.set_state(before);
            }
        }
    }

    private T Use<T>(bool training, Func<ModuleTensor[], T> work)
    {
        lock (module)
        {
            using var scope = NewDisposeScope();
            return _modes.In(training, () => work(ModuleTensor.AllOf(module)));
        }
    }

    private RoundSummary Lend(ModelWeights weights, RoundPlan plan, bool training, Func<ModuleTensor[], RoundSummary> work) =>
        Use(training, tensors =>
        {
            if (_run != plan.Run)
            {
                _run = plan.Run;
                _counters.Clear();
            }

            // A frozen base can fill the machine, so it is copied only if the job overwrites it.
            var overwritten = weights.Names.ToHashSet();
            var originals = tensors
                .Where(own => !own.IsParameter || overwritten.Overlaps(own.Names))
                .ToDictionary(own => own.Name, own => own.Value.detach().clone());
            try
            {
                Write(tensors, weights, training ? plan.Round - 1 : plan.Round);
                return work(tensors);
            }
            finally
            {
                module.zero_grad();
                foreach (var own in ModuleTensor.AllOf(module).Where(own => originals.ContainsKey(own.Name)))
                {
                    own.Write(originals[own.Name]);
                }
            }
        });

    /// <summary>Loads a model, and the party's integer buffers as they were after so many rounds.</summary>
    private void Write(ModuleTensor[] tensors, ModelWeights model, int rounds)
    {
        var byName = ModuleTensor.ByName(tensors);
        foreach (var (name, values) in _counters.LastOrDefault(kept => kept.Key <= rounds).Value ?? [])
        {
            byName[name].Write(tensor(values).reshape(byName[name].Value.shape));
        }

        foreach (string name in model.Names)
        {
            byName[name].Write(model[name]);
        }
    }
}
