using System.Globalization;
using System.Runtime.CompilerServices;
using DemoFl.Sdk;
using TorchSharp.Modules;

namespace DemoFl.TorchSharp;

/// <summary>Checks the optimiser that a party's function has returned for a round. Thread-safe.</summary>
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
        if (
            UsualRateOf(optimizer) is { } usual
            && plan.HasReadLearningRate
            && optimizer.ParamGroups.Any(group => group.LearningRate == plan.LearningRate)
        )
        {
            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"{optimizer.GetType().Name} trains with the job's default lr of {plan.LearningRate}, which is meant for SGD. "
                    + $"Its usual rate is {usual}. Set JobOptions.LearningRate."
            );
            plan.WarningIfDefaultRate = TrainerCodes.DefaultLearningRate.Of(optimizer.GetType().Name, text);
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
