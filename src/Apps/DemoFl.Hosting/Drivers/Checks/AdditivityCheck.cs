using System.Text.RegularExpressions;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Checks that a summed function's result on some persons equals the sum of its results on two parts of them. Only then is the total over
/// the sites the result on the pooled rows. Constants and the entries that are declared to be by site are exempt. An entry with
/// random draws never adds up, and fails only if it behaves like a mean.
/// </summary>
internal sealed partial class AdditivityCheck(Trials trials, MarkedFunction mark)
{
    /// <summary>The most cells among which another order is looked for.</summary>
    private const int MaxReordered = 100;

    /// <summary>Counts of random draws may come out the same in a repeat of the three trials, but hardly in so many.</summary>
    private const int SteadyRepeats = 3;

    /// <summary>A random sum may look like a mean in a few repeats, but hardly in so many.</summary>
    private const int RandomRepeats = 12;

    private const string Remedy =
        "Return unrounded sums and counts instead of means or extremes, and pass centres, scales, bin edges and fill values as arguments. "
        + "If one term for each site is meant, as in a stratified model, declare that with by_site in the function's mark, or BySite "
        + "in C#.";

    private Task<Trial?>? _withoutRows;

    /// <exception cref="SampleFailedException">An entry is no sum.</exception>
    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public async Task RunAsync(SplitResults results)
    {
        string[] names = [.. results.Whole.Entries.Names.Where(name => !mark.IsBySite(name))];
        Dictionary<string, SplitCell[]> unequal = [];
        foreach (string name in names)
        {
            SplitCell[] cells = [.. results.CellsOf(name).Where(cell => !cell.AddsUp || IsNormalised(cell))];
            if (!AreSizesOfFolds(cells) && !await AreRoundedSharesAsync(name, cells, results))
            {
                unequal[name] = cells;
            }
        }

        unequal = await WithoutConstantsAsync(unequal, results);
        string[] slips = await ConfirmAsync(unequal, results);
        if (slips is not [])
        {
            SplitCell[] cells = [.. slips.SelectMany(name => unequal[name])];
            throw RefusalOf(slips, cells, results.Split);
        }

        if (!results.Split.HasBlanks)
        {
            await RequireValuesWithoutRowsAsync(names, results);
        }
    }

    private static bool IsOffByOne(SplitCell cell)
    {
        bool isCount = double.IsInteger(cell.Whole) && cell.Whole > Math.Max(cell.First, cell.Second) + 1;
        return isCount && Math.Abs(cell.Whole - cell.First - cell.Second) == 1;
    }

    /// <summary>Equal folds of each site's rows have the sizes of the whole's folds, but for the rows that are left over.</summary>
    private static bool AreSizesOfFolds(SplitCell[] cells)
    {
        double[] missing = Array.ConvertAll(cells, cell => cell.Whole - cell.First - cell.Second);
        return missing.Sum() == 0 && Array.TrueForAll(missing, rows => rows is 1 or -1);
    }

    /// <summary>Whether the cells add up once the parts' cells are put into other orders.</summary>
    private static bool AreReordered(SplitCell[] cells)
    {
        if (cells.Length > MaxReordered)
        {
            return false;
        }

        List<double> firsts = [.. cells.Select(cell => cell.First)];
        List<double> seconds = [.. cells.Select(cell => cell.Second)];
        foreach (var cell in cells)
        {
            int first = firsts.FindIndex(one => seconds.Exists(other => cell.IsSumOf(one, other)));
            if (first < 0)
            {
                return false;
            }

            seconds.RemoveAt(seconds.FindIndex(other => cell.IsSumOf(firsts[first], other)));
            firsts.RemoveAt(first);
        }

        return true;
    }

    /// <summary>A label that names a term of a model, such as <c>scale(age)</c>, or null.</summary>
    private static string? BasisOf(SplitCell cell) => cell.Entry.LabelsOf(cell.Index).FirstOrDefault(Basis().IsMatch);

    /// <summary>
    /// An orthonormal term has the sum 0, up to rounding, and the square 1 on any rows. A true sum can look the same in all parts too, if
    /// it is tiny beside the entry's largest cell, but it then adds up on its own scale.
    /// </summary>
    private static bool IsNormalised(SplitCell cell)
    {
        double error = Math.Abs(cell.Whole - cell.First - cell.Second);
        double scale = Math.Abs(cell.First) + Math.Abs(cell.Second);
        return error > ResultEntry.Loose * scale && cell.IsSameInParts && BasisOf(cell) is not null;
    }

    /// <summary>The functions of R and of patsy that take a centre, knots or breaks from their rows unless they are given them.</summary>
    [GeneratedRegex(@"(?<![\w.])(scale|poly|ns|bs|cut|center|standardize|cr|cc)\(")]
    private static partial Regex Basis();

    /// <summary>A maximum or a count of distinct values can be the same in both parts, but unlike a constant not for each person.</summary>
    private static bool IsConstant(SplitCell cell, ResultEntry[] ofPersons)
    {
        if (!cell.IsSameInParts || IsNormalised(cell))
        {
            return false;
        }

        double[] values = [.. ofPersons.Select(entry => entry.Cells[cell.Index]).Where(double.IsFinite)];

        // It may count only the sites that have enough rows.
        bool countsSites = cell.Is(1) && Array.TrueForAll(values, value => value == 0);
        return countsSites || Array.TrueForAll(values, cell.Is);
    }

