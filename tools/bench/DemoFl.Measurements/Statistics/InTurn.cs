using System.Diagnostics;

namespace DemoFl.Measurements.Statistics;

/// <summary>Interleaves measurements, so that a temporary machine slowdown affects all of them.</summary>
internal static class InTurn
{
    /// <summary>Each measurement's results, turn by turn.</summary>
    /// <param name="warmUps">Unmeasured iterations.</param>
    /// <param name="turns">Measured iterations.</param>
    /// <param name="measurements">Each throws when the work was not done.</param>
    public static async Task<T[][]> RunAsync<T>(int warmUps, int turns, params Func<Task<T>>[] measurements)
    {
        T[][] taken = [.. measurements.Select(_ => new T[turns])];
        for (int turn = -warmUps; turn < turns; turn++)
        {
            for (int i = 0; i < taken.Length; i++)
            {
                var result = await measurements[i]();
                if (turn >= 0)
                    taken[i][turn] = result;
            }
        }

        return taken;
    }

    /// <summary>Interleaves synchronous measurements.</summary>
    public static double[][] Run(int warmUps, int turns, params Func<double>[] measurements)
    {
        return RunAsync(warmUps, turns, Array.ConvertAll(measurements, AsTask)).Result;

        static Func<Task<double>> AsTask(Func<double> measure) => () => Task.FromResult(measure());
    }

    /// <summary>Mean wall seconds per repetition.</summary>
    public static double SecondsOf(Action work, int times = 1)
    {
        long begin = Stopwatch.GetTimestamp();
        for (int i = 0; i < times; i++)
            work();
        return Stopwatch.GetElapsedTime(begin).TotalSeconds / times;
    }
}
