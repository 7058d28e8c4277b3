using System.Text.Json.Nodes;
using DemoFl.Learning;
using DemoFl.Protocol;
using static DemoFl.Jobs.JobSetting;

namespace DemoFl.Jobs;

/// <summary>The job keys for named metrics, evaluation rounds, the best model and early stopping.</summary>
internal static class EvaluationKeys
{
    private const string None = "none",
        Accuracy = "accuracy",
        Lowest = "min:";
    private const string Name = "[A-Za-z][A-Za-z0-9_.-]{0,31}";

    public static readonly JobSetting<bool> Evaluate = Flag(
        "evaluate",
        true,
        "whether the server evaluates each committed model on the test examples"
    );
    public static readonly JobSetting<int> Every = Integer(
            "evaluate-every",
            0,
            0,
            JobValues.MaxRounds,
            "training rounds between evaluations on the parties' validation data; 0: unless the server evaluates, the final "
                + "model, or every model if the job sets best-by, patience or a target",
            shapes: false
        ),
        Patience = Integer(
            "patience",
            0,
            0,
            JobValues.MaxRounds,
            "early stopping: end the run after this many training rounds without a better model; 0 for never",
            shapes: false
        );
    public static readonly JobSetting<string[]> Metrics = new(
        "metrics",
        None,
        $"none, or up to {RoundDetails.MaxMetrics} different names other than loss and accuracy, as NAME,NAME or a list",
        "the trainers' own metrics to aggregate securely, such as dice or f1",
        () => new JsonObject { ["type"] = new JsonArray("string", "array"), ["pattern"] = $"^{Name}( *, *{Name})*$" },
        ParseNames
    )
    {
        Shapes = false,
        Separator = ',',
    };
    public static readonly JobSetting<string> BestBy = Patterned<string>(
        "best-by",
        Accuracy,
        "accuracy, loss, NAME, min:NAME, max:NAME",
        $"^({Lowest}|max:)?{Name}$",
        "the metric that selects best.safetensors and drives patience; without min: or max:, an error such as mae is minimised and"
            + " any other name maximised; the loss decides ties, and wherever there is no accuracy",
        text => text is Accuracy or "loss" || MetricSum.IsValidName(MetricOf(text)) ? (text, text) : null
    );
    public static readonly JobSetting<double> StopAccuracy = Number(
            "stop-accuracy",
            0,
            0,
            1,
            "stop at the first committed model that reaches this accuracy, on the test examples or, with evaluate false, as reported "
                + "by the parties; 0 to disable",
            shapes: false
        ),
        StopLoss = Number(
            "stop-loss",
            0,
            0,
            1_000_000,
            "stop at the first committed model with at most this loss, measured as for stop-accuracy; 0 to disable",
            shapes: false
        );

    public static readonly KeyGroup Group = new(
        "Evaluation and stopping",
        "guides/averaging.md",
        [Evaluate, Every, Metrics, BestBy, Patience, StopAccuracy, StopLoss]
    )
    {
        Rules =
        [
            new(["best-by", "metrics"], "best-by is accuracy, loss or one of the job's metrics", BestByObjection),
            new(
                ["rule", "metrics", "evaluate-every", "patience", "evaluate"],
                "a robust rule excludes metrics and evaluate-every, and allows patience only with evaluate",
                RuleObjection
            ),
        ],
        Apply = (job, v) => job.WithOptions(options => Apply(options, v, serverEvaluates: job.HeldOut is not null)),
    };

    private static string? BestByObjection(JobValues v) =>
        v.BestBy is Accuracy or "loss" || v.Metrics.Contains(MetricOf(v.BestBy))
            ? null
            : $"best-by is {v.BestBy}, which is not among the job's metrics. Add it to metrics.";

    /// <summary>The first key that makes the parties evaluate the model; null if none does.</summary>
    private static string? EvaluatingKey(JobValues v)
    {
        if (v.Metrics.Count > 0)
        {
            return Metrics.Key;
        }

        if (v.EvaluateEvery > 0)
        {
            return "evaluate-every";
        }

        if (v is { Patience: > 0, Evaluate: false })
        {
            return "patience";
        }

        return null;
    }

    private static string? RuleObjection(JobValues v)
    {
        string? key = EvaluatingKey(v);
        return v.Rule.IsMean || key is null
            ? null
            : $"{key} relies on the parties' own metrics, which a robust rule does not protect. Remove it, or set rule to mean.";
    }

    private static TrainingOptions Apply(TrainingOptions options, JobValues v, bool serverEvaluates) =>
        options with
        {
            Metrics = new(v.Metrics),
            CountsContributors = v.Rule.IsMean && v.Delivery.HasLeaders,
            EvaluateEvery = v.EvaluateEvery,

            PartiesEvaluate = NeedsPartyEvaluation(v, serverEvaluates),
            Patience = v.Patience,
            BestBy = v.BestBy == Accuracy ? null : MetricOf(v.BestBy),
            Minimises = v.BestBy.StartsWith(Lowest, StringComparison.Ordinal) || IsErrorName(v.BestBy),
            IsDirectionInferred = MetricSum.IsValidName(v.BestBy),
        };

    private static bool NeedsPartyEvaluation(JobValues v, bool serverEvaluates)
    {
        if (v.Metrics.Count > 0)
        {
            return true;
        }

        // A job with a schema ends with an evaluation of its own.
        return !serverEvaluates && (!v.PreparesTable || v.Patience > 0);
    }

    private static bool IsErrorName(string bestBy) =>
        MetricSum.IsValidName(bestBy) && MetricNames.DirectionOf(bestBy) == MetricDirection.Lower;

    private static string MetricOf(string bestBy) => bestBy.Split(':') is ["min" or "max", var name] ? name : bestBy;

    private static (string[] Value, string Canonical)? ParseNames(string text)
    {
        string[] names = text == None ? [] : text.Split(',', StringSplitOptions.TrimEntries);
        bool areDistinct = names.Distinct().Count() == names.Length;
        bool isValid = names.Length <= RoundDetails.MaxMetrics && names.All(MetricSum.IsValidName) && areDistinct;
        return isValid ? (names, string.Join(',', names.DefaultIfEmpty(None))) : null;
    }
}
