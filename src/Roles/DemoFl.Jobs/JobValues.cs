using DemoFl.Ledger;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;

namespace DemoFl.Jobs;

/// <summary>
/// A job's settings; the job key reference gives their meanings and ranges. <see cref="JobFile"/> returns only valid, consistent values,
/// and <see cref="JobFactory"/> builds the job. Immutable.
/// </summary>
internal sealed partial class JobValues
{
    /// <summary>The most rounds that a job may have.</summary>
    public const int MaxRounds = 1_000_000;

    /// <summary>The value of <see cref="Schema"/> when there is no schema.</summary>
    public const string NoSchema = "none";

    /// <summary>A specification as <see cref="Learning.Models.Parse"/> takes it, or <see cref="TrainingPlan.ExternalModel"/>.</summary>
    public string Model => Get(ModelKeys.Model);

    /// <summary>The initial model: <c>random</c>, or a safetensors file.</summary>
    public string Start => Get(ModelKeys.Start);

    /// <summary>A data set as <see cref="Learning.Datasets.Load(string)"/> takes it.</summary>
    public string Data => Get(CommonKeys.Data);

    /// <summary>Path of the owners' shared schema, or <see cref="NoSchema"/>.</summary>
    public string Schema => Get(TableKeys.Schema);

    /// <summary>Whether the job has a schema.</summary>
    public bool HasSchema => Schema != NoSchema;

    /// <summary>Whether the schema is for a built-in task, and not one that only hands a table over to training code.</summary>
    internal bool PreparesTable => HasSchema && !CodeTable.IsIn(this);

    /// <summary>The loss function for tabular data; null for the target's default.</summary>
    public Learning.LossKind? Loss => Get(TableKeys.Loss);

    /// <summary>Per-class loss weights; empty for equal weights.</summary>
    public System.Collections.Immutable.ImmutableArray<float> ClassWeights => Get(TableKeys.ClassWeights);

    /// <summary>How training examples are partitioned among parties, in the syntax of <see cref="Learning.Partitioner.Split"/>.</summary>
    public string Partition => Get(ModelKeys.Partition);

    /// <summary>Whether the federation standardises the features.</summary>
    public bool Standardize => Get(TableKeys.Standardize);

    /// <summary>Whether the server evaluates committed models.</summary>
    public bool Evaluate => Get(EvaluationKeys.Evaluate);

    /// <summary>Nodes to wait for.</summary>
    public int Parties => Get(CommonKeys.Parties);

    /// <summary>Node processes, where <c>demofl run</c> starts them.</summary>
    public int Processes => Get(CommonKeys.Processes);

    /// <summary>Rounds to commit.</summary>
    public int Rounds => Get(ModelKeys.Rounds);

    /// <summary>Fraction of the nodes selected per round, in (0, 1].</summary>
    public double Fraction => Get(ModelKeys.Fraction);

    /// <summary>Number of leaders, N_l.</summary>
    public int Leaders => Get(AggregationKeys.Leaders);

    /// <summary>Whether the job follows SOFL. The other values already reflect its defaults.</summary>
    public bool Sofl => Get(LeaderKeys.Sofl);

    /// <summary>How leaders are elected.</summary>
    public ElectionMode Election => Get(LeaderKeys.Election);

    /// <summary>The only nodes that may lead, by name or id; empty for any party.</summary>
    internal string[] Candidates => this.TextOf(LeaderKeys.Candidates)?.Split(',') ?? [];

    /// <summary>Whether the leaders find the intersection among themselves.</summary>
    public bool LeadersIntersect => Get(LeaderKeys.LeadersIntersect);

    /// <summary>Leader tenure in rounds; 0 for unlimited.</summary>
    public int Tenure => Get(LeaderKeys.Tenure);

    /// <summary>The policy for a round that loses a leader.</summary>
    public LossPolicy OnLeaderLost => Get(LeaderKeys.OnLeaderLost);

