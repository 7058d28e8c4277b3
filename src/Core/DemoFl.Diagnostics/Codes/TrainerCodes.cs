using static DemoFl.Diagnostics.DiagnosticAudience;

namespace DemoFl.Diagnostics;

/// <summary>The codes of C# trainers and of the Python package, which uses them by name.</summary>
internal static class TrainerCodes
{
    public static readonly DiagnosticCode WeightsUnchanged = new(
        "weights-unchanged",
        Owner,
        "A trainer returns the weights that it received, in a job's only round or in its first two. Its round fails, unless it reports a "
            + "perfect fit, the job has an epsilon, or you ignore this code because the party is meant to be idle.",
        "Train the model that DemoFl loads and not a copy of it, and give that model's parameters to the optimiser."
    );

    public static readonly DiagnosticCode TrainerIgnoresKey = new(
        "trainer-ignores-key",
        Owner,
        "The job sets a key that the trainer does not use, such as `lr` in a loop that never reads the plan's learning rate.",
        "Use the plan's value in the trainer, or leave the key out of the job."
    );

    public static readonly DiagnosticCode WeightDecayKept = new(
        "weight-decay-kept",
        Owner,
        "The job sets `weight-decay` to 0, which stands for the default, so the optimiser or the estimator keeps its own penalty.",
        "Leave the key out. To train without a penalty, turn it off in the optimiser or the estimator."
    );

    public static readonly DiagnosticCode MetricsUnlisted = new(
        "metrics-unlisted",
        Owner,
        "The trainers report metrics that the job does not list, so the history lacks them.",
        "List them in the key `metrics`, or set it to `none`."
    );

    public static readonly DiagnosticCode StartAlreadyTrained = new(
        "start-already-trained",
        Owner,
        "The run starts from the model that an earlier run left in a trainer or a Flower client.",
        "Make a new model for each run, or give the start model explicitly to continue training."
    );

    public static readonly DiagnosticCode TrainerStillBusy = new(
        "trainer-still-busy",
        Owner,
        "A trainer had not returned from a cancelled call when the run ended, so its model may hold one party's local training.",
        "Load a checkpoint before you use the model, and let the trainer check the plan for cancellation."
    );

