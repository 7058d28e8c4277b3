using DemoFl.Learning;

namespace DemoFl.Jobs;

/// <summary>
/// The job key <c>solver</c>. Like <see cref="AveragingKey"/>, its default is resolved when the job is read and stored with the run.
/// </summary>
internal static class SolverKey
{
    public const int SgdRounds = 10;

    private const string Key = "solver",
        Lbfgs = "lbfgs",
        LbfgsRounds = "200";

    /// <summary>The keys of training that L-BFGS honours, or that another rule refuses with a better reason.</summary>
    private const string Allowed =
        "model, start, rounds, seed, partition, schema, loss, class-weights, standardize, averaging, max-samples, clip, clip-min, clip-max, "
        + "server-lr, solver, evaluate, delta, unit, gradient-clip, sample-rate, ring, compress, rule";

    /// <summary>Keys that suit either solver. A job that sets one has chosen SGD, unless it names a solver.</summary>
    private static readonly string[] Shared = ["rounds", "start", "loss", "class-weights", Key];

    public static readonly JobSetting<bool> IsLbfgs = JobSetting.Choice(
        Key,
        "sgd",
        "sgd: local training and federated averaging; lbfgs: the pooled fit of a linear model with a schema, from aggregated "
            + "gradients, and the default for such a job if it sets no training key (rounds is one). A resumed run keeps its own",
        [(Lbfgs, true), ("sgd", false)],
        shapes: false
    );

    public static readonly KeyGroup Group = new("Linear models", "guides/jobs.md", [IsLbfgs])
    {
        Variants = [JobVariant.Of(Key, Lbfgs, $"rounds={LbfgsRounds}")],
        Derive = v => Applies(v) && !ChoosingKeys.Any(v.IsGiven) ? [(Key, Lbfgs), ("rounds", LbfgsRounds)] : [],
        Rules =
        [
            new(
                [Key, "model", "schema", "loss", "averaging"],
                "solver lbfgs requires model linear, a schema, exact averaging, and the usual or huber loss; it excludes fraction, epsilon, "
                    + "and the keys of local training, of the server step and of evaluation other than evaluate",
                Objection
            ),
        ],
        Apply = (job, v) =>
            job.WithOptions(options =>
                options with
                {
                    IsLbfgs = v.IsLbfgs,
                    SgdRounds = v.IsLbfgs && v.FirstChanged(ModelKeys.Rounds.Key) is null ? SgdRounds : null,
                }
            ) with
            {
                Description = job.Description with { SgdKeys = Applies(v) && !v.IsLbfgs ? [Key, .. TrainingTask.KeysExcept(Allowed)] : [] },
            },
    };

    /// <summary>The keys whose presence, with any value, keeps a job from defaulting to L-BFGS.</summary>
    public static IEnumerable<string> ChoosingKeys => TrainingTask.KeysExcept(Allowed).Concat(Shared);

    private static string? Objection(JobValues v)
    {
        if (!v.IsLbfgs)
        {
            return null;
        }

        if (!Applies(v))
        {
            return "solver is lbfgs, which needs model linear, a schema, exact averaging, and the usual or huber loss. Set solver to sgd.";
        }

        if (v.FirstChanged(TrainingTask.KeysExcept(Allowed)) is { } key)
        {
            return $"{key} is set, but does not apply to solver lbfgs. Remove one of them.";
        }

        return null;
    }

    private static bool Applies(JobValues v) =>
        v is { Model: "linear" or "softmax", HasSchema: true, IsExact: true, IsLedger: false }
        && v.Loss is null or LossKind.Squared or LossKind.Huber;
}