    /// <summary>Interval between heartbeats to each leader.</summary>
    public TimeSpan Heartbeat => Get(LeaderKeys.Heartbeat);

    /// <summary>Consecutive missed heartbeats after which a leader is considered lost.</summary>
    public int MissedBeats => Get(LeaderKeys.MissedBeats);

    /// <summary>The aggregation mode.</summary>
    public Layout Layout => Get(AggregationKeys.Mode);

    /// <summary>Whether the job runs on a serverless ledger; <see cref="Layout"/> is then plain.</summary>
    public bool IsLedger => Texts.GetValueOrDefault(AggregationKeys.Mode.Key) == LedgerLayout.Name;

    /// <summary>Whether leaders compute on secret-shared sums that are never revealed; <see cref="Layout"/> is then rotating.</summary>
    public bool IsCoopetitive => Texts.GetValueOrDefault(AggregationKeys.Mode.Key) == TreeKeys.Coopetitive;

    /// <summary>The properties of the aggregation mode in <see cref="Layout"/>.</summary>
    public Delivery Delivery => Delivery.Of(Layout);

    /// <summary>Bits of a ring word: 16, 32 or 64.</summary>
    public int Ring => Get(CompressKey.Ring);

    /// <summary>Bits of a compressed value, 8 or 16; 0 where updates are not compressed.</summary>
    public int Compress => Get(CompressKey.Compress);

    /// <summary>Bits per parameter of an update under secure aggregation.</summary>
    public int ValueBits => Compress > 0 ? Compress : Ring;

    /// <summary>Fewest parties in a sum.</summary>
    public int KMin => Get(AggregationKeys.KMin);

    /// <summary>The largest weighted change of a parameter in the first round.</summary>
    public double Clip => Get(AveragingKey.Clip);

    /// <summary>Lower bound of the adaptive clip.</summary>
    public double ClipMin => Get(AveragingKey.ClipMin);

    /// <summary>Upper bound of the adaptive clip.</summary>
    public double ClipMax => Get(AveragingKey.ClipMax);

    /// <summary>C_max, in examples.</summary>
    public uint MaxSamples => Get(AveragingKey.MaxSamples);

    /// <summary>Whether a new run averages exactly, without the clip range and C_max.</summary>
    public bool IsExact => Get(AveragingKey.IsExact);

    /// <summary>Whether a new run fits its linear model by L-BFGS instead of federated averaging.</summary>
    public bool IsLbfgs => Get(SolverKey.IsLbfgs);

    /// <summary>The names of the trainers' metrics to aggregate.</summary>
    public IReadOnlyList<string> Metrics => Get(EvaluationKeys.Metrics);

    /// <summary>Training rounds between evaluation rounds; 0 for no fixed schedule.</summary>
    public int EvaluateEvery => Get(EvaluationKeys.Every);

    /// <summary>The metric that ranks models: <c>accuracy</c>, <c>loss</c>, <c>NAME</c> or <c>min:NAME</c>.</summary>
    public string BestBy => Get(EvaluationKeys.BestBy);

    /// <summary>Training rounds without a better model after which the run stops; 0 for never.</summary>
    public int Patience => Get(EvaluationKeys.Patience);

    /// <summary>The settings for trainers as a JSON object; empty for none.</summary>
    public string Config => Get(ConfigKey.Setting);

    /// <summary>Local epochs per round.</summary>
    public int Epochs => Get(LocalTrainingKeys.Epochs);

    /// <summary>Local batch size.</summary>
    public int Batch => Get(LocalTrainingKeys.Batch);

    /// <summary>Local learning rate.</summary>
    public double LearningRate => Get(LocalTrainingKeys.LearningRate);

    /// <summary>Local momentum.</summary>
    public double Momentum => Get(LocalTrainingKeys.Momentum);

    /// <summary>Local weight decay.</summary>
    public double WeightDecay => Get(LocalTrainingKeys.WeightDecay);

    /// <summary>The mu of FedProx; 0 for none.</summary>
    public double Proximal => Get(LocalTrainingKeys.Proximal);

