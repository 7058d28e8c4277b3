using System.Text;
using DemoFl.Analytics.Studies;
using DemoFl.Tables;
using DemoFl.Tables.Expressions;

namespace DemoFl.Fuzz;

/// <summary>Derived columns and formulas, as servers send them: refused, or total functions that never read the key column.</summary>
internal sealed class ExpressionTarget() : Target("expressions", InputForm.Text)
{
    private static readonly TableSchema Schema = TableSchema.Parse(
        """
        {"primaryKey": "id", "fields": [
          {"name": "id", "type": "string"}, {"name": "n", "type": "integer", "constraints": {"minimum": 1, "maximum": 4}},
          {"name": "x", "type": "number"}, {"name": "g", "type": "string", "categories": ["a", "b"]}, {"name": "d", "type": "date"}]}
        """u8.ToArray()
    );

    private static readonly double[][] Rows =
    [
        [0, 1, 0, 0, 0],
        [0, 9, -1e308, 1, 1e5],
        [.. Enumerable.Repeat(double.NaN, 5)],
    ];

    public override IReadOnlyList<string> Words { get; } =
        "id|n|x|g|d|(|)|[|]|,|;|=|==|<|-|+|*|^|:|~| and | not | in |'a'|`|1e308|inf|true|log(|cut(|C(|I(|offset(|ifelse("
            .Split('|')
            .Concat("NA|NULL|T|2L|%%|%in%|x = |labels = |levels = |factor(|relevel(|case_when(|pmin(|seq(|addNA(|as.integer(".Split('|'))
            .ToArray();

    public override int MaxInputBytes => 2 * ExpressionParser.MaxLength;

    public override IEnumerable<byte[]> Seeds() =>
        (
            (string[])
                [
                    "a = n >= 2 and not (g in ['a', 'b'] or missing(x)); b = ifelse(a, log(x + 1), -x^2)",
                    "a = cut(d - '2020-01-31', [-inf, 0, 365 / 12], right = false); b = factor(n) == 3",
                    "x ~ (n + x + C(g, Treatment('b')))^2 - 1 + g:I(x / 2) * factor(n) + offset(sqrt(x))",
                    "a = case_when(pmin(x, n, na.rm = T) > 1L ~ 'a', .default = addNA(g)); b = factor(n %% 2, seq(0, 1), c('e', NA)) > 'e'",
                    "a = interaction(relevel(g, 2L), format(d, '%Y') == 1970); b = as.integer(cut(round(x, 1), 0:2, labels = c(1, 1)))",
                    "x ~ relevel(ref = 2, x = factor(n)) + poly(x, 2, raw = TRUE) + scale(n, 1, scale = 2) + I(x = coalesce(x, NA, 0))",
                    "x ~ . - d + g/n + scale(x) + ns(x, [0, 1, 5]) + strata(site, g) + cluster(n)",
                ]
        ).Select(Encoding.UTF8.GetBytes);

    public override string Read(byte[] input)
    {
        string text = Encoding.UTF8.GetString(input);

        // A server rewrites what it is sent, and a node gets either text.
        string writtenOut = RNotation.WriteOut(text);
        BrokenPromiseException.Unless(RNotation.WriteOut(writtenOut) == writtenOut, "a rewritten text is rewritten again");
        text = input.Length % 2 == 0 ? text : writtenOut;

        var scope = new ExpressionScope(Schema);
        var formula = ExpressionParser.ParseList(text, defines: true)[0].IsOperator("~") ? new ModelFormula(scope, text) : null;
        if (formula is null)
        {
            scope.Define(text);
        }

        var releveled = formula?.Variables.Select(variable => ModelFormula.Releveled(variable, formula.ReferenceOf(variable)?.Category));
        RowExpression[] bound = [.. releveled?.Concat(formula!.Offsets) ?? scope.Derived];
        foreach (var expression in bound)
        {
            BrokenPromiseException.Unless(!expression.Fields.Contains(0), "the key column is read");
            foreach (double value in Rows.Select(expression.Evaluate).Where(value => !double.IsNaN(value)))
            {
                bool isCategory = double.IsInteger(value) && value >= 0 && value < expression.Levels.Length;
                BrokenPromiseException.Unless(expression.HasLevels ? isCategory : double.IsFinite(value), "a value is outside its type");
            }
        }

        return string.Join(' ', bound.Take(4).Select(expression => $"{expression.Type}{Shape.Order((ulong)expression.Key.Length)}"));
    }

    public override bool IsRefusal(Exception e) => e is ExpressionException;
}
