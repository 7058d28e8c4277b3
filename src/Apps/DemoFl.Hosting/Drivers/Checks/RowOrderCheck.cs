using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Finds a kept function that returns its values in another order than the table's. On shuffled rows, such a function gives the same
/// values, but to other rows. So do correct ones that draw random numbers, number the rows, or break ties by position, and these pass.
/// </summary>
/// <param name="site">The functions on the sample.</param>
/// <param name="call">The call's own run.</param>
/// <param name="table">The sample.</param>
/// <param name="layout">The layout of the call's result.</param>
/// <param name="deadline">The time that one run may take.</param>
internal sealed class RowOrderCheck(ISampleSite site, SampleRun call, TableValue table, KeptLayout layout, TimeSpan deadline)
{
    /// <summary>The counts of a column with few distinct values may come out the same once, but hardly so many times.</summary>
    private const int Repeats = 3;

    private readonly Random _random = new(1);
    private readonly int[] _rows = [.. Enumerable.Range(0, table.Rows)];

    private SampleRun Fresh => call with { IsTrial = true };

    /// <summary>A function whose values follow their rows runs only once more.</summary>
    /// <param name="columns">The result of the call's own run.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <exception cref="CallFaultException">A column's values do not follow their rows.</exception>
    public async Task RunAsync(ValueColumn[] columns, CancellationToken cancellation)
    {
        List<double[][]> shuffled = [];
        List<int> suspects = [.. Enumerable.Range(0, columns.Length)];
        while (shuffled.Count < Repeats && suspects is not [])
        {
            if (await OnShuffledRowsAsync(cancellation) is not { } trial)
            {
                string text = $"The order of the values of {call.Function} was not checked, because it fails when it runs on shuffled rows";
                DiagnosticSink.Report(FunctionCodes.ChecksIncomplete.Of(call.Function, text));
                return;
            }

            shuffled.Add(trial);
            suspects.RemoveAll(index => AreClose(columns[index].Numbers, trial[index]) || !HasSameValues(index, trial));
        }

        suspects.RemoveAll(index => table.Columns.Any(key => MovesOnlyAmongTies(key, index)));
        if (suspects is [])
        {
            return;
        }

        var reseeded = await TryAsync(Fresh with { Site = "another site", WatchesSeeds = true, Salt = 1 }, cancellation);
        suspects.RemoveAll(index => reseeded is not null && !AreClose(columns[index].Numbers, reseeded[index]));

        // Folds and ranks have the same values whatever the rows hold.
        for (int repeat = 0; repeat < Repeats && suspects is not []; repeat++)
        {
            var resampled = await TryAsync(
                Fresh with
                {
                    Table = SampleSplit.Take(table, _random.GetItems(_rows, _rows.Length)),
                },
                cancellation
            );
            if (suspects.FindIndex(index => resampled is null || !HasSameValues(index, resampled)) is >= 0 and int found)
            {
                throw Misaligned(columns[suspects[found]].Name);
            }
        }

        bool HasSameValues(int index, double[][] trial) => AreAlikeWithin([_rows], columns[index].Numbers, trial[index]);

        bool MovesOnlyAmongTies(ValueColumn key, int index) =>
            TiesIn(key) is { Length: > 1 } ties && shuffled.TrueForAll(trial => AreAlikeWithin(ties, columns[index].Numbers, trial[index]));
    }

    private static CallFaultException Misaligned(string column) =>
        new(
            CallFault.BadResult,
            $"On shuffled rows, the values of '{column}' do not follow their rows, so they would be kept for the wrong persons. "
                + "Return them in the table's order: keep the index or the row names when you sort, and look values up with map() or "
                + "match() instead of merging. If they are meant to depend on the rows' positions, state an example of the result as "
                + "`returns`."
        );

    private static bool AreClose(double[] one, double[] other) =>
        new ResultEntry(ArrayValue.Vector(one)).IsCloseTo(new ResultEntry(ArrayValue.Vector(other)), ResultEntry.Loose);

    /// <summary>Whether each group of rows has the same values in both columns, in any order.</summary>
    private static bool AreAlikeWithin(int[][] groups, double[] one, double[] other)
    {
        return AreClose(Sorted(one), Sorted(other));

        double[] Sorted(double[] values)
        {
            var sorted = groups.SelectMany(rows => rows.Select(row => values[row]).Order());
            return [.. sorted];
        }
    }

    /// <summary>The rows of each distinct value of a column.</summary>
    private int[][] TiesIn(ValueColumn key)
    {
        var groups = _rows.GroupBy(row => key.Kind == ColumnKind.Text ? (object?)key.Texts[row] : key.Numbers[row]);
        return [.. groups.Select(rows => rows.ToArray())];
    }

    /// <summary>Each column's values, put back into the sample's order; null if the function fails.</summary>
    private async Task<double[][]?> OnShuffledRowsAsync(CancellationToken cancellation)
    {
        int[] order = [.. _rows];
        _random.Shuffle(order);
        var columns = await TryAsync(Fresh with { Table = SampleSplit.Take(table, order) }, cancellation);
        int[] places = [.. _rows.OrderBy(place => order[place])];
        return columns?.Select(values => Array.ConvertAll(places, place => values[place])).ToArray();
    }

    /// <summary>Each column's values; null if the function fails.</summary>
    private async Task<double[][]?> TryAsync(SampleRun run, CancellationToken cancellation)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(deadline);
        try
        {
            var result = await site.RunAsync(run, limit.Token);
            return Array.ConvertAll(layout.ColumnsOf(result.Value, table.Rows), column => column.Numbers);
        }
        catch (Exception e) when (e is CallFaultException or OperationCanceledException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    }
}