    public static readonly DiagnosticCode PartiesTrainAlone = new(
        "parties-train-alone",
        Owner,
        "A simulation cannot vectorise the local training of its PyTorch parties, and is slower for it. The result is unaffected.",
        "Remove the cause that the note names, or pass together=False."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode FrozenWeightsUnchecked = new(
        "frozen-weights-unchecked",
        Owner,
        "The model has tensors that the job neither averages nor compares with those of the start model. Causal masks and position "
            + "numbers do not count, and a local run in Python compares its parties' tensors itself.",
        "Write the start model with the trainer, or load the same values at every party and turn the check of frozen weights off."
    );

    public static readonly DiagnosticCode FrozenWeightsDiffer = new(
        "frozen-weights-differ",
        Owner,
        "A party's frozen weights differ from the start model's. Under an epsilon it trains anyway, because a refusal "
            + "would tell the server.",
        "Load the same base model at every party, or turn the check of frozen weights off."
    );

    public static readonly DiagnosticCode ClassesDiffer = new(
        "classes-differ",
        Owner,
        "A trainer's classes may not be the start file's. Classes that evidently differ are refused, except under an epsilon if their "
            + "names come from the owner's data.",
        "Give every party, and the trainer that writes the start file, the same class names in the same order."
    );

    public static readonly DiagnosticCode ClassesUnchecked = new(
        "classes-unchecked",
        Owner,
        "Only one of the trainer and the start file names its classes, so they are not compared.",
        "Give `classes=` to every trainer, including the one that writes the start file."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode StateNotAveraged = new(
        "state-not-averaged",
        Owner,
        "A module has trainable parameters or extra state that are not tensors of its `state_dict()`, so they stay with their party.",
        "Make them tensors of `state_dict()`, or name them in `local=`."
    );

    public static readonly DiagnosticCode BuffersAveraged = new(
        "buffers-averaged",
        Owner,
        "TorchSharp registers a module's tensor fields as buffers, so they are in the start model and are averaged.",
        "Name those that hold a party's own values in `TorchParty.Local`."
    )
    {
        Severity = DiagnosticSeverity.Note,
    };

    public static readonly DiagnosticCode LocalTensorsListed = new(
        "local-tensors-listed",
        Owner,
        "The job averages tensors that this trainer keeps local, so the party reports no change in them.",
        "Give every party, and the trainer that writes the start file, the same `local=`."
    );

    public static readonly DiagnosticCode LocalTensorsReset = new(
        "local-tensors-reset",
        Owner,
        "The local tensors start from their initial values, because none are known to belong to the job's start model.",
        "Start from the last job's final model, or name a file in `local_path=`."
    );

    public static readonly DiagnosticCode LocalStateMissing = new(
        "local-state-missing",
        Owner,
        "A party has trained in this job before, and has lost state that may not affect the model: an integer buffer, a module's extra "
            + "state, or that of a Flower client. A party that has lost its local tensors refuses to go on.",
        "If training depends on that state, start the job again. Keep tensors in a file with `local_path=`."
    );

    public static readonly DiagnosticCode BudgetAttributeReset = new(
        "budget-attribute-reset",
        Owner,
        "Each job resets an attribute of a trainer or a Flower client whose name suggests a privacy budget, such as `epsilon_spent`.",
        "Keep the budget in an object of your own class."
    );

    public static readonly DiagnosticCode SchedulerRestarts = new(
        "scheduler-restarts",
        Owner,
        "A learning rate scheduler restarts in each round, so its warm-up or decay repeats.",
        "Derive the schedule from the plan's `index`."
    );

    public static readonly DiagnosticCode SameFirstBatches = new(
        "same-first-batches",
        Owner,
        "With `steps=`, two rounds began with the same batches of a stream or a custom sampler, so the rest may never be trained on.",
        "Shuffle the data anew for each pass."
    );

    public static readonly DiagnosticCode DiceInputAmbiguous = new(
        "dice-input-ambiguous",
        Owner,
        "The loss does not tell `dice` how to read its input, and the output looks like probabilities or the target like one-hot masks. "
            + "The site then withholds the score. After a call outside `metrics=`, it withholds its accuracy and all named metrics.",
        "Give `dice` the argument `probabilities=` or `one_hot=`, with `functools.partial`."
    );

    public static readonly DiagnosticCode ScriptRestarted = new(
        "script-restarted",
        Owner,
        "A script was started again after a crash, or in a new container or allocation. It has its local tensors back, but all its "
            + "other variables start afresh.",
        "Create optimisers and schedules inside the loop, and give a random split of the data a fixed seed."
    );

    public static readonly DiagnosticCode SeedRepeats = new(
        "seed-repeats",
        Owner,
        "A script's seed or a `DataLoader`'s own generator is the same in every round, so the shuffles repeat.",
        "Give each round a new seed, or leave the loader's `generator=` out."
    );

    public static readonly DiagnosticCode OptimizerStateStale = new(
        "optimizer-state-stale",
        Owner,
        "A round was repeated, and a script's optimiser kept its state from the attempt that did not count.",
        "Create the optimiser inside the loop."
    );

    public static readonly DiagnosticCode BatchEntriesUnused = new(
        "batch-entries-unused",
        Owner,
        "A batch is a dict with tensors that the module does not take.",
        "Pass `forward=` to use them, or leave them out of the batch."
    );

    public static readonly DiagnosticCode TrainerMethodUnused = new(
        "trainer-method-unused",
        Owner,
        "A method is never called: `training_step` in a `PyTorchTrainer`, a module's `val_dataloader`, or an `evaluate` "
            + "that takes no plan.",
        "Use `LightningTrainer`, pass `holdout=`, or set the attribute `evaluates`, respectively."
    );

    public static readonly DiagnosticCode ExampleWeightsCancel = new(
        "example-weights-cancel",
        Owner,
        "The loss divides by a sum over the batch. With differential privacy per record a batch has one example, so its weight cancels.",
        "Multiply by the weights without dividing by their sum."
    );

    public static readonly DiagnosticCode ClassWeightsUnscaled = new(
        "class-weights-unscaled",
        Owner,
        "With differential privacy per record, the class weights are all below 0.1 or all above 10. They scale the "
            + "gradients, but not the noise.",
        "Scale them so that the average example has a weight of about 1."
    );

    public static readonly DiagnosticCode ExampleGradientNotFinite = new(
        "example-gradient-not-finite",
        Owner,
        "With differential privacy per record, some examples have a gradient that is not finite. They count as zero.",
        "Look for missing or extreme values in the party's data."
    );

    public static readonly DiagnosticCode EstimatorSettingReplaced = new(
        "estimator-setting-replaced",
        Owner,
        "The job replaces a setting of a scikit-learn estimator, such as its learning rate, without naming it.",
        "Set the key in the job, or write the start file with this trainer. Use a constant learning rate."
    );

    public static readonly DiagnosticCode EstimatorNotConverged = new(
        "estimator-not-converged",
        Owner,
        "A convex scikit-learn estimator has not reached the pooled fit, for lack of rounds, parties or rows. Python "
            + "issues a `ConvergenceWarning`.",
        "Resume the run with all parties and more rounds."
    );

    public static readonly DiagnosticCode FlowerVersionUntested = new(
        "flower-version-untested",
        Owner,
        "The installed Flower lacks a part of the API that the adapter for a `ClientApp` uses. A newer version alone gives no warning.",
        "Install a tested version, or pass a `NumPyClient`, which DemoFl calls directly."
    );

    public static readonly DiagnosticCode FlowerMetricOmitted = new(
        "flower-metric-omitted",
        Owner,
        "A Flower client's metric is not a single number, has an invalid name, or is beyond the limit of 16 metrics.",
        "Report numbers, under names of up to 32 characters that start with a letter."
    );

    public static readonly DiagnosticCode FlowerBuffersUnnamed = new(
        "flower-buffers-unnamed",
        Owner,
        "An unnamed array of a Flower client may be a batch norm's variance, which the server optimiser must not step.",
        "Pass `initial=` as a dict with the arrays' names."
    );

    public static readonly DiagnosticCode TrainerAddressShared = new(
        "trainer-address-shared",
        Owner,
        "A Python trainer listens in a folder that everyone can write to, so other users of the machine can replace it.",
        "Listen on `unix:PATH` in a private folder, or pass `trust_users=True`."
    );

    public static readonly DiagnosticCode FinalModelNotLoaded = new(
        "final-model-not-loaded",
        Owner,
        "The job of `demofl.join` has ended, and the node has not asked for the final model, so the trainer may not hold it.",
        "Pass `keep_model=True`, or `keep_model=False` if you do not need that model."
    );

    public static readonly DiagnosticCode TrainerDataChanges = new(
        "trainer-data-changes",
        Owner,
        "The function `trainer=` gave a party other training examples than in an earlier call. Other validation examples end the run.",
        "Split the data outside the function, or with a generator that is seeded by the party's index."
    );

    public static readonly DiagnosticCode ExecutorTrainedCopy = new(
        "executor-trained-copy",
        Owner,
        "An executor has trained copies of a model that is no PyTorch module, so the original is unchanged.",
        "Take the model from the result, or give the trainer's class `party_state()` and `load_party_state()`."
    );

    public static readonly DiagnosticCode ExecutorForks = new(
        "executor-forks",
        Operator,
        "The executor forks its workers, which gRPC does not survive, so the run can hang or crash.",
        "Create it with the start method `spawn`."
    );

    public static readonly DiagnosticCode ExecutorLacksResources = new(
        "executor-lacks-resources",
        Operator,
        "No machine of the Ray cluster has the CPUs and GPUs that a call reserves, so a run waits until one joins.",
        "Lower `num_cpus` or `num_gpus`, or ignore this warning if the cluster adds machines on demand."
    );

    public static readonly DiagnosticCode ArgumentLocalOnly = new(
        "argument-local-only",
        Analyst,
        "A Python call to a service has an argument that works only in a local run, such as `partition=` or a callback "
            + "that takes the model.",
        "Leave it out."
    );
}
