using DemoFl.Market;
using DemoFl.Tables;
using static System.FormattableString;

namespace DemoFl.Marketplace.Members;

/// <summary>
/// Finds the columns of an order whose owners' listings suggest different units, or different spellings of one category. An evident
/// difference refuses the order, and a possible one is a warning. Every listed owner counts, because the order is open to all of them.
/// </summary>
internal sealed class ColumnDifferences
{
    /// <summary>Skewed columns in one unit often have scales that differ tenfold.</summary>
    private const double LargestScaleRatio = 15;

    /// <summary>Distances of two owners' centres, over the sum of their scales. Children and adults can reach the first.</summary>
    private const double SuspectDistance = 1.6,
        EvidentDistance = 10;

    /// <summary>A smaller ratio, as of g/l to g/dl, is evident if centre and scale have it, and the centres are this far apart.</summary>
    private const double SmallestUnitRatio = 8,
        SeparateDistance = 3;

    private const int CategoriesShown = 4;

    private readonly List<Difference> _ofUnits = [];
    private readonly List<Difference> _ofCategories = [];

    /// <param name="offered">The listings.</param>
    /// <param name="columns">The order's columns.</param>
    /// <param name="declared">The columns in which the buyer has declared that the owners really differ.</param>
    public ColumnDifferences(OfferedColumns offered, ModelColumns columns, IReadOnlyList<string> declared)
    {
        foreach (var field in columns.Schema.Fields.ExceptBy(declared, field => field.Name))
        {
            if (field.IsNumeric && Worst(OfScales(field, [.. offered.ScalesOf(field, columns)])) is { } units)
            {
                _ofUnits.Add(units);
            }

            if (field.HasLevels && Worst(OfCategories(field, [.. offered.CategoriesOf(field, columns)])) is { } categories)
            {
                _ofCategories.Add(categories);
            }
        }
    }

    /// <summary>The columns for which the order is refused.</summary>
    public IEnumerable<string> Refused => _ofUnits.Concat(_ofCategories).Where(found => found.IsEvident).Select(found => found.Column);

    /// <summary>The reason why the order is refused, or null.</summary>
    public string? Refusal => RefusalOfUnits is { } ofUnits ? $"{ofUnits} {RefusalOfCategories}".TrimEnd() : RefusalOfCategories;

    public string? RefusalOfUnits =>
        Listed(_ofUnits.Where(units => units.IsEvident)) is { } found
            ? $"The owners evidently use different units: {found}. Have the datasets shared again in one unit, or order without "
                + "such a column. If the owners say that their populations differ this much, declare that in the order."
            : null;

    private string? RefusalOfCategories =>
        Listed(_ofCategories.Where(categories => categories.IsEvident)) is { } found
            ? $"The owners evidently spell their categories differently: {found}. Have the datasets shared again with one listing's "
                + "schema, or order without such a column. If the categories really differ, declare that in the order."
            : null;

    /// <param name="includesEvident">
    /// True for an order that was placed. It can have evident differences with an owner that listed later, but does not take part.
    /// </param>
    public IEnumerable<Diagnostic> Warnings(bool includesEvident)
    {
        if (Listed(_ofUnits.Where(found => includesEvident || !found.IsEvident)) is { } units)
        {
            yield return MarketCodes.UnitsDiffer.Of(
                $"The owners differ in their units or in their populations: {units}. Ask them which it is. "
                    + "Different units make the model and the pay by contribution wrong, so have the datasets shared again in one unit. "
                    + "With different populations the model is valid, but its error and the pay depend on which owners validate."
            );
        }

        if (Listed(_ofCategories.Where(found => includesEvident || !found.IsEvident)) is { } categories)
        {
            yield return MarketCodes.CategoriesDiffer.Of(
                $"The owners list different categories, which the model keeps apart: {categories}. "
                    + "If some of them mean the same, have the datasets shared again with one listing's schema."
            );
        }
    }

    private static Difference? Worst(IEnumerable<Difference> differences) => differences.MaxBy(difference => difference.IsEvident);

    private static string? Listed(IEnumerable<Difference> differences)
    {
        string[] texts = [.. differences.Select(found => $"'{found.Column}' {found.Text}")];
        return texts is [] ? null : string.Join("; ", texts);
    }

