using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>Recognises categories that form an ordinal scale: numbers, amounts, bands, stages and grades.</summary>
internal static partial class CategoryScale
{
    /// <summary>Bounds the backtracking of the patterns.</summary>
    private const int MaxChars = 40;

    private const RegexOptions Options = RegexOptions.ExplicitCapture | RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    /// <summary>Words that precede every amount or stage.</summary>
    private static readonly string[] Zeros = ["none", "no", "never", "placebo", "control", "vehicle", "baseline"];

    private static readonly string[] Romans = ["0", "I", "II", "III", "IV", "V", "VI", "VII", "VIII", "IX", "X", "XI", "XII"];

    /// <summary>Verbal scales, ascending. A slash joins words of equal rank.</summary>
    private static readonly string[][] Grades =
    [
        .. new[]
        {
            "none/no/absent/normal/asymptomatic,minimal/trace,mild/slight/minor,moderate,severe/major/marked,very severe,"
                + "critical/life threatening/extreme,fatal",
            "none,very low,low,medium/mid/middle/moderate/intermediate/normal/average,high,very high",
            "very poor/very bad,poor/bad,fair/average,good,very good,excellent",
            "never,rarely/seldom,sometimes/occasionally,monthly,weekly,often/frequently,very often/usually,daily,always",
            "strongly disagree,disagree,somewhat disagree,neutral/neither agree nor disagree,somewhat agree,agree,strongly agree",
            "very dissatisfied,dissatisfied,neutral,satisfied,very satisfied",
            "underweight,normal/normal weight,overweight,obese",
            "xs,small/s,medium/m,large/l,xl,xxl",
            "first,second,third,fourth,fifth",
            "keine,leicht,mittel/mäßig/mittelschwer,schwer,kritisch",
            "niedrig/gering,mittel,hoch",
            "léger/légère,modéré/modérée,sévère",
            "leve,moderado/moderada,grave/severo/severa",
        }.Select(scale => scale.Split(',')),
    ];

    /// <summary>Whether the categories are a scale as listed, ascending or descending.</summary>
    public static bool IsListedInOrder(IReadOnlyList<string> categories) =>
        Ascending(categories) is { } sorted && (sorted.SequenceEqual(categories) || sorted.Reverse().SequenceEqual(categories));

    /// <summary>The categories in ascending order; null unless each has its own rank on one scale.</summary>
    public static string[]? Ascending(IReadOnlyList<string> categories)
    {
        if (categories.Count < 2 || categories.Any(c => c.Length > MaxChars))
        {
            return null;
        }

        Func<string, Rank?>[] scales = [AmountOf, StageOf, .. Grades.Select(ScaleOf)];
        foreach (var (index, scale) in scales.Index())
        {
            bool hasZero = index < 2 && categories.Count > 2;
            bool IsZero(string category) => hasZero && Zeros.Contains(NameKey.Of(category));
            Rank?[] ranks = [.. categories.Select(c => IsZero(c) ? Rank.Zero : scale(c.Trim()))];
            ranks = InOneUnit(ranks);
            if (AreDistinctOnOneScale(ranks))
            {
                var sorted = categories.Zip(ranks).OrderBy(pair => pair.Second!.SortKey);
                return [.. sorted.Select(pair => pair.First)];
            }
        }

        return null;
    }

    public static bool AreStages(string one, string other) => StageOf(one) is not null && StageOf(other) is not null;

    private static bool AreDistinctOnOneScale(Rank?[] ranks)
    {
        Rank[] known = [.. ranks.OfType<Rank>()];
        if (known.Length < ranks.Length)
        {
            return false;
        }

        var scales = known.Select(rank => rank.Scale).Where(scale => scale.Length > 0);
        bool areDistinct = known.DistinctBy(rank => rank.SortKey).Count() == known.Length;
        return areDistinct && scales.Distinct().Count() <= 1;
    }

    /// <summary>An amount without a unit has that of the others, and has no rank if theirs differ.</summary>
    private static Rank?[] InOneUnit(Rank?[] ranks)
    {
        var units = ranks.Select(rank => rank?.UnitSize).OfType<double>();
        return units.Distinct().Count() <= 1 ? ranks : Array.ConvertAll(ranks, InBaseUnit);
    }

    private static Rank? InBaseUnit(Rank? rank) =>
        rank switch
        {
            { UnitSize: { } size } => rank with { Value = rank.Value * size },
            { Value: <= 0 } => rank,
            _ => null,
        };

    private static Func<string, Rank?> ScaleOf(string[] grades) => category => GradeOf(grades, category);

    private static Rank? GradeOf(string[] grades, string category)
    {
        string[] words = NameKey.Of(category).Split(' ');
        string grade = string.Join(' ', words.Where(word => word is not ("risk" or "grade")));
        int rank = Array.FindIndex(grades, synonyms => synonyms.Split('/').Contains(grade));
        return rank >= 0 ? new Rank("", rank, 0) : null;
    }

