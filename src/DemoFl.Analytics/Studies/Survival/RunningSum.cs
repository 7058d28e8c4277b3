using System.Runtime.CompilerServices;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// A sum that also adds up its rounding errors (Ogita, Rump and Oishi, "Accurate sum and dot product", SIAM J. Sci. Comput. 26, 2005).
/// Under delayed entry, rows leave a running sum again. If their risks were far above the others', a plain sum would be left with noise.
/// </summary>
internal struct RunningSum
{
    private double _rounded;
    private double _errors;

    public readonly double Value => _rounded + _errors;

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public void Add(double term)
    {
        double sum = _rounded + term;
        double added = sum - _rounded;
        _errors += (_rounded - (sum - added)) + (term - added);
        _rounded = sum;
    }

    /// <summary>The sum of the terms that were added after an earlier state.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public readonly double Since(RunningSum earlier) => (_rounded - earlier._rounded) + (_errors - earlier._errors);
}
