using System.Globalization;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Collects Table 1 as a paper prints it, and as tidy tables for programs.</summary>
/// <param name="study">The question.</param>
/// <param name="by">The grouping variable, or null.</param>
/// <param name="sizes">The rows of each group.</param>
internal sealed class TableOneLayout(Study study, RowExpression? by, long[] sizes)
{
    private static readonly string[] QuartileColumns =
    [
        .. (string[])["q1", "median", "q3", "grid step"],
        .. (string[])["q1 from", "q1 to", "median from", "median to", "q3 from", "q3 to"],
    ];

    private readonly (string Name, long Rows)[] _groups = NameGroups(by, sizes);
    private readonly List<object?[]> _lines = [];
    private readonly List<object?[]> _numbers = [];
    private readonly List<object?[]> _categories = [];
    private readonly List<object?[]> _tests = [];
    private readonly bool _hasTests = by is not null && !study.Counts.HasDependentRows;

    /// <summary>Two significant digits of the standard deviation, and at least one decimal.</summary>
    public static string FormatOf(GroupMoments all) => $"F{(int)Math.Clamp(1 - Math.Floor(Math.Log10(all.StandardDeviation)), 1, 15)}";

    public void Add(RowExpression number, GroupMoments[] groups, Quartiles?[] quartiles)
    {
        GroupMoments[] all = by is null ? groups : [GroupMoments.Pool(groups), .. groups];
        foreach (var (group, moments, own) in _groups.Zip(all, quartiles))
        {
            long missing = group.Rows - moments.Count;
            _numbers.Add([number.Name, group.Name, moments.Count, missing, moments.Mean, moments.StandardDeviation, .. CellsOf(own)]);
        }

        if (Array.Exists(quartiles, own => own is { HasRange: true }))
        {
            study.Diagnostics.Add(
                StudyCodes.QuartilesCoarse.Of(number.Name, $"A quartile of '{number.Name}' is shown as a range, because {CauseOfRanges()}.")
            );
        }

        string format = FormatOf(all[0]);
        AddLine(
            $"{study.Labels.Of(number)}, mean (SD)",
            all.Select(m => m.Count == 0 ? "-" : $"{Fixed(m.Mean)} ({Fixed(m.StandardDeviation)})")
        );
        var present = Array.FindAll(groups, group => group.Count > 0);
        if (present.Length > 1)
        {
            Compare(number, () => (Inference.Smd(present), Inference.OfMeans(present)));
        }

        AddLine("  median [Q1, Q3]", quartiles.Select(own => own?.ToString() ?? "-"));
        AddMissing([.. all.Select(m => m.Count)]);

        string Fixed(double value) => value.ToString(format, CultureInfo.InvariantCulture);
    }

    public void Add(RowExpression factor, long[][] groups)
    {
        long[][] all = by is null
            ? groups
            :
            [
                [.. factor.Levels.Select((_, level) => groups.Sum(group => group[level]))],
                .. groups,
            ];
        AddLine($"{study.Labels.Of(factor)}, n (%)", all.Select(_ => ""));
        Compare(factor, () =>
        {
            double[][] counts = Array.ConvertAll(groups, group => Array.ConvertAll(group, n => (double)n));
            return (Inference.Smd(counts), Inference.OfCounts(groups));
        });
        foreach (var (level, label) in factor.Levels.Index())
        {
            foreach (var (group, byLevel) in _groups.Zip(all))
            {
                long missing = group.Rows - byLevel.Sum();
                _categories.Add([factor.Name, label, group.Name, byLevel[level], Percent(byLevel), missing]);
            }

            AddLine($"  {study.Labels.Of(factor, level)}", all.Select(n => n.Sum() == 0 ? "0" : $"{n[level]} ({Percent(n):0.0})"));

            double Percent(long[] counts) => 100.0 * counts[level] / counts.Sum();
        }

        AddMissing([.. all.Select(counts => counts.Sum())]);
    }

    public void AddSuppressed(RowExpression variable) => AddLine(study.Labels.Of(variable), _groups.Select(_ => "suppressed"));

