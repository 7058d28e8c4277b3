using DemoFl.Coordinator;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;
using DemoFl.Tables;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys that say how the next model follows from the mean update: by a server optimiser, or by an external process.</summary>
internal static class ServerStepKeys
{
    private const string None = "none";

    public static readonly JobSetting<ServerStep> Optimizer = Patterned(
        JobKeyNames.ServerOptimizer,
        None,
        ServerStepText.Range,
        ServerStepText.Pattern,
        "optimizer applied to the aggregate update: none (FedAvg), momentum (FedAvgM), adam (FedAdam) or yogi (FedYogi); "
            + "parameters default to 0.9 for momentum and 0.9,0.99,0.001 for the others",
        ServerStepText.Parse
    );
    public static readonly JobSetting<double> LearningRate = Number(
        "server-lr",
        0,
        0,
        ServerStep.MaxLearningRate,
        "the server optimizer's learning rate; 0 selects its default: 1 for momentum, 0.01 for adam and yogi"
    );
    public static readonly JobSetting<TrainerAddress?> Strategy = Patterned(
        "strategy",
        None,
        "none, unix:PATH, http://127.0.0.1:PORT",
        @"^(none|unix:.+|http://(127\.0\.0\.1|localhost|\[::1\]):[0-9]{1,5})$",
        "address of a custom strategy: a local process that computes the next model from the mean update and weights the "
            + "selection of parties",
        Parse
    ) with
    {
        Shapes = false,
    };

    public static readonly KeyGroup Group = new("Server step", "guides/averaging.md", [Optimizer, LearningRate, Strategy])
    {
        Rules =
        [
            new(["strategy", "server-optimizer", "rule"], "strategy requires server-optimizer none, and excludes group-median", Objection),
            new(["server-optimizer", "server-lr"], "server-lr requires a server-optimizer", WithoutOptimizer),
        ],
        Apply = (job, v) =>
            v.Strategy is { } address
                ? job with
                {
                    Strategy = new ExternalStrategy(address, v.Model, job.Parameters, v.CloseDeadline),
                }
                : job,
    };

    /// <summary>The server optimiser with its learning rate.</summary>
    public static ServerStep StepOf(JobValues v) =>
        v.ServerStep.Method == ServerMethod.None
            ? default
            : v.ServerStep with
            {
                LearningRate = v.ServerLearningRate > 0 ? v.ServerLearningRate : ServerStepText.UsualLearningRate(v.ServerStep.Method),
            };

    private static string? WithoutOptimizer(JobValues v) =>
        v.ServerStep.Method == ServerMethod.None && v.ServerLearningRate > 0
            ? $"server-lr is {v.ServerLearningRate}, and server-optimizer none takes no steps of its own. "
                + "Use server-optimizer momentum:0 for plain steps."
            : null;

    /// <summary>Why the strategy conflicts with other settings, or null.</summary>
    private static string? Objection(JobValues v)
    {
        if (v.Strategy is null)
        {
            return null;
        }

        if (v.ServerStep.Method != ServerMethod.None)
        {
            return "strategy and server-optimizer are set, and both make the next model. Leave one of them out.";
        }

        if (v.Rule.Groups > 0)
        {
            return $"strategy is set, and rule {v.Texts[RuleKey.Setting.Key]} selects the parties itself. Leave one of them out.";
        }

        return null;
    }

    private static (TrainerAddress? Value, string Canonical)? Parse(string text)
    {
        try
        {
            // The tilde stays in the job, because a submitted job is read again on the server's machine.
            if (text.Split(':', 2) is ["unix", var path] && NeedsLocating(path))
            {
                return (TrainerAddress.Parse($"unix:{HomePath.Locate(path)}"), text);
            }

            if (text == None)
            {
                return (null, None);
            }

            var address = TrainerAddress.Parse(text);
            return (address, address.ToString());
        }
        catch (FormatException)
        {
            return null;
        }
    }

    private static bool NeedsLocating(string path) => path is ['~', ..] || CommandContext.Current.PathOf(path) != path;
}