    /// <summary>The server's optimiser, without its learning rate, which is a key of its own.</summary>
    public ServerStep ServerStep => Get(ServerStepKeys.Optimizer);

    /// <summary>Address of an external strategy; null for none.</summary>
    public TrainerAddress? Strategy => Get(ServerStepKeys.Strategy);

    /// <summary>Server learning rate; 0 for the optimiser's default.</summary>
    public double ServerLearningRate => Get(ServerStepKeys.LearningRate);

    /// <summary>Accuracy at which the run stops early, from 0 to 1; 0 to disable.</summary>
    public double StopAccuracy => Get(EvaluationKeys.StopAccuracy);

    /// <summary>Loss at which the run stops early; 0 to disable.</summary>
    public double StopLoss => Get(EvaluationKeys.StopLoss);

    /// <summary>The aggregation rule.</summary>
    public JobRule Rule => Get(RuleKey.Setting);

    /// <summary>Seed for model initialisation, sampling and shuffling.</summary>
    public ulong Seed => Get(ModelKeys.Seed);

    /// <summary>The window in which election candidates wait.</summary>
    public TimeSpan ElectionWindow => Get(DeadlineKeys.Election);

    /// <summary>Time limit for key agreement.</summary>
    public TimeSpan KeyDeadline => Get(DeadlineKeys.Keys);

    /// <summary>Time limit from a round's start to the end of uploads.</summary>
    public TimeSpan UploadDeadline => Get(DeadlineKeys.Upload);

    /// <summary>Time limit from the end of uploads to the commit.</summary>
    public TimeSpan CloseDeadline => Get(DeadlineKeys.Close);

    /// <summary>The longest wait for training and transfers; null for fixed deadlines.</summary>
    internal TimeSpan? DeadlineCap
    {
        get
        {
            var cap = Get(DeadlineKeys.Cap);
            return cap > TimeSpan.Zero ? cap : null;
        }
    }

    /// <summary>Differential privacy epsilon of the whole job, per row or owner; 0 to disable.</summary>
    public double Epsilon => Get(PrivateJob.Epsilon);

    /// <summary>Whether it trains with differential privacy.</summary>
    public bool IsPrivate => Epsilon > 0;

    /// <summary>Differential privacy delta of the whole job.</summary>
    public double Delta => Get(PrivateJob.Delta);

    /// <summary>The privacy unit: a row or an owner.</summary>
    public PrivacyUnit Unit => Get(PrivateJob.Unit);

    /// <summary>The L2 norm that gradients are clipped to under differential privacy.</summary>
    public double GradientClip => Get(PrivateJob.GradientClip);

    /// <summary>Boosted-tree hyperparameters. Rounds, learning rate and seed come from the job.</summary>
    public Trees.TreeSettings Trees => TreeKeys.SettingsOf(this);

    /// <summary>How long a party may be absent before a run with fixed parties ends or grouped training continues without it.</summary>
    public TimeSpan PartyDeadline => Get(TreeKeys.PartyDeadline);

    /// <summary>Epsilon per example and ledger round; 0 for no noise.</summary>
    public double RoundEpsilon => Get(LedgerLayout.RoundEpsilon);

    /// <summary>Clipping norm of per-example gradients in a ledger.</summary>
    public double ExampleClip => Get(LedgerLayout.ExampleClip);

    /// <summary>Whether ledger parties use a fresh pseudonym in each block.</summary>
    public bool Pseudonyms => Get(LedgerLayout.Pseudonyms);

    /// <summary>How a ledger chooses its block writers.</summary>
    public WriterRule Writers => Get(LedgerLayout.Writers);

    /// <summary>Number of ledger parties that send only noise.</summary>
    public int Garbage => Get(LedgerLayout.Garbage);

    /// <summary>Number of Byzantine ledger parties that write invalid blocks.</summary>
    public int Liars => Get(LedgerLayout.Liars);
}
