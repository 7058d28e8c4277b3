using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Normalisation for the three-party computation: bounds on a single row's gradient and Hessian.</summary>
/// <param name="Gradient">Gradient bound.</param>
/// <param name="Hessian">Hessian bound.</param>
internal sealed record JointScale(double Gradient, double Hessian)
{
    /// <summary>Scale of leaf weights.</summary>
    public double Leaf => Gradient / Hessian;

    /// <summary>Target scale from the schema rather than the data: a power of two derived from half the declared range.</summary>
    public static double TargetUnitOf(TableTask task)
    {
        if (!task.Objective.IsRegression)
        {
            return 1;
        }

        double halfRange = (task.Target.Maximum!.Value - task.Target.Minimum!.Value) / 2;
        int exponent = (int)Math.Ceiling(Math.Log2(halfRange));
        return Math.ScaleB(1, exponent - 1);
    }

    /// <summary>Derives the scale from public state.</summary>
    public static JointScale Of(TreeProgress trees)
    {
        double unit = trees.Units!.Gradient;
        return trees.Task.Objective.IsRegression ? new JointScale(GradientUnits.Most * unit, 1) : new JointScale(unit, unit);
    }

    /// <summary>Rescales lambda, gamma and the minimum child weight to match.</summary>
    public TreeSettings Apply(TreeSettings settings) =>
        settings with
        {
            Lambda = settings.Lambda / Hessian,
            Gamma = settings.Gamma * Hessian / (Gradient * Gradient),
            MinChildWeight = settings.MinChildWeight / Hessian,
        };
}
