using System.Text;
using DemoFl.Learning;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Analytics.Disclosure;

/// <summary>
/// Turns the linear test's exposures into findings. Ordinary studies also set single persons apart, by missing values and rare categories.
/// Those rank below a person whom the analyst's own choices set apart, and whom the analyst may therefore know.
/// </summary>
/// <param name="log">The dataset's weight log.</param>
/// <param name="earlier">Its entries.</param>
/// <param name="asked">The new questions.</param>
/// <param name="table">The snapshot that they read.</param>
/// <param name="cancellation">Ends the work.</param>
internal sealed class LinearFindings(
    WeightLog log,
    QuestionWeights[] earlier,
    QuestionWeights[] asked,
    OwnerTable table,
    CancellationToken cancellation
)
{
    public DisclosureFinding[] Find(int minRows)
    {
        var (test, all) = log.Test(earlier, asked, table, cancellation);
        if (test is null)
        {
            return [new(FindingKind.Untested, ["too many groups and columns"], []) { Key = DisclosureKeys.TooLarge }];
        }

        Exposure[] combined = [.. test.Combined()];
        Exposure[] alone = [.. test.Alone()];
        var withoutGaps = combined is [] && alone is [] ? null : IsolatedWithoutGaps(all);
        return
        [
            .. Grouped(combined, DisclosureKeys.Combined, e => IsDueToGaps(e) ? FindingKind.MissingValue : FindingKind.SinglePerson),
            .. Grouped(test.CloseGroups(minRows, includesPooled: true), DisclosureKeys.CloseGroups, _ => FindingKind.SmallDifference),
            .. Grouped(alone, DisclosureKeys.Alone, e =>
                IsDueToGaps(e) || IsRare(e, all) ? FindingKind.RareValue : FindingKind.SinglePerson
            ),
            .. from question in asked
            where Array.Exists(question.Sets, set => set.Groups is { BySize: true })
            select new DisclosureFinding(FindingKind.RandomIntercept, [$"'{question.Name}'"], [])
            {
                Key = DisclosureKeys.RandomIntercept(question.Name),
            },
        ];

        bool IsDueToGaps(Exposure exposure) => withoutGaps?.Contains(exposure.Row) == false;

        // An approval covers all exposures of the same questions under one key, whatever their kinds.
        IEnumerable<DisclosureFinding> Grouped(
            IEnumerable<Exposure> exposures,
            Func<DisclosureFinding, string, string> keyOf,
            Func<Exposure, FindingKind> kindOf
        ) =>
            from ofQuestions in exposures.GroupBy(exposure => string.Join(',', exposure.Questions))
            let key = keyOf(FindingOf(default, [.. ofQuestions], all), test.Unit)
            from ofKind in ofQuestions.GroupBy(kindOf)
            select FindingOf(ofKind.Key, [.. ofKind], all) with
            {
                Key = key,
            };
    }

    /// <summary>A question's filter and computed variables.</summary>
    private static IEnumerable<RowExpression> ChoicesOf(QuestionWeights question)
    {
        var scope = new ExpressionScope(SchemaOf(question));
        if (question.Derive is { } definitions)
        {
            scope.Define(definitions);
        }

        var texts = question.Sets.SelectMany(set => set.Complete.Concat(set.Terms.SelectMany(term => term, (_, v) => v.Expression)));
        var computed = texts.Distinct().Select(scope.BindGroup).Where(variable => variable.Column is null);
        return question.Where is { } filter ? computed.Append(scope.Bind(filter)) : computed;
    }

    private static TableSchema SchemaOf(QuestionWeights question) => TableSchema.Parse(Encoding.UTF8.GetBytes(question.Schema));

    /// <summary>Replaces missing values by the column's other values, in turn.</summary>
    private static double[] Filled(double[] values)
    {
        double[] known = Array.FindAll(values, value => !double.IsNaN(value));
        return known is [] ? values : [.. values.Select((value, row) => double.IsNaN(value) ? known[row % known.Length] : value)];
    }

    private DisclosureFinding FindingOf(FindingKind kind, Exposure[] found, QuestionWeights[] all)
    {
        int firstNew = all.Length - asked.Length;
        var sources = found[0].Questions.OrderBy(i => i < firstNew).Select(i => DisclosureKeys.Source(all[i].Name, i < firstNew));
        int[] rows = [.. found.Select(exposure => exposure.Row).OfType<int>().Distinct()];
        int persons = rows is [] ? found.Min(exposure => exposure.Rows) : rows.Length;
        return new DisclosureFinding(kind, [.. sources], [.. found.Select(exposure => exposure.Column).Distinct()], persons)
        {
            Rows = rows,
        };
    }

    /// <summary>
    /// The rows that stay isolated when missing values are filled in; null if that cannot be tested. Only columns that no choice of the
    /// analyst reads are filled in, apart from a transformation such as log(x), because a condition can aim at a missing value. Filling in
    /// can also give a person company in a group, so only persons who lack a value themselves can drop out.
    /// </summary>
    private HashSet<int?>? IsolatedWithoutGaps(QuestionWeights[] all)
    {
        var chosen = all.SelectMany(question =>
                ChoicesOf(question)
                    .Where(choice => choice.HasLevels || choice.Fields.Count > 1)
                    .SelectMany(choice => choice.Fields, (_, field) => question.Columns.GetValueOrDefault(field))
            )
            .ToHashSet();
        bool[] lacksValue = new bool[table.Rows];
        if (log.Test(earlier, asked, table, cancellation, Fill).Test is not { } test)
        {
            return null;
        }

        var lacking = table.All.Where(row => lacksValue[row]).Select(PersonOf).ToHashSet();
        return
        [
            .. test.Combined().Concat(test.Alone()).Select(exposure => exposure.Row),
            .. table.All.Where(row => !lacking.Contains(PersonOf(row))),
        ];

        int PersonOf(int row) => table.ByPerson?.PersonOf[row] ?? row;

        double[] Fill(string column, double[] values)
        {
            if (chosen.Contains(column))
            {
                return values;
            }

            Array.ForEach(table.All, row => lacksValue[row] |= double.IsNaN(values[row]));
            return Filled(values);
        }
    }

    /// <summary>Whether one question would isolate the row even without a filter or computed variable.</summary>
    private bool IsRare(Exposure exposure, QuestionWeights[] all)
    {
        var question = all[exposure.Questions[0]];
        var schema = SchemaOf(question);
        var categories = question.Columns.Keys.Where(field => schema.Fields[field].HasLevels).Select(field => table[field]);
        return !ChoicesOf(question).Any() || categories.Any(values => values.Count(value => value == values[exposure.Row!.Value]) == 1);
    }
}
