namespace DemoFl.Analytics.Studies;

/// <summary>Runs one procedure for each imputation, side by side. A round carries the next request of every one that fits into it.</summary>
internal static class SharedRounds
{
    /// <param name="study">The question.</param>
    /// <param name="branches">The results of <see cref="Study.Branch"/>.</param>
    /// <param name="rowsOf">A site's rows in each.</param>
    /// <param name="runAsync">The procedure.</param>
    /// <exception cref="StudyRefusal">One of them is refused.</exception>
    public static async Task<T[]> RunAsync<T>(
        Study study,
        Study[] branches,
        Func<StudyRows, StudyRows[]> rowsOf,
        Func<Study, Task<T>> runAsync
    )
    {
        Task<T>[] runs = [.. branches.Select(runAsync)];
        while (!Array.Exists(runs, run => run.IsFaulted) && Waiting(branches, study.Sums.MaxWords) is [_, ..] waiting)
        {
            var rounds = Array.ConvertAll(waiting, index => branches[index].Sums.Next!);
            var joined = new Joined(rounds, (rows, part) => RowsIn(rows, waiting[part]))
            {
                ShowsOwnEstimate = Array.Exists(rounds, round => round.ShowsOwnEstimate),
                OwnFinding = rows => rounds[0].OwnFinding?.Invoke(RowsIn(rows, waiting[0])),
            };
            var sums = ReducedRound.ListsIn(await study.Sums.AskAsync(joined));
            foreach (int index in sums.Count == waiting.Length ? waiting : throw StudyState.Invalid())
            {
                branches[index].Sums.Continue(sums.Dequeue());
            }
        }

        await (Array.Find(runs, run => run.IsFaulted) ?? runs[0]);
        return await Task.WhenAll(runs);

        StudyRows RowsIn(StudyRows rows, int index)
        {
            var own = rowsOf(rows)[index];
            own.Cancellation = rows.Cancellation;
            branches[index].SiteVariables.SupplyTo(own);
            return own;
        }
    }

    private static int[] Waiting(Study[] branches, int maxWords)
    {
        List<int> waiting = [];
        foreach (var (index, branch) in branches.Index())
        {
            if (branch.Sums.Next is { } round && round.Words <= maxWords)
            {
                waiting.Add(index);
                maxWords -= round.Words;
            }
        }

        return [.. waiting];
    }

    private sealed record Joined(StudyRound[] Parts, Func<StudyRows, int, StudyRows> RowsOf)
        : StudyRound(Parts.Sum(part => part.Values), IsExact: true)
    {
        public override int Words => Parts.Sum(part => part.Words);

        public override bool Fits(double[] stored) => true;

        public override long[] Answer(StudyRows rows)
        {
            return [.. Parts.SelectMany((part, index) => part.Answer(RowsOf(rows, index)))];
        }

        /// <summary>In the form of <see cref="ReducedRound.ListsIn"/>.</summary>
        public override double[] Decode(long[] sum)
        {
            List<double> stored = [];
            int start = 0;
            foreach (var part in Parts)
            {
                double[] own = part.Decode(sum[start..(start + part.Words)]);
                stored.AddRange([own.Length, .. own]);
                start += part.Words;
            }

            return [.. stored];
        }
    }
}
