using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Keeps the bounds that a draft's questions advise wide enough for each later table. A schema stores only their text.</summary>
internal static partial class BoundAdvice
{
    /// <summary>Widens each advised bound that a further table's numbers would violate.</summary>
    public static SchemaField Revised(SchemaField field, NumberSpread numbers)
    {
        if (field.Question is not { } question)
        {
            return field;
        }

        var named = Advice().Matches(question).Select(advice => advice.Groups["code"]);
        double[] codes = [.. named.Where(code => code.Success).Select(NumberOf)];
        return field with { Question = Advice().Replace(question, advice => Revised(advice, field, numbers, codes)) };
    }

    private static string Revised(Match advice, SchemaField field, NumberSpread numbers, double[] codes)
    {
        bool isMinimum = advice.Groups["key"].Value == "minimum";
        double bound = NumberOf(advice.Groups["bound"]);
        bool isForCode = advice.Groups["code"].Success;

        // If one value is a code, so are the doubtful ones beyond it.
        double innermost = isForCode ? NumberOf(advice.Groups["code"]) : bound;
        var values = numbers.Without([.. codes.Where(code => isMinimum ? code <= innermost : code >= innermost)]);
        var followed = isMinimum
            ? field with
            {
                Minimum = bound,
                Maximum = null,
                Question = null,
            }
            : field with
            {
                Minimum = null,
                Maximum = bound,
                Question = null,
            };
        var wider = NumberExtension.Widened(followed, values);

        // Advice to correct outliers also applies to this table's.
        bool hasOutliersToo = !isForCode && wider.Question is not null;
        if (hasOutliersToo || (isMinimum ? wider.Minimum : wider.Maximum) is not { } needed)
        {
            return advice.Value;
        }

        return advice.Groups["before"].Value + MissingCodes.Text(needed);
    }

    private static double NumberOf(Group number) => double.Parse(number.Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(
        """(?<before>(add "(?<code>-?[0-9]+(\.[0-9]+)?(E[+-][0-9]+)?)" to "missingValues" and )?"""
            + """set "(?<key>minimum|maximum)" (back )?to )(?<bound>-?[0-9]+(\.[0-9]+)?(E[+-][0-9]+)?)"""
    )]
    private static partial Regex Advice();
}
