using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>Every key that a job file may have, with its default and range (DESIGN section 13). The help and the reader go by this one table.</summary>
internal static class JobSettings
{
    /// <summary>The key whose value sets the defaults of others (<see cref="JobSetting.InSofl"/>).</summary>
    public const string Mode = "mode";

    /// <summary>That value of <see cref="Mode"/>.</summary>
    public const string Sofl = "sofl";

    public static readonly IReadOnlyList<JobSetting> All =
    [
        TaskRegistry.Setting,
        LevelKey.Setting,
        JobSetting.Text("model", "mlp:128", "softmax, linear, mlp:UNITS[,UNITS...], cnn, trees, external", "the model to train; softmax and linear are the same model, for classification or regression; trees: gradient-boosted trees on tables; external: a model defined by the nodes' own trainers", (v, t) => v.Model = t) with { InPrivate = "softmax", InLedger = "softmax" },
        JobSetting.Text("start", StartModel.Random, "random, FILE.safetensors", "initial model: random weights from the seed, or a file whose tensors are matched by name", (v, t) => v.Start = HomePath.Expand(t)) with { CameLater = true },
        JobSetting.Text("data", "generated", "FILE[,...], generated[:...], mnist:DIR, cifar10:DIR", "the dataset: a table (csv:FILE means the same), synthetic images or an image dataset", (v, t) => v.Data = t, Datasets.Canonical),
        JobSetting.Text("schema", JobValues.NoSchema, "none, FILE.json", "schema that defines the shared columns and the target, and by which every owner's table is read; `demofl data describe` writes one", (v, t) => v.Schema = HomePath.Expand(t)) with { CameLater = true },
        JobSetting.Choice("loss", "usual", "loss function for tabular data; usual: cross-entropy for classification, squared error for regression; poisson is for counts", Losses, (v, l) => v.Loss = l) with { CameLater = true },
        JobSetting.Patterned("class-weights", "equal", "equal, WEIGHT/WEIGHT...", ClassWeightText.Pattern, "loss weight of each class for tabular data, in the order of the target's categories in the schema", ClassWeightText.Parse, (v, w) => v.ClassWeights = w) with { CameLater = true },
        JobSetting.Text("partition", "iid", "iid, shards:PER-PARTY, dirichlet:ALPHA, dirichlet-equal:ALPHA", "how `run` partitions the training examples among parties", (v, t) => v.Partition = t),
        JobSetting.Choice("standardize", "false", "standardise features that differ in scale: two initial rounds of secure aggregation over all nodes compute each column's mean and standard deviation, which are stored with the model", Truth, (v, t) => v.Standardize = t) with { CameLater = true },
        JobSetting.Choice("evaluate", "true", "whether the server evaluates each committed model on the test examples", Truth, (v, t) => v.Evaluate = t) with { InTrees = "false", InQuery = "false" },
        JobSetting.Integer("parties", 10, 1, 65_536, "nodes to wait for before the first election", (v, n) => v.Parties = (int)n) with { InQuery = "3" },
        JobSetting.Integer("processes", 10, 1, 1_000, "node processes that `run` starts; each hosts an equal share of the parties", (v, n) => v.Processes = (int)n, shapes: false),
        JobSetting.Integer("rounds", SolverKey.SgdRounds, 1, JobValues.MaxRounds, "number of rounds to commit; for trees, boosting rounds, each of which takes one protocol round per tree level", (v, n) => v.Rounds = (int)n, shapes: false) with { InTrees = "100", InPrivate = "20", InLedger = "200", InLbfgs = $"{SolverKey.LbfgsRounds}" },
        JobSetting.Number("fraction", 1, 0.000_001, 1, "fraction of the nodes selected in each round", (v, x) => v.Fraction = x),
        JobSetting.Integer("leaders", 3, 1, 15, "number of leaders (N_l); use 5 if collusion is a concern", (v, n) => v.Leaders = (int)n),
        JobSetting.Choice(Mode, "demofl", "protocol variant, which sets the defaults of other keys; sofl: leaders are appointed, they compute the intersection themselves, and tenure is 3", Modes, (v, m) => v.Sofl = m) with { CameLater = true },
        JobSetting.Choice("election", "first", "leader election; first: self-recommendation after a random wait (DemoFL); appointed: drawn by the server (SOFL)", Elections, (v, e) => v.Election = e) with { InSofl = "appointed" },
        JobSetting.Choice("intersect", "coordinator", "where the intersection (the parties whose masks every leader holds) is computed: at the coordinator (DemoFL) or among the leaders (SOFL)", Intersecting, (v, l) => v.LeadersIntersect = l) with { CameLater = true, InSofl = "leaders" },
        JobSetting.Integer("tenure", 10, 0, JobValues.MaxRounds, "rounds after which the longest-serving leader is replaced; 0 for never", (v, n) => v.Tenure = (int)n, shapes: false) with { InSofl = "3" },
        JobSetting.Choice("on-leader-lost", "reseal", "response to a leader failure; reseal: another node takes the slot and the round resumes, at most once per round; abort: the round is aborted", LeaderLosses, (v, l) => v.OnLeaderLost = l, shapes: false),
        JobSetting.Choice("hybrid-keys", "false", "require post-quantum hybrid key agreement (ECDH and ML-KEM) between all nodes; rejects nodes of the first release, which lack it", Truth, (v, t) => v.HybridKeys = t, shapes: false),
        JobSetting.Duration("heartbeat", "500ms", TimeSpan.FromMilliseconds(50), TimeSpan.FromMinutes(1), "interval between heartbeats to each leader", (v, t) => v.Heartbeat = t),
        JobSetting.Integer("missed-beats", 3, 1, 100, "consecutive missed heartbeats after which a leader is considered lost", (v, n) => v.MissedBeats = (int)n, shapes: false),
        JobSetting.Choice("layout", "masked", "aggregation mode; masked and rotating: secure aggregation, with masked updates sent to the server or to a leader respectively; plain: no privacy; ledger: every party sees all noisy gradients and recomputes each step; coopetitive: trees by three-party computation, whose sums are never revealed", Layouts, (v, l) => (v.Layout, v.IsLedger) = l),
        JobSetting.Choice("ring", "32", "bits per value in secure aggregation; 16 halves the upload, 64 is the most precise", Rings, (v, k) => v.Ring = k),
        CompressKey.Setting,
        JobSetting.Integer("k-min", 3, 1, 65_536, "minimum number of parties in a sum before it may be revealed; all of them by default in queries other than histogram", (v, n) => v.KMin = (int)n),
        AveragingKey.Setting,
        JobSetting.Number("clip", 0.5, 1.0 / 1024, 1024, "with averaging clipped: initial bound on a parameter's weighted update (with compress, on blocks of 4,096 parameters); adapts between rounds by a public rule", (v, x) => v.Clip = x),
        JobSetting.Number("clip-min", 1.0 / 1024, 1.0 / 1024, 1024, "lower bound of the adaptive clip", (v, x) => v.ClipMin = x),
        JobSetting.Number("clip-max", 1024, 1.0 / 1024, 1024, "upper bound of the adaptive clip", (v, x) => v.ClipMax = x),
        JobSetting.Integer("max-samples", 1_000, 1, int.MaxValue, "with averaging clipped: cap on a party's weight in the average, in examples (C_max)", (v, n) => v.MaxSamples = (uint)n),
        SolverKey.Setting,
        JobSetting.Integer("epochs", 1, 1, 1_000, "local epochs", (v, n) => v.Epochs = (int)n),
        JobSetting.Integer("batch", 32, 1, 65_536, "local batch size", (v, n) => v.Batch = (int)n),
        JobSetting.Number("lr", 0.05, 0.000_001, 100, "learning rate; for trees, the shrinkage (XGBoost's eta)", (v, x) => v.LearningRate = x) with { InTrees = "0.1", InPrivate = "30", InLedger = "0.02" },
        JobSetting.Number("momentum", 0, 0, 0.999, "classical momentum", (v, x) => v.Momentum = x),
        JobSetting.Number("weight-decay", 0, 0, 1, "L2 penalty", (v, x) => v.WeightDecay = x),
        JobSetting.Number("proximal", 0, 0, TrainingPlan.MaxProximal, "FedProx proximal coefficient (mu), which pulls local training towards the global model; 0 to disable", (v, x) => v.Proximal = x) with { CameLater = true },
        JobSetting.Patterned("server-optimizer", "none", ServerStepText.Range, ServerStepText.Pattern, "optimizer applied to the aggregate update: none (FedAvg), momentum (FedAvgM), adam (FedAdam) or yogi (FedYogi); parameters default to 0.9 for momentum and 0.9,0.99,0.001 for the others", ServerStepText.Parse, (v, s) => v.ServerStep = s) with { CameLater = true },
        JobSetting.Number("server-lr", 0, 0, ServerStep.MaxLearningRate, "the server optimizer's learning rate; 0 selects its default: 1 for momentum, 0.01 for adam and yogi", (v, x) => v.ServerLearningRate = x) with { CameLater = true },
        StrategyKey.Setting,
        RuleKey.Setting,
        JobSetting.Integer("seed", 1, 0, long.MaxValue, "random seed for model initialisation, sampling and shuffling", (v, n) => v.Seed = (ulong)n),
        JobSetting.Number("stop-accuracy", 0, 0, 1, "stop at the first committed model that reaches this accuracy, on the test examples or, with evaluate false, as reported by the parties; 0 to disable", (v, x) => v.StopAccuracy = x, shapes: false) with { CameLater = true },
        JobSetting.Number("stop-loss", 0, 0, 1_000_000, "stop at the first committed model with at most this loss, measured as for stop-accuracy; 0 to disable", (v, x) => v.StopLoss = x, shapes: false) with { CameLater = true },
        .. EvaluationKeys.Settings,
        ConfigKey.Setting,
        JobSetting.Duration("election-window", "500ms", TimeSpan.Zero, TimeSpan.FromSeconds(5), "maximum random wait of a candidate in a leader election", (v, t) => v.ElectionWindow = t),
        JobSetting.Duration("key-deadline", "30s", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), "time limit for key agreement after an election", (v, t) => v.KeyDeadline = t),
        JobSetting.Duration("upload-deadline", "120s", TimeSpan.FromSeconds(1), TimeSpan.FromHours(24), "time limit from the start of a round to the end of uploads", (v, t) => v.UploadDeadline = t),
        JobSetting.Duration("close-deadline", "30s", TimeSpan.FromSeconds(1), TimeSpan.FromHours(1), "time limit from the end of uploads to the commit", (v, t) => v.CloseDeadline = t),
        .. QueueKeys.Settings,
        .. PrivateJob.Settings,
        .. TreesModel.Settings,
        .. LedgerLayout.Settings,
        .. CohortKeys.Settings,
        .. TaskRegistry.Queries.SelectMany(task => task.Settings),
    ];

    private static SortedDictionary<string, (Layout, bool IsLedger)> Layouts =>
        new(Delivery.Names.ToDictionary(l => l.Key, l => (l.Value, false)), StringComparer.Ordinal)
        {
            [LedgerLayout.Name] = (Layout.Plain, true), [TreesModel.Coopetitive] = (Layout.Rotating, false),
        };

    private static SortedDictionary<string, bool> Modes => new(StringComparer.Ordinal) { ["demofl"] = false, [Sofl] = true };

    private static SortedDictionary<string, bool> Intersecting => new(StringComparer.Ordinal) { ["coordinator"] = false, ["leaders"] = true };

    private static SortedDictionary<string, LossPolicy> LeaderLosses =>
        new(StringComparer.Ordinal) { ["reseal"] = LossPolicy.Reseal, ["abort"] = LossPolicy.Abort };

    /// <summary>YAML has True and TRUE for the same.</summary>
    private static SortedDictionary<string, LossKind?> Losses => new(StringComparer.Ordinal)
    {
        ["usual"] = null, ["squared"] = LossKind.Squared, ["absolute"] = LossKind.Absolute, ["huber"] = LossKind.Huber, ["poisson"] = LossKind.Poisson,
    };

    private static SortedDictionary<string, bool> Truth => new(StringComparer.OrdinalIgnoreCase) { ["true"] = true, ["false"] = false };

    private static SortedDictionary<string, int> Rings => new(StringComparer.Ordinal) { ["16"] = 16, ["32"] = 32, ["64"] = 64 };

    private static SortedDictionary<string, ElectionMode> Elections =>
        new(StringComparer.Ordinal) { ["first"] = ElectionMode.First, ["appointed"] = ElectionMode.Appointed };
}
