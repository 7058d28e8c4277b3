using DemoFl.Coordinator.Storage;
using DemoFl.Ledger;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;
using DemoFl.Tables;

namespace DemoFl.Jobs;

/// <summary>
/// A job's settings; the job key reference gives their meanings and ranges. <see cref="JobFile"/> returns only valid, consistent values,
/// and <see cref="JobFactory"/> builds the job. Immutable.
/// </summary>
public sealed class JobValues
{
    /// <summary>The most rounds that a job may have.</summary>
    public const int MaxRounds = 1_000_000;

    /// <summary>The value of <see cref="Schema"/> when there is no schema.</summary>
    public const string NoSchema = "none";

    private bool _hasRelease2Schema;

    internal JobValues() { }

    internal JobTask Task { get; set; } = TaskRegistry.All[0];

    /// <summary>A specification as <see cref="Learning.Models.Parse"/> takes it, or <see cref="TrainingPlan.ExternalModel"/>.</summary>
    public string Model { get; internal set; } = "";

    /// <summary>The initial model: <c>random</c>, or a safetensors file.</summary>
    public string Start { get; internal set; } = "";

    /// <summary>A data set as <see cref="Learning.Datasets.Load(string)"/> takes it.</summary>
    public string Data { get; internal set; } = "";

    /// <summary>Path of the owners' shared schema, or <see cref="NoSchema"/>.</summary>
    public string Schema { get; internal set; } = "";

    /// <summary>Whether the job has a schema.</summary>
    public bool HasSchema => Schema != NoSchema;

    /// <summary>The loss function for tabular data; null for the target's default.</summary>
    public Learning.LossKind? Loss { get; internal set; }

    /// <summary>Per-class loss weights; empty for equal weights.</summary>
    public System.Collections.Immutable.ImmutableArray<float> ClassWeights { get; internal set; } = [];

    /// <summary>How training examples are partitioned among parties, in the syntax of <see cref="Learning.Partitioner.Split"/>.</summary>
    public string Partition { get; internal set; } = "";

    /// <summary>Whether the federation standardises the features.</summary>
    public bool Standardize { get; internal set; }

    /// <summary>Whether the server evaluates committed models.</summary>
    public bool Evaluate { get; internal set; }

    /// <summary>Nodes to wait for.</summary>
    public int Parties { get; internal set; }

    /// <summary>Node processes, where <c>demofl run</c> starts them.</summary>
    public int Processes { get; internal set; }

    /// <summary>Rounds to commit.</summary>
    public int Rounds { get; internal set; }

    /// <summary>Fraction of the nodes selected per round, in (0, 1].</summary>
    public double Fraction { get; internal set; }

    /// <summary>Number of leaders, N_l.</summary>
    public int Leaders { get; internal set; }

    /// <summary>Whether the job follows SOFL. The other values already reflect its defaults.</summary>
    public bool Sofl { get; internal set; }

    /// <summary>How leaders are elected.</summary>
    public ElectionMode Election { get; internal set; }

    /// <summary>Whether the leaders find the intersection among themselves.</summary>
    public bool LeadersIntersect { get; internal set; }

    /// <summary>Leader tenure in rounds; 0 for unlimited.</summary>
    public int Tenure { get; internal set; }

    /// <summary>The policy for a round that loses a leader.</summary>
    public LossPolicy OnLeaderLost { get; internal set; }

    /// <summary>Whether nodes that support only ECDH key agreement are rejected.</summary>
    public bool HybridKeys { get; internal set; }

    /// <summary>Interval between heartbeats to each leader.</summary>
    public TimeSpan Heartbeat { get; internal set; }

    /// <summary>Consecutive missed heartbeats after which a leader is considered lost.</summary>
    public int MissedBeats { get; internal set; }

    /// <summary>The aggregation mode.</summary>
    public Layout Layout { get; internal set; }

    /// <summary>Whether the job runs on a serverless ledger; <see cref="Layout"/> is then plain.</summary>
    public bool IsLedger { get; internal set; }

    /// <summary>Whether leaders compute on secret-shared sums that are never revealed; <see cref="Layout"/> is then rotating.</summary>
    public bool IsCoopetitive => Texts.GetValueOrDefault("layout") == TreesModel.Coopetitive;

    /// <summary>The properties of the aggregation mode in <see cref="Layout"/>.</summary>
    public Delivery Delivery => Delivery.Of(Layout);

    /// <summary>Bits of a ring word: 16, 32 or 64.</summary>
    public int Ring { get; internal set; }

