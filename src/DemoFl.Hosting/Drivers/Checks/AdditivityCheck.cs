using System.Text.RegularExpressions;
using DemoFl.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// Checks that a summed function's result on some persons equals the sum of its results on two parts of them. Only then is the total over
/// the sites the result on the pooled rows. Constants, random draws and the entries that are declared to be by site are exempt.
/// </summary>
internal sealed partial class AdditivityCheck(Trials trials, MarkedFunction mark)
{
    /// <summary>The most cells among which another order is looked for.</summary>
    private const int MaxReordered = 100;

    private readonly HashSet<string> _reported = [];

    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public async Task RunAsync(SplitResults results)
    {
        var names = results.Whole.Entries.Names.Where(name => !mark.IsBySite(name)).Except(_reported);
        var unequal = await WithoutConstantsAsync(names.ToDictionary(name => name, UnequalCellsOf), results);
        string[] suspects = [.. unequal.Keys.Where(name => unequal[name] is not [])];

        var whole = results.Whole;
        string[] slips = await trials.SteadyAsync(suspects, whole.Entries, number => whole.Run with { Site = $"{number}", Salt = number });
        if (slips is not [])
        {
            SplitCell[] cells = [.. slips.SelectMany(name => unequal[name])];
            DiagnosticSink.Report(WarningFor(slips, cells, results.Split));
            _reported.UnionWith(slips);
        }

        SplitCell[] UnequalCellsOf(string name)
        {
            SplitCell[] cells = [.. results.CellsOf(name).Where(cell => !cell.AddsUp || IsNormalised(cell))];
            return AreSizesOfFolds(cells) ? [] : cells;
        }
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

    /// <summary>A maximum or a count of distinct values can be the same in both parts, but unlike a constant not for one person.</summary>
    private async Task<Dictionary<string, SplitCell[]>> WithoutConstantsAsync(Dictionary<string, SplitCell[]> unequal, SplitResults results)
    {
        bool needsOnePerson = unequal.Values.Any(cells => cells.Any(cell => cell.IsSameInParts && !CountsSites(cell)));
        var alone = needsOnePerson ? await trials.RunAsync(results.Whole.Run with { Table = results.Split.OnePerson }) : null;
        return unequal.ToDictionary(entry => entry.Key, entry => Array.FindAll(entry.Value, cell => !IsConstant(entry.Key, cell)));

        // It may count only the sites that have enough rows.
        static bool CountsSites(SplitCell cell) => cell.Is(1);

        bool IsConstant(string name, SplitCell cell)
        {
            if (!cell.IsSameInParts || IsNormalised(cell))
            {
                return false;
            }

            if (CountsSites(cell) || alone?.Entries[name] is not { } entry || !entry.HasLayoutOf(cell.Entry))
            {
                return true;
            }

            double value = entry.Cells[cell.Index];
            return !double.IsFinite(value) || cell.Is(value);
        }
    }

    private Diagnostic WarningFor(string[] names, SplitCell[] cells, SampleSplit split)
    {
        string entries = ResultEntries.Describe(trials.Function, names);
        if (Array.TrueForAll(cells, cell => BasisOf(cell) is not null))
        {
            string term = TextTable.Printable(BasisOf(cells[0])!);
            return FunctionCodes.BasisBySite.Of(
                $"{trials.Function}: {term}",
                $"The term {term} depends on each site's own rows, so the sites add unlike columns into {entries}. State its centre, "
                    + "scale, knots or breaks, or give poly raw = TRUE."
            );
        }

        string subject = $"{trials.Function}: {TextTable.Printable(string.Join(", ", names))}";
        if (AreReordered(cells))
        {
            return FunctionCodes.OrderBySite.Of(
                subject,
                $"The order of {entries} depends on the rows, so the sites add unlike cells. Return the numbers with their labels, or "
                    + "put them into a fixed order, as sort_index() and reindex() do in pandas."
            );
        }

        var example = cells[0];
        string rows = split.HasBlanks ? "sample rows with some missing values" : "sample rows";
        return FunctionCodes.NotASum.Of(
            subject,
            $"The total of {entries} is not its value on the pooled rows: {rows} give {example.Whole:G5}, but two parts of them give "
                + $"{example.First:G5} and {example.Second:G5}. Return sums and counts instead of means or extremes, and pass centres, "
                + "scales, bin edges and fill values as arguments. If one term for each site is meant, as in a stratified model, declare "
                + "that with by_site in the function's mark, or BySite in C#."
        );
    }
}
