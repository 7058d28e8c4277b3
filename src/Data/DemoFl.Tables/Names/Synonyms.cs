using System.Collections.Frozen;

namespace DemoFl.Tables;

/// <summary>Synonyms for column names and categories.</summary>
internal static class Synonyms
{
    /// <summary>Stop words.</summary>
    private static readonly FrozenSet<string> Fillers = FrozenSet.ToFrozenSet(["of", "the", "in", "at", "is", "has", "a"]);

    private static readonly FrozenDictionary<string, string> OfNames = Table([
        ["sex", "gender"],
        ["age", "years old"],
        ["id", "identifier", "key", "code"],
        ["number", "no", "nr", "num", "count"],
        ["date", "day"],
        ["hour", "hr"],
        ["temperature", "temp"],
        ["weight", "mass"],
        ["height", "stature"],
        ["cholesterol", "chol"],
        ["pressure", "press"],
        ["glucose", "sugar"],
        ["heartrate", "pulse"],
        ["customer", "client"],
        ["patient", "subject"],
        ["pupil", "student"],
        ["price", "cost", "charge", "charges", "fee", "amount"],
        ["income", "salary", "earnings", "wage"],
        ["postcode", "zip", "zipcode"],
        ["maximum", "max"],
        ["minimum", "min"],
        ["average", "avg", "mean"],
        ["monthly", "month", "months"],
        ["total", "sum"],
        ["diagnosis", "disease", "diag"],
        ["outcome", "result", "label", "target"],
        ["country", "nation"],
        ["city", "town"],
        ["married", "marital"],
        ["education", "schooling"],
        ["occupation", "job", "profession"],
        ["phone", "telephone"],
        ["smoker", "smoking", "smokes"],
        ["speed", "velocity"],
        ["department", "dept"],
        ["quantity", "qty"],
    ]);

    private static readonly FrozenDictionary<string, string> OfAnswers = Table([
        ["yes", "y", "true", "t", "ja", "oui", "si", "sí", "sim", "tak", "ano", "igen", "да"],
        ["no", "n", "false", "f", "nein", "non", "nee", "nej", "nei", "não", "nao", "nie", "ne", "nem", "нет"],
        ["male", "man", "men", "boy", "männlich", "maennlich", "mann", "homme", "hombre", "uomo"],
        ["female", "woman", "women", "girl", "weiblich", "frau", "femme", "mujer", "donna"],
        ["positive", "pos", "+"],
        ["negative", "neg", "-"],
        ["other", "others", "andere", "autre", "otro"],
    ]);

    /// <summary>A name's canonical form: its words mapped to one synonym each, and sorted.</summary>
    public static string OfName(string name)
    {
        var words = NameWords.Of(name).Where(word => !Fillers.Contains(word));
        var synonyms = words.Select(word => OfNames.GetValueOrDefault(word, word));
        return string.Join(' ', synonyms.Order(StringComparer.Ordinal));
    }

    /// <summary>A category's English synonym, or the category itself in lower case.</summary>
    public static string OfAnswer(string answer) =>
        Accents.Composed(answer).Trim().ToLowerInvariant() is var word ? OfAnswers.GetValueOrDefault(word, word) : "";

    private static FrozenDictionary<string, string> Table(string[][] groups) =>
        groups.SelectMany(g => g.Select(w => KeyValuePair.Create(w, g[0]))).ToFrozenDictionary(StringComparer.Ordinal);
}