    /// <summary>Bits of a compressed value, 8 or 16; 0 where updates are not compressed.</summary>
    public int Compress { get; internal set; }

    /// <summary>Bits per parameter of an update under secure aggregation.</summary>
    public int ValueBits => Compress > 0 ? Compress : Ring;

    /// <summary>Fewest parties in a sum.</summary>
    public int KMin { get; internal set; }

    /// <summary>The largest weighted change of a parameter in the first round.</summary>
    public double Clip { get; internal set; }

    /// <summary>Lower bound of the adaptive clip.</summary>
    public double ClipMin { get; internal set; }

    /// <summary>Upper bound of the adaptive clip.</summary>
    public double ClipMax { get; internal set; }

    /// <summary>C_max, in examples.</summary>
    public uint MaxSamples { get; internal set; }

    /// <summary>Whether a new run averages exactly, without the clip range and C_max.</summary>
    public bool IsExact { get; internal set; }

    /// <summary>Whether a new run fits its linear model by L-BFGS instead of federated averaging.</summary>
    public bool IsLbfgs { get; internal set; }

    /// <summary>The names of the trainers' metrics to aggregate.</summary>
    public IReadOnlyList<string> Metrics { get; internal set; } = [];

    /// <summary>Training rounds between evaluation rounds; 0 for no fixed schedule.</summary>
    public int EvaluateEvery { get; internal set; }

    /// <summary>The metric that ranks models: <c>accuracy</c>, <c>loss</c>, <c>NAME</c> or <c>min:NAME</c>.</summary>
    public string BestBy { get; internal set; } = "";

    /// <summary>Training rounds without a better model after which the run stops; 0 for never.</summary>
    public int Patience { get; internal set; }

    /// <summary>The settings for trainers as a JSON object; empty for none.</summary>
    public string Config { get; internal set; } = "";

    /// <summary>Local epochs per round.</summary>
    public int Epochs { get; internal set; }

    /// <summary>Local batch size.</summary>
    public int Batch { get; internal set; }

    /// <summary>Local learning rate.</summary>
    public double LearningRate { get; internal set; }

    /// <summary>Local momentum.</summary>
    public double Momentum { get; internal set; }

    /// <summary>Local weight decay.</summary>
    public double WeightDecay { get; internal set; }

    /// <summary>The mu of FedProx; 0 for none.</summary>
    public double Proximal { get; internal set; }

    /// <summary>The server's optimiser, without its learning rate, which is a key of its own.</summary>
    public ServerStep ServerStep { get; internal set; }

    /// <summary>Address of an external strategy; null for none.</summary>
    public TrainerAddress? Strategy { get; internal set; }

    /// <summary>Server learning rate; 0 for the optimiser's default.</summary>
    public double ServerLearningRate { get; internal set; }

    /// <summary>Accuracy at which the run stops early, from 0 to 1; 0 to disable.</summary>
    public double StopAccuracy { get; internal set; }

    /// <summary>Loss at which the run stops early; 0 to disable.</summary>
    public double StopLoss { get; internal set; }

    /// <summary>The aggregation rule.</summary>
    public JobRule Rule { get; internal set; } = new(new Learning.AggregationRule(Learning.RuleKind.Mean, 0));

    /// <summary>Seed for model initialisation, sampling and shuffling.</summary>
    public ulong Seed { get; internal set; }

    /// <summary>The window in which election candidates wait.</summary>
    public TimeSpan ElectionWindow { get; internal set; }

    /// <summary>Time limit for key agreement.</summary>
    public TimeSpan KeyDeadline { get; internal set; }

    /// <summary>Time limit from a round's start to the end of uploads.</summary>
    public TimeSpan UploadDeadline { get; internal set; }

    /// <summary>Time limit from the end of uploads to the commit.</summary>
    public TimeSpan CloseDeadline { get; internal set; }

    /// <summary>Differential privacy epsilon of the whole job, per row or owner; 0 to disable.</summary>
    public double Epsilon { get; internal set; }

    /// <summary>Whether it trains with differential privacy.</summary>
    public bool IsPrivate => Epsilon > 0;

    /// <summary>Differential privacy delta of the whole job.</summary>
    public double Delta { get; internal set; }

    /// <summary>The privacy unit: a row or an owner.</summary>
    public PrivacyUnit Unit { get; internal set; }

    /// <summary>The L2 norm that gradients are clipped to under differential privacy.</summary>
    public double GradientClip { get; internal set; }