    private static IEnumerable<Difference> OfScales(SchemaField field, OwnerScale[] owners)
    {
        // A constant is listed with the scale 1. If no two owners have the same, it may describe the site, like its number of beds.
        bool areConstant = owners.All(own => own.Usual.Spread == 1);
        bool mayDescribeSites = areConstant && owners.DistinctBy(own => own.Usual).Count() == owners.Length;
        foreach (var (low, high) in owners.SelectMany(_ => owners, (one, other) => (one, other)))
        {
            double distance = (high.Usual.Centre - low.Usual.Centre) / (low.Usual.Spread + high.Usual.Spread);
            bool isWider = high.Usual.Spread > LargestScaleRatio * low.Usual.Spread;

            // A unit multiplies the size of the values as well as their scale. A count that is mostly zero shows neither.
            bool isMostlyZero = low.Usual == Usual.None || (field.Type == FieldType.Integer && SizeOf(low.Usual) <= 1);
            bool isMultiple = isWider && !isMostlyZero && SizeOf(high.Usual) > LargestScaleRatio * SizeOf(low.Usual);
            bool isScaled = low.Usual.Centre > 0 && high.Usual.Centre >= SmallestUnitRatio * low.Usual.Centre;
            isScaled &= high.Usual.Spread >= SmallestUnitRatio * low.Usual.Spread;
            isMultiple |= isScaled && !isMostlyZero && distance > SeparateDistance;
            bool isShifted = distance > EvidentDistance && !mayDescribeSites;
            if (isWider || distance > SuspectDistance)
            {
                yield return new Difference(field.Name, $"is {Shown(low)}, but {Shown(high)}", isMultiple || isShifted);
            }
        }

        static double SizeOf(Usual usual) => Math.Abs(usual.Centre) + usual.Spread;
        static string Shown(OwnerScale own) => Invariant($"about {own.Usual.Centre + 0.0:g12} ± {own.Usual.Spread:g12} at {own.Owner}");
    }

    /// <summary>Two categories are known to be distinct if some owner lists both. Any other two may be spellings of one.</summary>
    private static IEnumerable<Difference> OfCategories(SchemaField merged, OwnerCategories[] owners)
    {
        var indexed = owners.Select(own => (own.Owner, Indices: IndicesOf(own)));
        var lists = indexed.DistinctBy(own => string.Join(',', own.Indices)).ToArray();
        for (int i = 0; i < lists.Length; i++)
        {
            var one = lists[i];
            foreach (var other in lists.Skip(i + 1))
            {
                int[] onlyOne = [.. one.Indices.Except(other.Indices)];
                int[] onlyOther = [.. other.Indices.Except(one.Indices)];
                var pairs = onlyOne.SelectMany(_ => onlyOther, (a, b) => (a, b));
                var doubtful = pairs.Where(pair => !AreDistinct(pair.a, pair.b));
                if (!doubtful.Any())
                {
                    continue;
                }

                // An owner with a single category, such as its region, often has one that the others lack.
                bool shareNone = onlyOne.Length == one.Indices.Count && onlyOne.Length > 1 && onlyOther.Length > 1;
                bool hasSynonyms = doubtful.Any(pair => AreSynonyms(merged.Levels[pair.a], merged.Levels[pair.b]));
                string text = $"has {Shown(onlyOne)} at {one.Owner}, but {Shown(onlyOther)} at {other.Owner}";
                yield return new Difference(merged.Name, text, shareNone || hasSynonyms);
            }
        }

        SortedSet<int> IndicesOf(OwnerCategories own) =>
            [.. own.Categories.Select(category => ColumnMerge.IndexOf(merged, category)).Where(index => index >= 0)];
        bool AreDistinct(int a, int b) => Array.Exists(lists, own => own.Indices.IsSupersetOf([a, b]));
        string Shown(int[] indices)
        {
            string first = string.Join(", ", indices.Take(CategoriesShown).Select(index => $"'{merged.Levels[index]}'"));
            return indices.Length > CategoriesShown ? $"{first} and {indices.Length - CategoriesShown} more" : first;
        }
    }

    /// <summary>Whether two words are known to mean the same, or one is the other's initial, as M is of male.</summary>
    private static bool AreSynonyms(string one, string other)
    {
        return Synonyms.OfAnswer(one) == Synonyms.OfAnswer(other) || IsInitial(one, other) || IsInitial(other, one);

        static bool IsInitial(string letter, string word) =>
            letter is [var only] && char.IsLetter(only) && word.Length > 3 && word.StartsWith(letter, StringComparison.OrdinalIgnoreCase);
    }

    private sealed record Difference(string Column, string Text, bool IsEvident);
}