    private static Rank? StageOf(string category)
    {
        if (Stage().Match(category) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string number = parts["number"].Value.ToUpperInvariant();
        int value = char.IsAsciiDigit(number[0]) ? int.Parse(number, CultureInfo.InvariantCulture) : Array.IndexOf(Romans, number);

        // The characters of a substage such as B2 are digits to the base 128, so that substages sort as texts do.
        string substage = parts["sub"].Value.ToUpperInvariant();
        double within = substage.Select((c, i) => c * Math.Pow(128, -i)).Sum();
        return value < 0 ? null : new Rank(NameKey.Of(parts["scale"].Value), value, within);
    }

    /// <summary>A number, an amount with its unit, or a band, which ranks by its lower end.</summary>
    private static Rank? AmountOf(string category)
    {
        if (double.TryParse(category, NumberStyles.Float, CultureInfo.InvariantCulture, out double plain) && double.IsFinite(plain))
        {
            return new Rank("", plain, 0);
        }

        if (Amount().Match(category) is not { Success: true, Groups: var parts })
        {
            return null;
        }

        string digits = parts["number"].Value.Replace('−', '-'),
            symbol = parts["unit"].Captures.FirstOrDefault()?.Value ?? "";
        bool isAmbiguous = GroupedByPoints().IsMatch(digits);
        digits = Grouped().IsMatch(digits) ? digits.Replace(",", "", StringComparison.Ordinal) : digits.Replace(',', '.');
        if (isAmbiguous || !double.TryParse(digits, NumberStyles.Float, CultureInfo.InvariantCulture, out double value))
        {
            return null;
        }

        int side = SideOf(parts);
        return Unit.Find(symbol) switch
        {
            _ when symbol is "k" or "K" or "M" => new Rank("k", value * (symbol is "M" ? 1e6 : 1e3), side),
            { } unit => new Rank(unit.Measures, value, side) { UnitSize = unit.Size },
            _ => new Rank(symbol.ToLowerInvariant().TrimEnd('s'), value, side),
        };
    }

    [GeneratedRegex(
        @"^(aged? )?((?<below><=?|≤|under|below|less than|fewer than|up to|unter|bis)|(?<above>>|over|above|more than|über)"
            + @"|(?<band>>=|≥|at least|ab)|[\[(])?\s*\p{Sc}?\s*(?<number>[-−]?[0-9][0-9.,]*?)\s*(?<unit>[\p{L}%\p{Sc}][\p{L}/²]*)??\s*"
            + @"((?<band>[-–—]|to|bis|,\s|,(?=.*[\])]$))\s*<?\s*\p{Sc}?\s*([-−]?[0-9][0-9.,]*|inf)|(?<band>\+))?"
            + @"\s*(?<unit>[\p{L}%\p{Sc}][\p{L}/²]*)??"
            + @"\s*((or|and) ((?<below>less|fewer|under|below|younger)|(?<band>more|over|above|older))|[\])])?$",
        Options
    )]
    private static partial Regex Amount();

    [GeneratedRegex(@"^-?[1-9][0-9]{0,2}(,[0-9]{3})+(\.[0-9]+)?$", Options)]
    private static partial Regex Grouped();

    [GeneratedRegex(@"^-?[1-9][0-9]{0,2}\.[0-9]{3}$", Options)]
    private static partial Regex GroupedByPoints();

    [GeneratedRegex(
        @"^((?<scale>stage|stadium|stade|grade?|class|level|phase|tier|nyha|ecog|asa|figo|quartile|quintile|day|week|month|year|visit"
            + @"|cycle|dose)[ _]?|(?<scale>y?[cp]?[TNM]|[GQF])(?=[0-9]))?(?<number>[0-9]{1,4}|[IVX]{1,4})(?<sub>[A-D][1-3]?)?$",
        Options
    )]
    private static partial Regex Stage();

    /// <param name="Scale">The unit's dimension or the stage's prefix, which all categories must share; empty fits any.</param>
    /// <param name="Value">The position on the scale.</param>
    /// <param name="Within">Breaks ties: "&lt;18" precedes "18-34", and IIIA precedes IIIB.</param>
    private sealed record Rank(string Scale, double Value, double Within)
    {
        public static Rank Zero { get; } = new("", double.NegativeInfinity, 0);

        /// <summary>The size of the value's unit; null without a known unit.</summary>
        public double? UnitSize { get; init; }

        public (double Value, double Within) SortKey => (Value, Within);
    }

    private static int SideOf(GroupCollection parts)
    {
        if (parts["below"].Success)
        {
            return -1;
        }

        if (parts["above"].Success)
        {
            return 2;
        }

        return parts["band"].Success ? 1 : 0;
    }
}
