namespace DemoFl.Tables;

/// <summary>Finds the event of a binary outcome from the words of its two categories, such as DECEASED and LIVING.</summary>
internal static class EventWords
{
    /// <summary>Vital status, which outranks <see cref="Outcomes"/>: "alive with disease" is not the event beside "dead".</summary>
    private static readonly Vocabulary Vital = new(
        "dead death deaths die died deceased expired killed fatal tot tod verstorben gestorben mort morte décès décédé décédée decede "
            + "muerto muerta fallecido fallecida morto deceduto óbito obito falecido overleden död død zmarł zgon умер смерть 死亡",
        "alive living live lived survive survived surviving survivor survivors survival lebend lebt überlebt ueberlebt vivant vivante "
            + "vivo viva levend levande żyje жив 生存 存活"
    );

    private static readonly Vocabulary Outcomes = new(
        "event events relapse relapsed recurrence recurred recurrent progression progressed case cases disease diseased sick affected "
            + "malignant abnormal positive pos present churn churned defaulted fraud ereignis rezidiv krank positiv événement rechute "
            + "récidive malade positif evento recidiva caso enfermo positivo",
        "censored censor censoring control controls healthy benign normal negative neg absent ned remission retained zensiert kontrolle "
            + "gesund negativ censuré témoin sain négatif censurado sano negativo"
    );

    private static readonly string[] Censoring = "cens censor censored censoring censure censuré censura censurado zensiert".Split(' ');

    private static readonly string[] Living = ["alive", "survived", "survivor"];

    private static readonly string[] Negations = "no not non never without nicht kein keine ohne pas sans sin sem não senza geen".Split(
        ' '
    );

    /// <summary>The index of the event; null unless there are two categories whose words are clear.</summary>
    public static int? Of(IReadOnlyList<string> categories)
    {
        if (categories is not [var first, var second] || categories.Any(MissingCodes.IsWord))
        {
            return null;
        }

        // Registries put a code first, as in "1:DECEASED".
        string[] one = [.. NameWords.Of(first).SkipWhile(w => w.All(char.IsDigit))],
            other = [.. NameWords.Of(second).SkipWhile(w => w.All(char.IsDigit))];

        // "No live birth" and "no remission" negate a good outcome, which may itself be the event. "Non-survivor" is clear.
        string[] plain = one.Length < other.Length ? one : other;
        bool isGood = plain.Contains("remission") || (plain.Length > 1 && Vital.SignOf(plain) < 0);
        if (isGood && (Negates(one, other) || Negates(other, one)))
        {
            return null;
        }

        (int One, int Other) vital = (Vital.SignOf(one), Vital.SignOf(other)),
            outcome = (Outcomes.SignOf(one), Outcomes.SignOf(other));
        if (vital.One != vital.Other)
        {
            // Death is the event beside any word that is no event itself. "Alive" beside an unknown word says nothing.
            int a = vital.One != 0 ? vital.One : outcome.One,
                b = vital.Other != 0 ? vital.Other : outcome.Other;
            return Math.Max(a, b) > 0 && a != b ? Larger(a, b) : null;
        }

        int? stated = Opposed(outcome.One, outcome.Other) ?? Opposed(AnswerOf(first), AnswerOf(second));
        return stated ?? BesideCensored(one, other) ?? BesideNegated(one, other);
    }

    /// <summary>Whether a column's name says that it flags censored rows, as CDISC's CNSR and "alive_at_end" do.</summary>
    public static bool NamesCensoring(string column)
    {
        string[] words = [.. NameWords.Of(column).Select(word => string.Concat(word.Where(char.IsLetter)))];

        // "discharged_alive" is an event of its own.
        string? first = words.Except(["is", "still"]).FirstOrDefault();
        if (Living.Contains(first) || words is ["event", "free", ..])
        {
            return true;
        }

        return !words.Intersect(Negations).Any()
            && words.Any(word => Censoring.Contains(word) || word.EndsWith("cnsr", StringComparison.Ordinal));
    }

    private static int Larger(int one, int other) => one > other ? 0 : 1;

    private static int? Opposed(int one, int other) => one * other < 0 ? Larger(one, other) : null;

    private static int AnswerOf(string category) =>
        Synonyms.OfAnswer(category.Split(':')[0]) switch
        {
            "yes" or "positive" or "1" => 1,
            "no" or "negative" or "0" => -1,
            _ => 0,
        };

    private static int? BesideCensored(string[] one, string[] other) =>
        (one, other) switch
        {
            (["censored"], _) when Outcomes.SignOf(other) == 0 => 1,
            (_, ["censored"]) when Outcomes.SignOf(one) == 0 => 0,
            _ => null,
        };

    /// <summary>The category that the other one denies, as "stroke" beside "no stroke".</summary>
    private static int? BesideNegated(string[] one, string[] other)
    {
        int signOfOne = Negates(one, other) ? -1 : 1;
        int signOfOther = Negates(other, one) ? -1 : 1;
        return Opposed(signOfOne, signOfOther);
    }

    /// <summary>Whether the words deny the others: "no stroke", "stroke-free" and "nonsmoker".</summary>
    private static bool Negates(string[] words, string[] others)
    {
        if (words is [var only] && others is [var other])
        {
            return only == "non" + other;
        }

        var affirmed = words.Where(word => word != "free" && !Negations.Contains(word));
        return words.Length == others.Length + 1 && affirmed.SequenceEqual(others);
    }

    private sealed class Vocabulary(string events, string nonEvents)
    {
        private readonly string[] _events = events.Split(' '),
            _nonEvents = nonEvents.Split(' ');

        /// <summary>1 if the words name an event, -1 if they name its absence, and 0 for neither or both.</summary>
        public int SignOf(string[] words)
        {
            var signs = words.Select((w, i) => IsNegated(words, i) ? -SignOf(w) : SignOf(w));
            return signs.Where(s => s != 0).Distinct().ToArray() is [var sign] ? sign : 0;
        }

        /// <summary>A negation of an outcome does not extend to the vital status, as in "no evidence of disease, alive".</summary>
        private bool IsNegated(string[] words, int at)
        {
            var before = Enumerable.Range(0, at).Where(i => words[i] != "longer").TakeLast(this == Vital ? 1 : at);
            return before.Any(i => Negations.Contains(words[i]) || IsFreeOf(i))
                || (words.ElementAtOrDefault(at + 1) is "free" or "frei" && !IsFreeOf(at + 1));

            bool IsFreeOf(int i) => words[i] == "free" && words.ElementAtOrDefault(i + 1) is "of" or "from";
        }

        private int SignOf(string word) =>
            word switch
            {
                _ when _events.Contains(word) => 1,
                _ when _nonEvents.Contains(word) => -1,
                ['n', 'o', 'n', .. var rest] => -SignOf(rest),
                ['u', 'n', .. var rest] => -SignOf(rest),
                [.. var stem, 'f', 'r', 'e', 'e' or 'i'] => -SignOf(stem),
                _ => 0,
            };
    }
}