    public TaskResult ToResult()
    {
        var headings = _groups.Select((group, i) => $"{(i == 0 ? group.Name : study.Labels.Of(by!, i - 1))} (n = {group.Rows})");
        var printed = new ResultTable(
            "summary",
            "Characteristics",
            ["variable", .. headings, .. by is null ? [] : (string[])["SMD", "p"]],
            _lines
        );
        ResultTable[] tables =
        [
            printed,
            new("numbers", "Numeric variables", ["variable", "group", "n", "missing", "mean", "sd", .. QuartileColumns], _numbers),
            new("categories", "Categorical variables", ["variable", "category", "group", "n", "percent", "missing"], _categories),
            new("tests", "Tests", ["variable", "smd", .. TestResult.Columns], _tests),
        ];
        string quartiles = $"Quartiles need {4L * study.MinRows} {(study.Counts.CountsPersons ? "persons" : "values")}.";
        if (study.IsStrict)
        {
            quartiles += " Those with ~ come from noisy counts, so their last digit is uncertain; the table 'numbers' has their ranges.";
        }

        string comparisons = "SMD: standardised mean difference.";
        if (_hasTests)
        {
            comparisons += $" Tests: {(sizes.Length == 2 ? "Welch's t" : "ANOVA")}; chi-squared without correction.";
        }

        return new TaskResult(
            $"Table 1{(by is null ? "" : $" by {study.Labels.Of(by)}")}{(study.IsStrict ? " (complete cases)" : "")}",
            tables
        )
        {
            Shown = [printed],
            Methods = [.. Methods()],
            Notes = by is null ? [quartiles] : [comparisons, quartiles],
        };
    }

    /// <summary>All rows, and then each group.</summary>
    private static (string Name, long Rows)[] NameGroups(RowExpression? by, long[] sizes)
    {
        var names = by?.Levels ?? [];
        return [("Overall", sizes.Sum()), .. names.Zip(sizes)];
    }

    /// <summary>The cells of <see cref="QuartileColumns"/>. The open end of a range is null.</summary>
    private static object?[] CellsOf(Quartiles? quartiles)
    {
        if (quartiles is null)
        {
            return new object?[QuartileColumns.Length];
        }

        var ends = quartiles.All.SelectMany(quartile => new[] { quartile.From, quartile.To });
        var finiteEnds = ends.Select(end => double.IsFinite(end) ? end : (double?)null);
        return [.. quartiles.All.Select(quartile => quartile.Value), quartiles.Step, .. finiteEnds];
    }

    private string CauseOfRanges() =>
        study.IsStrict
            ? "level strict adds noise to the counts; for its digits, ask in a plan or at level audited"
            : "the search ran out of rounds; round the column, or subtract a constant from it";

    private IEnumerable<string> Methods()
    {
        if (_numbers.Count > 0)
        {
            yield return "Numeric variables were summarised by means, standard deviations and quartiles"
                + (study.IsStrict ? " from noisy counts" : "")
                + (_hasTests ? $", and compared by {(sizes.Length == 2 ? "Welch's t-test" : "analysis of variance")}" : "");
        }

        if (_categories.Count > 0)
        {
            yield return "Categorical variables were summarised by counts and percentages"
                + (_hasTests ? ", and compared by chi-squared tests without continuity correction" : "");
        }
    }

    private void AddLine(string label, IEnumerable<string> cells)
    {
        string[] smdAndP = by is null ? [] : ["", ""];
        _lines.Add([label, .. cells, .. smdAndP]);
    }

    private void AddMissing(long[] known)
    {
        if (known[0] < _groups[0].Rows)
        {
            AddLine("  missing", _groups.Zip(known, (group, n) => $"{group.Rows - n}"));
        }
    }

    /// <summary>Completes the last line.</summary>
    private void Compare(RowExpression variable, Func<(double Smd, TestResult Test)> compare)
    {
        if (by is not null)
        {
            var (smd, test) = compare();
            _tests.Add([variable.Name, smd, .. _hasTests ? test.Cells : new object?[TestResult.Columns.Length]]);
            string difference = double.IsFinite(smd) ? $"{smd:0.000}" : ResultTable.TextOf(smd);
            _lines[^1][^2] = double.IsNaN(smd) ? "undefined" : difference;
            _lines[^1][^1] = _hasTests ? TestResult.TextOf(test.P) : "";
            if (double.IsInfinity(smd))
            {
                study.Diagnostics.Add(
                    StudyCodes.DifferenceInfinite.Of(
                        variable.Name,
                        $"The standardised difference of '{variable.Name}' is infinite: two groups have no category in common."
                    )
                );
            }
        }
    }
}
