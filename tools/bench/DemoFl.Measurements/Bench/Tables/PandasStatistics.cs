namespace DemoFl.Measurements.Bench.Tables;

/// <summary>Baseline for federated statistics: the same results from pandas and numpy, without privacy protection.</summary>
/// <param name="Cost">Total for all owners, two at a time.</param>
/// <param name="Means">Means of the numeric columns.</param>
internal sealed record PandasStatistics(Cost Cost, double[] Means)
{
    private const string Script = """
        import os, resource, sys, time
        os.environ['OPENBLAS_NUM_THREADS'] = '1'
        import numpy as np, pandas
        from concurrent.futures import ProcessPoolExecutor
        file, owners, categorical = sys.argv[1], int(sys.argv[2]), int(sys.argv[3])
        def describe(owner):
            table = pandas.read_csv(file)
            categories, numbers = table.iloc[:, :categorical], table.iloc[:, categorical:].to_numpy(float)
            counts = [categories[c].value_counts() for c in categories], pandas.crosstab(categories.iloc[:, 0], categories.iloc[:, 1])
            lacking = np.isnan(numbers)
            there = [column[~lack] for column, lack in zip(numbers.T, lacking.T)]
            cells = [np.histogram(column, 50) for column in there]
            moments = np.array([(len(column), column.sum(), column @ column) for column in there])
            complete = numbers[~lacking.any(1)]
            return moments, complete.sum(0), complete.T @ complete
        begin = time.perf_counter()
        with ProcessPoolExecutor(2) as two:
            moments = sum(answer[0] for answer in two.map(describe, range(owners)))
        seconds, used = time.perf_counter() - begin, resource.getrusage(resource.RUSAGE_CHILDREN)
        print(seconds, used.ru_utime + used.ru_stime)
        print(*moments[:, 1] / moments[:, 0])
        """;

    /// <summary>Runs the baseline; null if a Python package is missing.</summary>
    /// <param name="file">The file that every owner reads.</param>
    /// <param name="owners">Number of owners.</param>
    /// <param name="categorical">Number of leading categorical columns.</param>
    public static async Task<PandasStatistics?> RunAsync(string file, int owners, int categorical) =>
        await PeerPython.RunAsync(Script, file, $"{owners}", $"{categorical}") is [[var seconds, var cpuSeconds], var means]
            ? new PandasStatistics(new Cost(seconds, cpuSeconds), means)
            : null;
}
