using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// Recognises the categories that plainly mean that nothing has happened yet. Only whole labels count, because "discharged alive" and
/// "non-relapse mortality" are outcomes.
/// </summary>
internal static partial class AtRiskLabels
{
    private const string Phrase =
        "(right |administrative(ly)? )?censor(ed|ing)?|cens|(still )?(alive|living|at risk|ongoing|active|waiting|in follow ?up)"
        + "|surviv(ed|ing|or)|not (dead|deceased)|none|no events?|(event|disease|relapse|recurrence|progression) ?free"
        + "|(no|without) (evidence of )?(disease|relapse|recurrence|progression)|ned|alive with disease|alive and well|healthy|absent"
        + "|lost to (follow ?up|fu)|loss to follow ?up|ltfu|withdrew consent|consent withdrawn|retained"
        + "|end of (study|follow ?up)|study end|last (contact|follow ?up)"
        + "|zensiert|lebend|lebt|überlebt|kein ereignis|censuré|vivante?|perdu de vue|censurado|viv[oa]"
        + "|levend|levande|żyje|жив|生存|存活";

    /// <summary>Whether one of a column's categories is such a label, or denies another, as "no stroke" does beside "stroke".</summary>
    public static bool Includes(string category, IEnumerable<string> categories)
    {
        string label = WordsOf(category);
        if (Phrases().IsMatch(label) || Synonyms.OfAnswer(label) is "no" or "negative" || category.Trim() == "0")
        {
            return true;
        }

        return categories.Select(WordsOf).Any(other => label == $"no {other}" || label == $"{other} free");
    }

    /// <summary>Whether a label has a word for something that ends follow-up, as "non-relapse mortality" has.</summary>
    public static bool NamesEnding(string category) => Endings().IsMatch(WordsOf(category));

    /// <summary>Registries put a code first, as in "0:LIVING".</summary>
    private static string WordsOf(string category) => string.Join(' ', NameWords.Of(category).SkipWhile(word => word.All(char.IsDigit)));

    /// <summary>One phrase or several, as in "alive at last contact".</summary>
    [GeneratedRegex($"^({Phrase})( (and |or |at )?({Phrase})){{0,3}}$", RegexOptions.ExplicitCapture)]
    private static partial Regex Phrases();

    [GeneratedRegex(@"\b(dead|deaths?|died|deceased|mortality|discharged?|birth|delivered|transplant(ed|ation)?)\b")]
    private static partial Regex Endings();
}
