using DemoFl.Analytics.Disclosure;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Studies;

/// <summary>
/// Finds the sets of rows that a result reports on and that fewer than k sites have: the cohort, the rows with a described column, and each
/// compared group. If two sites have one, each can subtract its own part from the total.
/// </summary>
internal sealed class SparseSets(Study study)
{
    /// <summary>A set's word has its sites in these bits, and its rows above them.</summary>
    private const int SiteBits = 20;

    private readonly RowExpression[] _described = study.Analysis.Described;
    private readonly RowExpression[] _groupings = [.. study.Analysis.Compared.Where(variable => variable.HasLevels)];

    public int Words => FirstGroup + _groupings.Sum(grouping => grouping.Levels.Length);

    private int FirstGroup => 1 + _described.Length;

    /// <summary>A site's words.</summary>
    public long[] Count(StudyRows rows)
    {
        List<long> counts = [rows.Count, .. _described.Select(column => rows[column].Count(double.IsFinite))];
        foreach (var grouping in _groupings)
        {
            counts.AddRange(rows.Tabulate(Tabulation.Of(grouping), withNoise: false));
        }

        return [.. counts.Select(count => (count << SiteBits) + Math.Sign(count))];
    }

    /// <summary>The indices of the sparse sets in the sum of all sites' words.</summary>
    public long[] FoundIn(long[] sum)
    {
        // A cohort at one site is refused.
        bool isRefused = SitesIn(sum[0]) < 2;
        return isRefused ? [] : [.. Enumerable.Range(0, sum.Length).Where(IsSparse)];

        bool IsSparse(int set)
        {
            // A small set is suppressed or merged, and so is a column at one site.
            long sites = SitesIn(sum[set]);
            bool isShown = sum[set] >> SiteBits >= study.MinRows && (sites > 1 || set >= FirstGroup);
            return isShown && sites < study.MinSites;
        }
    }

    /// <summary>The <see cref="DisclosureFinding.Covers"/> of a site's rows in the sets with these indices; empty if it has none.</summary>
    public string[] CoversOf(StudyRows rows, double[] indices)
    {
        var table = rows.Table;
        List<string> covers = [];
        foreach (var set in Sets(rows).Where((_, index) => indices.Contains(index)))
        {
            int[] own = [.. rows.Used.Where((_, row) => set.Has(row))];
            var fields = own is [] ? [] : set.Fields;
            covers.AddRange(fields.Select(field => DisclosureKeys.OwnFigures(own, table.NameOf(field), table.DigestOf(field))));
        }

        return [.. covers];
    }

    private static long SitesIn(long word) => word & ((1L << SiteBits) - 1);

    /// <summary>The sets in the order of their words, each with the fields that the result reports on for its rows.</summary>
    private IEnumerable<(Func<int, bool> Has, IEnumerable<int> Fields)> Sets(StudyRows rows)
    {
        yield return (_ => true, study.Cohort.Fields);
        foreach (var column in _described)
        {
            double[] values = rows[column];
            yield return (row => double.IsFinite(values[row]), column.Fields.Union(_groupings.SelectMany(grouping => grouping.Fields)));
        }

        foreach (var grouping in _groupings)
        {
            double[] groups = rows[grouping];
            foreach (int level in Enumerable.Range(0, grouping.Levels.Length))
            {
                yield return (row => groups[row] == level, study.Cohort.Fields);
            }
        }
    }
}
