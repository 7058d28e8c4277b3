using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Leaf weight and gain from gradient and Hessian sums, as in XGBoost (Chen and Guestrin, 2016, equations 5 to 7).</summary>
internal sealed class LeafRules(Objective objective, TreeSettings settings)
{
    private readonly double _lambda = settings.Lambda,
        _alpha = settings.Alpha,
        _step = objective.Loss == LossKind.Poisson ? Gradients.MaxPoissonStep : double.PositiveInfinity;

    /// <summary>Optimal leaf weight, before the learning rate.</summary>
    public double ValueOf(double gradient, double hessian) =>
        hessian + _lambda <= 0 ? 0 : Math.Clamp(-Shrunk(gradient) / (hessian + _lambda), -_step, _step);

    /// <summary>Twice the loss reduction at the optimal leaf weight.</summary>
    public double GainOf(double gradient, double hessian)
    {
        if (hessian + _lambda <= 0)
        {
            return 0;
        }

        double shrunk = Shrunk(gradient);
        if (double.IsPositiveInfinity(_step))
        {
            return shrunk * shrunk / (hessian + _lambda);
        }

        double value = ValueOf(gradient, hessian);
        return -((2 * shrunk * value) + ((hessian + _lambda) * value * value));
    }

    private double Shrunk(double gradient) => _alpha == 0 ? gradient : Math.Sign(gradient) * Math.Max(0, Math.Abs(gradient) - _alpha);
}
