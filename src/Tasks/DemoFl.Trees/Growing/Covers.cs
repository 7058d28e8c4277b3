namespace DemoFl.Trees;

/// <summary>
/// Node covers (Hessian sums) as published in the model. SHAP divides by them, so children must add up to their parent. Exact covers would
/// reveal leaf sizes, so they are rounded to multiples of the weight of MinRows rows.
/// </summary>
internal static class Covers
{
    /// <summary>Rounded cover of a root.</summary>
    public static double Of(double hessian, TreeProgress progress) => Math.Max(2, Math.Round(hessian / Unit(progress))) * Unit(progress);

    /// <summary>Rounded covers of two children, which add up to the parent's.</summary>
    public static (double Left, double Right) Divide(double cover, double left, double right, TreeProgress progress)
    {
        double unit = Unit(progress);
        if (cover < 2 * unit)
        {
            return (cover / 2, cover / 2);
        }

        double share = Math.Clamp(Math.Round(cover / unit * left / (left + right)) * unit, unit, cover - unit);
        return (share, cover - share);
    }

    private static double Unit(TreeProgress progress) => progress.Settings.MinRows * (progress.Task.Objective.IsRegression ? 1 : 0.25);
}