    /// <summary>The Poisson sampling rate of external trainers under differential privacy per record.</summary>
    internal double SampleRate { get; set; }

    /// <summary>Boosted-tree hyperparameters. Rounds, learning rate and seed come from the job.</summary>
    public Trees.TreeSettings Trees { get; internal set; } = new();

    /// <summary>Whether coopetitive trees are encrypted for the parties.</summary>
    internal bool IsSealed { get; set; }

    /// <summary>How long a party may be absent before a tree run ends or grouped training continues without it.</summary>
    public TimeSpan PartyDeadline { get; internal set; }

    /// <summary>Epsilon per example and ledger round; 0 for no noise.</summary>
    public double RoundEpsilon { get; internal set; }

    /// <summary>Clipping norm of per-example gradients in a ledger.</summary>
    public double ExampleClip { get; internal set; }

    /// <summary>Whether ledger parties use a fresh pseudonym in each block.</summary>
    public bool Pseudonyms { get; internal set; }

    /// <summary>How a ledger chooses its block writers.</summary>
    public WriterRule Writers { get; internal set; } = WriterRule.InTurn;

    /// <summary>Number of ledger parties that send only noise.</summary>
    public int Garbage { get; internal set; }

    /// <summary>Number of Byzantine ledger parties that write invalid blocks.</summary>
    public int Liars { get; internal set; }

    /// <summary>Every key with its canonical value. Passed as overrides, they reproduce the job.</summary>
    public IReadOnlyDictionary<string, string> Texts { get; internal set; } = new SortedDictionary<string, string>();

    /// <summary>The files that the job names, with their original paths.</summary>
    internal IEnumerable<(JobInput Input, string Path)> Inputs => JobInput.NamedBy(Texts).Select(n => (n.Input, HomePath.Expand(n.Path)));

    /// <summary>The keys that were set explicitly, with their canonical values.</summary>
    internal IReadOnlyDictionary<string, string> Given { get; set; } = new Dictionary<string, string>();

    /// <summary>The values that a resumed run must share, as one canonical line.</summary>
    internal string Identity { get; set; } = "";

    /// <summary>
    /// Keys that have changed but must not when a run resumes. With differential privacy this includes rounds, for which the noise was
    /// calibrated.
    /// </summary>
    /// <param name="begun">The <see cref="Texts"/> that the run was begun with; keys that it lacks are not compared.</param>
    public IEnumerable<string> ChangesSince(IReadOnlyDictionary<string, string> begun) =>
        JobSettings
            .All.Where(s =>
                (s.Shapes || (IsPrivate && s.Key == "rounds")) && begun.TryGetValue(s.Key, out string? old) && old != Texts[s.Key]
            )
            .Select(s => s.Key)
            .Where(key => !IsInFirstState(key));

    /// <summary>Whether the key enters the canonical text through the hash of a query's first state, as in release 2.</summary>
    internal bool IsInFirstState(string key) => Task is QueryTask && key is "schema" or "min-rows";

    /// <summary>The same settings, with schemas read as release 2 did, to resume a run which that release stored.</summary>
    public JobValues WithRelease2Schema()
    {
        var copy = (JobValues)MemberwiseClone();
        copy._hasRelease2Schema = true;
        return copy;
    }

    /// <summary>The same settings, reading the copies of their files that a run folder holds. <see cref="Texts"/> is unchanged.</summary>
    internal JobValues WithInputsIn(string folder)
    {
        var copy = (JobValues)MemberwiseClone();
        copy.Schema = (HasSchema ? JobInput.Schema.CopyIn(folder) : null) ?? Schema;
        copy.Start = (Start != StartModel.Random ? JobInput.Start.CopyIn(folder) : null) ?? Start;
        return copy;
    }

    /// <summary>Reads a schema file for this job; see <see cref="WithRelease2Schema"/>.</summary>
    /// <exception cref="InvalidDataException">The schema is missing or invalid.</exception>
    public TableSchema ReadSchema(string path) => _hasRelease2Schema ? TableSchema.ReadAsRelease2(path) : TableSchema.Read(path);

    /// <summary>The tabular task of training or trees.</summary>
    internal Learning.TableTask ReadTask()
    {
        var schema = Model == DemoFl.Trees.TreeRun.Subject ? ReadSchema(Schema) : ReadSchema(Schema).ForModels();
        return new Learning.TableTask(schema, Loss, ClassWeights).Where(this.TextOf(CohortKeys.Where));
    }
}
