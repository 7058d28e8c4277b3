using System.Runtime.CompilerServices;
using DemoFl.Sdk;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>Checks the optimiser that a party's function has made for a round, and gives it its own default rate. Thread-safe.</summary>
internal static class OptimizerChecks
{
    private static readonly ConditionalWeakTable<optim.Optimizer, object?> Used = [];

    public static void Check(optim.Optimizer optimizer, RoundPlan plan)
    {
        if (!Used.TryAdd(optimizer, null))
        {
            throw new InvalidOperationException(
                "Its optimiser has been used in another round or by another party. Make a new one in each call, "
                    + "as in (parameters, plan) => optim.Adam(parameters, plan.LearningRate)."
            );
        }

        // An equal number that does not come from the plan is the user's own choice.
        if (plan is { HasDefaultRate: true, HasReadLearningRate: true } && UsualRateOf(optimizer) is { } usual)
        {
            UseOwnRate(optimizer, plan.LearningRate, usual);
        }
    }

    /// <summary>Replaces the job's default rate, which is meant for SGD.</summary>
    private static void UseOwnRate(optim.Optimizer optimizer, double ofJob, double usual)
    {
        if (!optimizer.ParamGroups.Any(group => group.LearningRate == ofJob))
        {
            return;
        }

        if (optimizer.ParamGroups.Any(group => group.LearningRate != ofJob))
        {
            throw new InvalidOperationException(
                $"Some groups of its {optimizer.GetType().Name} get the job's default lr, which is meant for SGD. "
                    + "Set JobOptions.LearningRate."
            );
        }

        foreach (var group in optimizer.ParamGroups)
        {
            group.LearningRate = usual;
            group.InitialLearningRate = usual;
        }
    }

    /// <summary>Null for an optimiser that the job's default suits, and for an unknown one.</summary>
    private static double? UsualRateOf(optim.Optimizer optimizer) =>
        optimizer switch
        {
            Adam or AdamW or RAdam => 0.001,
            Adamax or NAdam => 0.002,
            RMSProp or Rprop => 0.01,
            Adadelta => 1,
            _ => null,
        };
}
