using System.Text.Json.Nodes;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Tables;

namespace DemoFl.Analytics.Output;

/// <summary>Statistics or a histogram at level dp as a task's result. Every row of a table ends with its interval.</summary>
internal sealed class PrivateQueryResult(PrivateQuery query)
{
    private const string Missing = "(missing)";

    private readonly PrivateEstimates _estimates = new(query);
    private readonly List<Diagnostic> _warnings = [];

    private PrivateQueryLayout Layout => _estimates.Layout;

    public static TaskResult Of(byte[] state) => new PrivateQueryResult(PrivateQuery.In(state)).Build();

    private TaskResult Build()
    {
        ResultTable[] tables =
        [
            Table("numbers", "Numeric columns", ["column", "statistic", "estimate"], Layout.Fields.SelectMany(Numbers)),
            Table("categories", "Categories", ["column", "category", "rows"], Having(AnswerPart.Levels).SelectMany(Categories)),
            Table("cross", "Cross tables", ["column", "category", "by column", "by category", "rows"], query.Crossed.SelectMany(Crossed)),
            Table("bins", "Bins", ["column", "bin", "rows"], Having(AnswerPart.Numbers).SelectMany(Bins)),
        ];
        tables = Array.FindAll(tables, table => table.Rows.Count > 0);
        long rows = (long)Math.Round(_estimates.Rows.Value);
        return new TaskResult($"{(query.Bins > 0 ? "Histogram" : "Statistics")} of ~{rows:N0} rows", tables)
        {
            Diagnostics = [.. OpenQuestions.WarningsFor(Layout.Schema, Layout.Fields), .. _warnings],
            Shown = [.. tables.Where(table => query.Bins > 0 || table.Name != "bins").Select(Rounded)],
            Notes =
            [
                $"Epsilon {query.Epsilon}, delta {query.Delta}: every count has noise with a standard deviation of {_estimates.Noise:0.#} rows.",
                "low to high is a 95 % interval for the value without noise. It excludes sampling error. Values are clamped to their bounds.",
            ],
            Details = new JsonObject
            {
                ["rows"] = new JsonObject { ["count"] = rows, ["exact"] = false },
                ["noise"] = _estimates.Noise,
                ["epsilon"] = query.Epsilon,
                ["delta"] = query.Delta,
            },
        }.AtLevel(Protection.Dp, query.Sites);
    }

    private static ResultTable Table(string name, string title, string[] columns, IEnumerable<object?[]> rows) =>
        new(name, title, [.. columns, "low", "high"], [.. rows]);

    private static object?[] Row(PrivateEstimates.Interval estimate, params string[] labels) =>
        [.. labels, estimate.Value, estimate.Low, estimate.High];

    /// <summary>Shows counts as integers.</summary>
    private static ResultTable Rounded(ResultTable table)
    {
        List<object?[]> rows = [];
        foreach (object?[] row in table.Rows)
        {
            bool isCount = table.Name != "numbers" || row[1] is "values" or "missing";
            rows.Add(Array.ConvertAll(row, cell => isCount && cell is double count ? (long)Math.Round(count) : cell));
        }

        return table with
        {
            Rows = [.. rows],
        };
    }

    private IEnumerable<int> Having(AnswerPart part) => Layout.Fields.Where(field => Layout.Parts.Has(part, field));

    private string NameOf(int field) => Layout.Schema.Fields[field].Name;

    private IEnumerable<string> LabelsOf(int field) => Layout.Schema.Fields[field].Levels.Append(Missing);

    private List<object?[]> Numbers(int field)
    {
        string name = NameOf(field);
        if (Layout.Parts.Has(AnswerPart.Values, field))
        {
            string remedy = Layout.Schema.Fields[field].IsNumeric ? " Give it a minimum and a maximum in the schema." : "";
            _warnings.Add(StudyCodes.ColumnOnlyCounted.Of(name, $"'{name}' has no public bounds, so only its values are counted.{remedy}"));
            return [Row(_estimates.Counts(AnswerPart.Values, field)[0], name, "values")];
        }

        if (!Layout.Parts.Has(AnswerPart.Moments, field))
        {
            return [];
        }

        List<object?[]> counts =
        [
            Row(_estimates.Counts(AnswerPart.Moments, field)[0], name, "values"),
            Row(_estimates.Counts(AnswerPart.Numbers, field)[^1], name, "missing"),
        ];
        if (_estimates.Moments(field) is not var (mean, deviation))
        {
            _warnings.Add(
                StudyCodes.MeanTooNoisy.Of(
                    name,
                    $"'{name}' has too few values for a mean under this noise. Raise epsilon, or remove columns from the schema."
                )
            );
            return counts;
        }

        var quantiles = StatisticsText.Shares.Select(share => Row(_estimates.Quantile(field, share), name, $"{share:0%}"));
        return [.. counts, Row(mean, name, "mean"), Row(deviation, name, "sd"), .. quantiles];
    }

    private IEnumerable<object?[]> Categories(int field) =>
        LabelsOf(field).Zip(_estimates.Counts(AnswerPart.Levels, field), (label, rows) => Row(rows, NameOf(field), label));

    private IEnumerable<object?[]> Crossed(int[] pair, int index)
    {
        var cells = LabelsOf(pair[0]).SelectMany(_ => LabelsOf(pair[1]), LabelsOfCell);
        return cells.Zip(_estimates.Counts(AnswerPart.Crossed, index), (labels, rows) => Row(rows, labels));

        string[] LabelsOfCell(string down, string across) => [NameOf(pair[0]), down, NameOf(pair[1]), across];
    }

    private IEnumerable<object?[]> Bins(int field)
    {
        string[] edges = Array.ConvertAll(Layout.EdgesOf(field), edge => NumberText.Trimmed(edge, 12));
        var labels = edges.Zip(edges.Skip(1), (from, to) => $"{from} to {to}").Append(Missing);
        return labels.Zip(_estimates.Counts(AnswerPart.Numbers, field), (label, rows) => Row(rows, NameOf(field), label));
    }
}
