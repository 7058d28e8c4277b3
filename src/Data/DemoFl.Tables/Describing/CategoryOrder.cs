using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Orders drafted categories. The first is a regression's reference, and the second of two is the event.</summary>
internal static partial class CategoryOrder
{
    /// <summary>
    /// Sets the categories: in the declared order, or with the event second, or as a scale, or else alphabetically. Possible markers of
    /// a missing value come last.
    /// </summary>
    public static SchemaField Drafted(SchemaField field, IReadOnlyCollection<string> categories, DeclaredCategories? declared)
    {
        if (InDeclaredOrder(categories, declared) is { } listed)
        {
            var source = declared!.IsOrdered ? field.Source.With("categoriesOrdered", true) : field.Source;
            return field with { Levels = [.. listed], Source = source };
        }

        string[] named = [.. categories.Where(c => !IsLast(c))];
        return field with { Levels = [.. ByMeaning(named) ?? Alphabetical(named), .. Alphabetical(categories.Where(IsLast))] };
    }

    /// <summary>Adds categories. Existing ones keep their order, so the new ones go between them only if that order allows it.</summary>
    public static SchemaField Extended(SchemaField field, IReadOnlyCollection<string> added, DeclaredCategories? declared)
    {
        string[] old = [.. field.Levels.Where(l => l != field.RareAs)],
            all = [.. old, .. added],
            named = [.. all.Where(c => !IsLast(c))];
        string[]?[] orders =
        [
            InDeclaredOrder(all, declared),
            ByMeaning(named) is { } sorted ? [.. sorted, .. all.Where(IsLast)] : null,
            CategoryScale.Ascending(named) is { } scale ? [.. scale.Reverse(), .. all.Where(IsLast)] : null,
        ];
        string[]? kept = Array.Find(orders, order => order?.Intersect(old).SequenceEqual(old) == true);

        // Categories at the end of a declared order need not be the highest.
        bool losesOrder = kept is null && field.Source.Annotation("categoriesOrdered") is not null && field.IsOrdered;
        kept ??= [.. old, .. Drafted(field, added, declared).Levels];
        return field with
        {
            Levels = [.. kept.Union(field.Levels)],
            Question = losesOrder
                ? FieldDraft.Asked([field.Question, "Its new categories are listed last: put them in order."])
                : field.Question,
        };
    }

    /// <summary>Libraries sort undeclared categories alphabetically, so that order says nothing unless it is marked as binding.</summary>
    public static string[]? InDeclaredOrder(IReadOnlyCollection<string> categories, DeclaredCategories? declared)
    {
        if (declared is null || (!declared.IsBinding && IsSorted(declared.Values)))
        {
            return null;
        }

        var order = declared.Values.Select(value => Accents.Composed(value.Trim()));
        string[] listed = [.. order.Intersect(categories)];
        return listed.Length == categories.Count ? listed : null;
    }

    private static bool IsSorted(string[] values) => values.SequenceEqual(values.Order(StringComparer.Ordinal));

    private static bool IsLast(string category) =>
        !MissingCodes.IsNone(category) && (MissingCodes.IsWord(category) || (MissingValue.Is(category) && category != "-"));

    private static string[]? ByMeaning(string[] categories) =>
        (EventWords.Of(categories) ?? CheckedOf(categories)) is { } happened
            ? [categories[1 - happened], categories[happened]]
            : CategoryScale.Ascending(categories);

    /// <summary>The index of the ticked state of a form's checkbox; null for other categories.</summary>
    private static int? CheckedOf(string[] categories)
    {
        string[] words = Array.ConvertAll(categories, NameWords.Joined);
        int ticked = Array.FindIndex(words, word => word is "checked" or "selected" or "ticked");
        return words.Length == 2 && ticked >= 0 && words[1 - ticked] == $"un{words[ticked]}" ? ticked : null;
    }

    /// <summary>Numbers within text compare by value: site 2 precedes site 10.</summary>
    private static string[] Alphabetical(IEnumerable<string> categories) =>
        [
            .. categories
                .OrderBy(c => Integers().Replace(c, digits => digits.Value.PadLeft(20, '0')), StringComparer.Ordinal)
                .ThenBy(c => c, StringComparer.Ordinal),
        ];

    [GeneratedRegex("[0-9]+")]
    private static partial Regex Integers();
}
