using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Sharing;

namespace DemoFl.Tests;

/// <summary>The job of a test: three leaders, masked, everyone selected, no waiting in the election. Tests change what they are about.</summary>
internal static class Rules
{
    /// <summary>Four columns, three classes: 15 parameters.</summary>
    public static readonly Model Model = Models.Parse("softmax", new InputShape(1, 1, 4), 3);

    public static readonly EncodingRules Encoding = new(32, 0.5, 100, Lanes.LossFractionBits, 1.0 / 1024, 1024);

    /// <summary>Nobody is lost because the machine that runs the tests is busy.</summary>
    public static LeaderCare Patient { get; } = new(TimeSpan.FromMinutes(1));

    public static CoordinatorRules Of(int nodes, int rounds, Layout layout = Layout.Masked, int ring = 32) => new(
        default, 3, ElectionMode.First, TimeSpan.Zero, TimeSpan.FromSeconds(20), nodes, 1, 3, layout, Encoding with { RingBits = ring },
        PlanOf(Model.Layout.Length), TimeSpan.FromSeconds(20), TimeSpan.FromSeconds(20), rounds)
    {
        Care = Patient,
    };

    public static TrainingPlan PlanOf(int dimension) => new(Model.Name, dimension, 1, 8, 0.1, 0, 0, 1);

    public static Job JobOf(CoordinatorRules rules, Model? model = null, Dataset? heldOut = null)
    {
        model ??= Model;
        var training = rules.Training with { Model = model.Name, Dimension = model.Layout.Length };
        return Detailed(Job.Of($"model={model.Name} layout={rules.Layout}", model, 1, rules with { Training = training }, heldOut));
    }

    /// <summary>Gives a training job without options those of clipped averaging, because nodes refuse rounds without details.</summary>
    public static Job Detailed(Job job)
    {
        var clipped = new TrainingOptions(job.Parameters.Tensors.Count) { IsExact = false };
        return job is { Subject: null, Rules: { Options: null, Noise: null } }
            ? job with { Rules = job.Rules with { Options = clipped } }
            : job;
    }
}
