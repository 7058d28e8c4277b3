using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Learning;
using DemoFl.Sdk;

namespace DemoFl.TorchSharp;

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
    private readonly KeptTensors _kept = new();

    /// <summary>The hash of the final model that the kept tensors belong to, or null.</summary>
    private string? _result;

    public IReadOnlyList<string> Local
    {
        get;
        set
        {
            ArgumentNullException.ThrowIfNull(value);
            var names = module.state_dict().Keys;
            if (value.FirstOrDefault(pattern => !names.Any(name => ModuleTensor.Matches(pattern, name))) is { } unknown)
            {
                throw new ArgumentException($"The local name '{unknown}' matches no tensor. Use a name of state_dict().", nameof(value));
            }

            field = [.. value];
        }
    } = [];

    public bool ChecksFrozen { get; set; } = true;

    public override bool Evaluates => evaluate is not null;

    public override bool HoldsResult() => Use(training: true, tensors =>
        {
            var byName = ModuleTensor.ByName(tensors);
            return Results.TryGetValue(module, out var left)
                && left.All(kept => byName.GetValueOrDefault(kept.Key)?.Checksum() == kept.Value);
        });

    /// <summary>A trainer without data, which only reads and loads weights.</summary>
    public static ModuleTrainer Without(nn.Module module, IReadOnlyList<string> local) =>
        new(module, train: null, evaluate: null) { Local = local };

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

    public override string? Objection(OfferedJob job) => Use(training: true, tensors =>
        {
            ReportListed(tensors, job);
            return ModuleTensor.Mismatch(tensors, job.Tensors) ?? (ChecksFrozen ? FrozenObjection(tensors, job) : null);
        });

    public override RoundSummary Train(ModelWeights weights, RoundPlan plan) => Lend(weights, plan, training: true, tensors =>
        {
            var constant = ModuleTensor
                .Absent(tensors, weights.Names)
                .Where(own => !own.IsKept)
                .ToDictionary(own => own.Name, own => own.Checksum());
            module.zero_grad();
            var summary = plan.IsRepeatable ? Seeded(plan) : train!(plan);
            var after = ModuleTensor.ByName(ModuleTensor.AllOf(module, Local));
            if (constant.Keys.FirstOrDefault(name => after[name].Checksum() != constant[name]) is { } changed)
            {
                throw new InvalidOperationException(
                    $"Training changed '{changed}', which the job does not average. Keep it constant, or add it to the start model."
                );
            }

            foreach (string name in weights.Names.Where(name => !after[name].IgnoresJob).ToArray())
            {
                weights[name] = after[name].Trained(weights[name]);
            }

            Keep(after.Values.DistinctBy(own => own.Name), plan);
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
            _result = _kept.IsEmpty ? null : HashOf(model);

            // Weights that the user loads are a deliberate start.
            Results.Remove(module);
            if (train is not null)
            {
                var byName = ModuleTensor.ByName(tensors);
                Results.Add(module, model.Names.ToDictionary(name => name, name => byName[name].Checksum()));
            }

            return model;
        });

    private static void ReportListed(ModuleTensor[] tensors, OfferedJob job)
    {
        var names = job.Tensors.Select(shape => shape.Name).ToHashSet();
        ModuleTensor[] listed = [.. tensors.Where(own => names.Overlaps(own.Names))];
        string[] buffers = [.. listed.Where(own => own is { IsShared: true, IsTrained: false }).Select(own => $"'{own.Name}'")];
        if (buffers.Length > 0 && job.CallKind == TrainerCallKind.Train)
        {
            string text = $"The job averages the buffers {string.Join(", ", buffers)}. Name a party's own tensors in TorchParty.Local.";
            DiagnosticSink.Report(TrainerCodes.BuffersAveraged.Of(text));
        }

        if (listed.FirstOrDefault(own => own.IsLocal) is { } local)
        {
            string text = $"'{local.Name}' is local, but the job lists it. Give every party and TorchParty.WeightsOf the same local names.";
            DiagnosticSink.Report(TrainerCodes.LocalTensorsListed.Of(local.Name, text));
        }
    }

    private static string? FrozenObjection(ModuleTensor[] tensors, OfferedJob job)
    {
        string[] averaged = [.. job.Tensors.Select(shape => shape.Name)];
        bool isUnchecked = FrozenFingerprint.IsEmpty(job.FrozenFingerprint);
        if (isUnchecked && ModuleTensor.Absent(tensors, averaged).FirstOrDefault(FrozenFingerprint.Covers) is { } frozen)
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

    private void Keep(IEnumerable<ModuleTensor> tensors, RoundPlan plan)
    {
        ModuleTensor[] kept = [.. tensors.Where(own => own.IsKept)];
        if (plan.HasTrainedBefore && _kept.IsEmpty && kept.Any(own => own.IsLocal && own.Value.requires_grad))
        {
            throw new InvalidOperationException(
                "The local tensors of its earlier rounds were lost, as in a restart. Start the job again, and keep this process running."
            );
        }

        _kept.Keep(plan.Round, kept);
        _result = null;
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
            PretrainedEmbeddings.Register(module);
            return _modes.In(training, () => work(ModuleTensor.AllOf(module, Local)));
        }
    }

    private RoundSummary Lend(ModelWeights weights, RoundPlan plan, bool training, Func<ModuleTensor[], RoundSummary> work) =>
        Use(training, tensors =>
        {
            int rounds = training ? plan.Round - 1 : plan.Round;
            if (plan.Kind == TrainerCallKind.Evaluate)
            {
                rounds = KeptRoundsFor(weights, plan, tensors);
            }
            else
            {
                _kept.SwitchTo(plan.Run);
            }

            plan.HasUntrainedLocal = !training && _kept.After(rounds).Count == 0 && Array.Exists(tensors, IsLearned);

            // A frozen base can fill the machine, so it is copied only if the job overwrites it.
            var overwritten = weights.Names.ToHashSet();
            var mayChange = tensors.Where(own => !own.IsParameter || own.IsLocal || overwritten.Overlaps(own.Names));
            var originals = mayChange.ToDictionary(own => own.Name, own => own.Value.detach().clone());
            try
            {
                Write(tensors, weights, rounds);
                return work(tensors);
            }
            finally
            {
                module.zero_grad();
                foreach (var own in ModuleTensor.AllOf(module, Local).Where(own => originals.ContainsKey(own.Name)))
                {
                    own.Write(originals[own.Name]);
                }
            }
        });

    /// <summary>An evaluation job gets the last run's local tensors for that run's model, and otherwise the module's own.</summary>
    private int KeptRoundsFor(ModelWeights weights, RoundPlan plan, ModuleTensor[] tensors)
    {
        if (plan.EvaluatesLastModel || _result == HashOf(weights))
        {
            return int.MaxValue;
        }

        if (Array.Exists(tensors, own => own.IsLocal))
        {
            string text = $"{plan.Party} evaluates with the module's local tensors, which may not belong to this model.";
            DiagnosticSink.Report(TrainerCodes.LocalTensorsReset.Of(plan.Party, text));
        }

        return 0;
    }

    private static bool IsLearned(ModuleTensor own) => own.IsLocal && (!own.IsParameter || own.Value.requires_grad);

    private static string HashOf(ModelWeights model) =>
        string.Concat(model.Names.Select(name => Convert.ToHexString(SHA256.HashData(MemoryMarshal.AsBytes(model[name].AsSpan())))));

    /// <summary>Loads a model, and the party's own tensors as they were after so many rounds.</summary>
    private void Write(ModuleTensor[] tensors, ModelWeights model, int rounds)
    {
        var byName = ModuleTensor.ByName(tensors);
        foreach (var (name, values) in _kept.After(rounds))
        {
            byName[name].Write(values);
        }

        foreach (string name in model.Names.Where(name => !byName[name].IgnoresJob))
        {
            if (PretrainedEmbeddings.WouldLose(byName[name].Value, model[name]))
            {
                throw new FederationException(
                    $"The model has random values for the pretrained embedding '{name}'. "
                        + "Create the layer with freeze: true to use this model, or make a new start model."
                );
            }

            byName[name].Write(model[name]);
        }
    }
}
