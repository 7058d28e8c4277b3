using System.Globalization;

namespace DemoFl.Tables;

/// <summary>Proposes a category, or missing, for each unknown value of a categorical field.</summary>
internal sealed class CategoryProposals(SchemaField field, MappingDraft draft, Func<int, long> rowsOf, bool dropsRare)
{
    /// <summary>Maximum frequency of a typo relative to the correct spelling.</summary>
    private const double MaxTypoRate = 0.02;

    /// <summary>Adds a proposal for each value that can be resolved.</summary>
    /// <param name="unknown">Values that match no category.</param>
    public void Add(IEnumerable<Misfit> unknown)
    {
        foreach (var misfit in unknown)
        {
            string cell = misfit.Cell;
            if (SaysMissing(cell) is { } why)
            {
                draft.ProposeMissing(field, cell, $"{why}; in {ColumnFindings.Rows(misfit.Count)}");
            }
            else if (CategoryOf(misfit) is { Category: >= 0 and var category, Why: var reason })
            {
                draft.Propose(field, $"'{cell}' is '{field.Levels[category]}'", $"{reason}; in {ColumnFindings.Rows(misfit.Count)}", m =>
                    m with
                    {
                        Codes = m.Codes.SetItem(cell, field.Levels[category]),
                    }
                );
            }
            else if (misfit.Count < FieldDraft.LeastRows && dropsRare && IsNumber(cell) == Array.Exists([.. field.Levels], IsNumber))
            {
                draft.ProposeMissing(field, cell, $"a rare category, dropped on request; in {ColumnFindings.Rows(misfit.Count)}");
            }
        }
    }

    /// <summary>Whether a cell is a common missing-value code far from the categories. -1 is as often "no" or "down".</summary>
    public static bool IsMissingCode(SchemaField field, string cell)
    {
        double value = CodeProposals.ValueOf(cell);
        if (value == -1 || !MissingCodes.IsCode(value))
        {
            return false;
        }

        var categories = field.Levels.Select(CodeProposals.ValueOf).Where(double.IsFinite);
        if (value < 0)
        {
            return categories.All(category => category >= 0 || MissingCodes.IsCode(category));
        }

        return categories.All(category => value > 2 * category);
    }

    private static bool IsNumber(string text) => double.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out _);

    private string? SaysMissing(string cell)
    {
        if (MissingCodes.IsWord(cell))
        {
            return MissingCodes.CouldBeCategory(cell, field) ? null : "a missing-value marker";
        }

        return IsMissingCode(field, cell) ? "a common missing-value code, not a category" : null;
    }

    private (int Category, string Why) CategoryOf(Misfit misfit)
    {
        string cell = misfit.Cell,
            answer = Synonyms.OfAnswer(cell),
            words = Words(cell);
        bool HasSameSigns(string category) => NameKey.Signs(category) == NameKey.Signs(cell);
        int Alike(Func<string, bool> isLike) => Only(l => isLike(l) && HasSameSigns(l));

        // A file that uses both values often tells them apart: Niger and Nigeria, "A to B" and "B to A".
        bool IsVariant(int category) => rowsOf(category) == 0 || misfit.Count <= Math.Max(1, MaxTypoRate * rowsOf(category));
        int same = Only(l => AnswerOf(l) == answer);
        if (same >= 0)
        {
            return (same, "a synonym");
        }

        int reordered = words.Length > 0 ? Alike(l => Words(l) == words) : -1;
        if (reordered >= 0 && (IsVariant(reordered) || NameWords.Joined(cell) == NameWords.Joined(field.Levels[reordered])))
        {
            return (reordered, "the same words");
        }

        int prefixed = Alike(l => Begins(l, cell) || (l.Length == 1 && Begins(cell, l)));
        if (prefixed >= 0 && (IsVariant(prefixed) || cell.Length == 1 || field.Levels[prefixed].Length == 1))
        {
            return (prefixed, "a unique prefix");
        }

        int mistyped = Alike(l => Spelling.IsTypo(l, cell));
        return mistyped >= 0 && IsVariant(mistyped) ? (mistyped, "a typing error") : (-1, "");
    }

    /// <summary>A category's English synonym; 0 and 1 mean no and yes only in boolean fields.</summary>
    private string AnswerOf(string category) =>
        field.Type != FieldType.YesNo
            ? Synonyms.OfAnswer(category)
            : category switch
            {
                "0" => "no",
                "1" => "yes",
                _ => Synonyms.OfAnswer(category),
            };

    private static string Words(string text) => string.Join(' ', NameWords.Of(text).Order(StringComparer.Ordinal));

    /// <summary>Whether a prefix abbreviates a word. Two-letter prefixes and codes (A, AB; I, IIIA) are excluded.</summary>
    private static bool Begins(string word, string start)
    {
        bool isInitial = start.Length == 1 && word.All(char.IsLetter);
        bool mayAbbreviate = (start.Length > 2 || isInitial) && start.All(char.IsLetter);
        bool isCode = word.Length <= 3 && !word.Any(char.IsLower);
        if (!mayAbbreviate || isCode || word.Length < start.Length + 2)
        {
            return false;
        }

        return word.StartsWith(start, StringComparison.OrdinalIgnoreCase) && !CategoryScale.AreStages(word, start);
    }

    private int Only(Func<string, bool> isLike)
    {
        var categories = field.Levels.Index().Where(level => level.Item != field.RareAs);
        var found = categories.Where(level => isLike(level.Item)).ToArray();
        return found.Length == 1 ? found[0].Index : -1;
    }
}
