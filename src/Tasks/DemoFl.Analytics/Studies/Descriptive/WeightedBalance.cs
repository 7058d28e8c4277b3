using DemoFl.Protocol;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>Table 1 under propensity weights, with the variances and standardised differences of R's <c>svyCreateTableOne</c>.</summary>
internal static class WeightedBalance
{
    /// <summary>Adds the table <c>balance</c> to an unweighted Table 1.</summary>
    public static async Task<TaskResult> AddAsync(
        Study study,
        TaskResult table,
        RowExpression by,
        RowExpression[] columns,
        PropensityFit weighting
    )
    {
        bool[] hasEnough = await weighting.HaveEnoughControlsAsync(study, columns);
        foreach (var column in columns.Where((_, i) => !hasEnough[i]))
        {
            study.Diagnostics.Add(
                StudyCodes.ColumnSuppressed.Of(
                    column.Name,
                    $"The balance of '{column.Name}' is suppressed: the controls that have a value have an effective sample size below "
                        + $"{study.MinRows}."
                )
            );
        }

        columns = [.. columns.Where((_, i) => hasEnough[i])];
        RowExpression[] values = [.. columns.SelectMany(column => column.HasLevels ? DesignMatrix.IndicatorsOf(column) : [column])];
        var moments = new Queue<GroupMoments[]>(await GroupMoments.OfAsync(study.Sums, values, Tabulation.Of(by), weighting.Weight));
        var rows = new List<object?[]>();
        var printed = new List<object?[]>();
        foreach (var column in columns)
        {
            // A number has one set of moments, and a factor one for each category's indicator.
            var parts = new GroupMoments[Math.Max(1, column.Levels.Length)][];
            for (int level = 0; level < parts.Length; level++)
            {
                parts[level] = moments.Dequeue();
            }

            if (RareCategories.AreAllMerged(column))
            {
                continue;
            }

            double smd = column.HasLevels ? SmdOfShares(by, parts) : SmdOfPresent(parts[0]);
            string difference = double.IsFinite(smd) ? $"{smd:0.000}" : "undefined";
            if (!column.HasLevels)
            {
                foreach (var (group, own) in by.Levels.Zip(parts[0]))
                {
                    rows.Add([column.Name, null, group, own.Mean, own.StandardDeviation, null, smd]);
                }

                var cells = parts[0].Select(m => m.Count == 0 ? "-" : $"{NumberText.Of(m.Mean)} ({NumberText.Of(m.StandardDeviation, 3)})");
                printed.Add([$"{study.Labels.Of(column)}, mean (SD)", .. cells, difference]);
                continue;
            }

            printed.Add([$"{study.Labels.Of(column)}, %", .. by.Levels.Select(_ => ""), difference]);
            foreach (var (level, shares) in parts.Index())
            {
                foreach (var (group, share) in by.Levels.Zip(shares))
                {
                    rows.Add([column.Name, column.Levels[level], group, null, null, 100 * share.Mean, smd]);
                }

                printed.Add([$"  {study.Labels.Of(column, level)}", .. shares.Select(m => $"{100 * m.Mean:0.0}"), ""]);
            }
        }

        var balance = new ResultTable(
            "balance",
            $"Characteristics weighted for the {weighting.Propensity.Estimand}",
            ["variable", "category", "group", "mean", "sd", "percent", "smd"],
            rows
        );
        var shown = balance with
        {
            Columns = ["variable", .. by.Levels.Select((_, group) => study.Labels.Of(by, group)), "SMD"],
            Rows = printed,
        };
        return table with
        {
            Tables = [.. table.Tables, balance],
            Shown = [.. table.Shown!, shown],
            Notes = [.. table.Notes, "The first table and its tests are not weighted."],
        };
    }

    /// <summary>The mean of a category's indicator is its weighted share of the group.</summary>
    private static double SmdOfShares(RowExpression by, GroupMoments[][] indicators)
    {
        return Inference.Smd([.. by.Levels.Select((_, group) => SharesIn(group))]);

        double[] SharesIn(int group) => Array.ConvertAll(indicators, indicator => indicator[group].Mean);
    }

    private static double SmdOfPresent(GroupMoments[] groups) =>
        Array.FindAll(groups, group => group.Count > 0) is { Length: > 1 } present ? Inference.Smd(present) : double.NaN;
}
