namespace DemoFl.Learning;

/// <summary>The log-gamma function by Stirling's series (DLMF 5.11.1), accurate to about 15 digits.</summary>
internal static class GammaFunction
{
    /// <summary>From this argument on, the series' truncation error is below double precision.</summary>
    private const double Large = 15;

    /// <summary>ln Γ(x) for x > 0. Note that ln y! = ln Γ(y + 1).</summary>
    public static double Log(double x)
    {
        double steps = 1;
        for (; x < Large; x++)
        {
            steps *= x;
        }

        // Horner's scheme in 1 / x², from the smallest term on.
        double r = 1 / (x * x);
        double series = (1.0 / 1188) - (r * 691 / 360360);
        series = (1.0 / 1680) - (r * series);
        series = (1.0 / 1260) - (r * series);
        series = (1.0 / 360) - (r * series);
        series = (1.0 / 12) - (r * series);

        double logRootTwoPi = 0.5 * Math.Log(2 * Math.PI);
        double stirling = ((x - 0.5) * Math.Log(x)) - x + logRootTwoPi;
        return stirling + (series / x) - Math.Log(steps);
    }

    /// <summary>ln Γ(x + 1/2) - ln Γ(x) for x > 0, without the cancellation of a direct subtraction when x is in the millions.</summary>
    public static double LogHalfStep(double x)
    {
        double steps = 0;
        for (; x < Large; x++)
        {
            steps += Math.Log(x / (x + 0.5));
        }

        double r = 1 / (x * x);
        double series = (17.0 / 14336) - (r * 31 / 18432);
        series = (1.0 / 640) - (r * series);
        series = (1.0 / 192) - (r * series);
        series = (1.0 / 8) - (r * series);
        return steps + (0.5 * Math.Log(x)) - (series / x);
    }
}