    private async Task<Dictionary<string, SplitCell[]>> WithoutConstantsAsync(Dictionary<string, SplitCell[]> unequal, SplitResults results)
    {
        if (!unequal.Values.Any(cells => cells.Any(cell => cell.IsSameInParts)))
        {
            return unequal;
        }

        List<Trial?> alone = [];
        foreach (var person in results.Split.SinglePersons)
        {
            alone.Add(await trials.RunAsync(results.Whole.Run with { Table = person }));
        }

        return unequal.ToDictionary(entry => entry.Key, entry => VaryingCells(entry.Key, entry.Value));

        SplitCell[] VaryingCells(string name, SplitCell[] cells)
        {
            var entries = alone.Select(trial => trial?.Entries[name]).OfType<ResultEntry>();
            ResultEntry[] ofPersons = [.. entries.Where(results.Whole.Entries[name]!.HasLayoutOf)];
            return Array.FindAll(cells, cell => !IsConstant(cell, ofPersons));
        }
    }

    /// <summary>An entry's cells on a table without rows; null if the function fails there, or the entry has another layout.</summary>
    private async Task<double[]?> WithoutRowsAsync(string name, SplitResults results)
    {
        _withoutRows ??= trials.RunAsync(results.Whole.Run with { Table = SampleSplit.Take(results.Split.Whole, []) });
        var entry = (await _withoutRows)?.Entries[name];
        return entry?.HasLayoutOf(results.Whole.Entries[name]!) == true ? entry.Cells : null;
    }

    /// <summary>Each site rounds a share of its rows, such as a held-out part's size. Unlike n - 1, a share is 0 without rows.</summary>
    private async Task<bool> AreRoundedSharesAsync(string name, SplitCell[] cells, SplitResults results)
    {
        if (!Array.TrueForAll(cells, IsOffByOne))
        {
            return false;
        }

        double[]? empty = await WithoutRowsAsync(name, results);
        return empty is null || Array.TrueForAll(cells, cell => empty[cell.Index] == 0);
    }

    /// <summary>The mean of a subgroup that the sample lacks cannot be compared, but unlike a sum it is undefined without rows.</summary>
    private async Task RequireValuesWithoutRowsAsync(string[] names, SplitResults results)
    {
        List<string> undefined = [];
        foreach (string name in names)
        {
            SplitCell[] cells = [.. results.AllCellsOf(name).Where(cell => !cell.IsFinite)];
            double[]? empty = cells is [] ? null : await WithoutRowsAsync(name, results);
            if (empty is not null && cells.Any(cell => !double.IsFinite(empty[cell.Index])))
            {
                undefined.Add(name);
            }
        }

        if (undefined is not [])
        {
            string entries = ResultEntries.Describe(trials.Function, undefined);
            throw Mistake.Refusal(
                Mistake.NotASum,
                $"The total of {entries} is not its value on the pooled rows: it is undefined without rows, where a sum is 0. {Remedy}"
            );
        }
    }

    /// <summary>The entries that other sites' names and seeds leave as they are, or else those that stay like a mean.</summary>
    private async Task<string[]> ConfirmAsync(Dictionary<string, SplitCell[]> unequal, SplitResults results)
    {
        string[] steady = [.. unequal.Keys.Where(name => unequal[name] is not [])];
        var means = steady.ToDictionary(name => name, name => MeansAmong(unequal[name]));
        for (int repeat = 1; repeat <= RandomRepeats; repeat++)
        {
            if (steady is [] && means.Values.All(cells => cells.Count == 0))
            {
                return [];
            }

            if (await SplitResults.OfAsync(results.Split, trials, salt: repeat) is not { } again)
            {
                return [];
            }

            steady = [.. steady.Except(results.DifferingFrom(again))];
            if (repeat == SteadyRepeats && steady is not [])
            {
                return steady;
            }

            foreach (var (name, cells) in means)
            {
                cells.IntersectWith(MeansAmong(again.CellsOf(name)));
            }
        }

        return [.. means.Keys.Where(name => means[name].Count > 0)];

        static HashSet<int> MeansAmong(IEnumerable<SplitCell> cells) =>
            [.. cells.Where(cell => cell.IsLikeMean).Select(cell => cell.Index)];
    }

    private SampleFailedException RefusalOf(string[] names, SplitCell[] cells, SampleSplit split)
    {
        string entries = ResultEntries.Describe(trials.Function, names);
        if (Array.TrueForAll(cells, cell => BasisOf(cell) is not null))
        {
            string term = TextTable.Printable(BasisOf(cells[0])!);
            return Mistake.Refusal(
                Mistake.BasisBySite,
                $"The term {term} depends on each site's own rows, so the sites add unlike columns into {entries}. State its centre, "
                    + "scale, knots or breaks, or give poly raw = TRUE."
            );
        }

        if (AreReordered(cells))
        {
            return Mistake.Refusal(
                Mistake.OrderBySite,
                $"The order of {entries} depends on the rows, so the sites add unlike cells. Return the numbers with their labels, or "
                    + "put them into a fixed order, as sort_index() and reindex() do in pandas."
            );
        }

        var example = cells[0];
        string rows = split.HasBlanks ? "sample rows with some missing values" : "sample rows";
        string ifComplete = split.HasBlanks ? " If its columns have no missing values, name them in the job key complete." : "";
        return Mistake.Refusal(
            Mistake.NotASum,
            $"The total of {entries} is not its value on the pooled rows: {rows} give {example.Whole:G5}, but two parts of them give "
                + $"{example.First:G5} and {example.Second:G5}. {Remedy}{ifComplete}"
        );
    }
}
