using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>
/// Refuses a job whose column has values that fit the schema, but would make its result wrong: one about which the schema's question is
/// still open, or an evident missing-value code, placeholder or century. <see cref="ValueSurvey"/> warns of the weaker suspicions.
/// </summary>
/// <remarks>An analyst can write any question, so no number in it may be compared with the rows, other than a common code.</remarks>
internal sealed partial class ValueGuard
{
    /// <summary>In fewer rows, a number such as 0, -1 or 99 may be chance.</summary>
    private const int SeveralRows = 3;

    private const double TenYears = 3_653;

    private const string Confirm = "If the values are right, put \"asWritten\": true into the column's mapping.";

    /// <summary>Words for the measurements of a body that, like those of <see cref="Substance"/>, are never zero.</summary>
    private static readonly string[] BodyMeasures = ["bmi", "weight", "height", "pressure", "bp", "sbp", "dbp", "pulse"];

    private readonly SchemaField _field;
    private readonly FieldMapping _mapping;

    /// <summary>The numbers and dates about which the question asks, and which nobody has declared missing.</summary>
    private readonly double[] _openCodes,
        _openDays;

    private readonly bool _asksAboutUnit;

    /// <summary>The rows of each common code and of zero, as the file writes them.</summary>
    private readonly Dictionary<double, int> _rows = MissingCodes.All.Append(0).ToDictionary(code => code, _ => 0);

    private double _highest = double.NegativeInfinity;

    public ValueGuard(SchemaField field, FieldMapping mapping)
    {
        _field = field;
        _mapping = mapping;

        // A schema stores only the text of its questions.
        string question = field.Question ?? "";
        var asked = CodeQuestion().Matches(question).Select(NumberIn).Intersect(_rows.Keys);
        var codes = asked.Where(code => !field.IsInMissingRange(code));
        _openCodes = field.IsNumeric ? [.. codes.Except(MissingCodes.DeclaredBy(field, mapping))] : [];
        var days = DateQuestion().Matches(question).Select(match => DateCells.DayOfPlaceholder(match.Groups[1].Value));
        var declaredDays = field.Missing.Concat(mapping.Missing).Select(DateCells.DayOfPlaceholder);
        _openDays = field.IsNumeric ? [] : [.. days.Except(declaredDays).OfType<double>()];
        _asksAboutUnit = UnitQuestion().IsMatch(question) && !mapping.Converts;
    }

    private string Name => Misfit.Shown(_field.Name);

    /// <summary>A bound that is a code declares it a value, but only once the question is gone, however it was worded.</summary>
    private bool HasQuestion => !string.IsNullOrWhiteSpace(_field.Question);

    /// <summary>Takes the field's value of the current row.</summary>
    public void Add(double value)
    {
        if (value > _highest)
        {
            _highest = value;
        }

        double written = AsWritten(value);
        if (_rows.TryGetValue(written, out int rows))
        {
            _rows[written] = rows + 1;
        }
    }

    /// <summary>Refuses an open question whatever the rows have, as a job with differential privacy must.</summary>
    /// <exception cref="MisfitException">The question leaves open what a value means.</exception>
    public void RequireAnswers(string path)
    {
        if (!_mapping.IsAsWritten && (_openCodes.Any(IsLikelyCode) || _openDays is not [] || _asksAboutUnit))
        {
            throw Unanswered(path, isIndependentOfRows: true);
        }
    }

    /// <summary>Judges the rows, after the last of them.</summary>
    /// <exception cref="MisfitException">A value would be misread.</exception>
    public void RequireMeant(string path, ValueSurvey values)
    {
        if (_mapping.IsAsWritten)
        {
            return;
        }

        var numbers = values.Spread().Converted(AsWritten);
        double[] evident = [.. EvidentCodes(numbers)];
        var likelyCodes = _openCodes.Where(code => IsLikelyCode(code) || numbers.Distinct == 1);
        bool hasOpenCode = likelyCodes.Any(code => evident.Contains(code) || _rows[code] >= (MayBeChance(code) ? SeveralRows : 1));
        bool hasOpenDay = values.Placeholders.Any(date => DateCells.DayOfPlaceholder(date) is { } day && _openDays.Contains(day));
        bool hasOpenBound = HasQuestion && evident.Any(IsBound);
        if (hasOpenCode || hasOpenDay || hasOpenBound || _asksAboutUnit)
        {
            throw Unanswered(path, isIndependentOfRows: false);
        }

        if (UndeclaredCode(values) is { } cell)
        {
            throw new MisfitException(
                $"{path}: '{Name}' has {cell}, which looks like a missing-value code. "
                    + $"List it in the schema's \"missingValues\", or under \"missing\" in the column's mapping. {Confirm}"
            )
            {
                Told =
                    $"the column '{Name}' has a value that looks like a missing-value code, which the schema's \"missingValues\" "
                    + "or the owner's mapping must declare; its node's output names the value",
            };
        }

        // A schema whose own values were that small has a small maximum.
        if (values.HasFractionsForPercent && _field.Maximum is null or > 10 && numbers.Distinct >= FieldDraft.LeastRows)
        {
            throw new MisfitException(
                $"{path}: '{Name}' is in %, and no value exceeds 1. If 0.12 means 12 %, put \"factor\": 100 into the mapping. {Confirm}"
            )
            {
                Told = $"the column '{Name}' is in %, but seems to have fractions; its owner's mapping must convert or confirm them",
            };
        }

        if (values.HasShortYears && _highest > (DateTime.UtcNow - DateTime.UnixEpoch).TotalDays + TenYears)
        {
            throw new MisfitException(
                $"{path}: '{Name}' has dates that are read as more than ten years in the future, because two-digit years run from "
                    + $"1969 to 2068. Export the years with four digits. {Confirm}"
            )
            {
                Told = $"the column '{Name}' has two-digit years whose century is unclear; its owner must export them with four digits",
            };
        }
    }

    /// <summary>An evident missing-value code or placeholder that nobody has declared; null if the rows have none.</summary>
    public string? UndeclaredCode(ValueSurvey values)
    {
        if (_mapping.IsAsWritten)
        {
            return null;
        }

        // A value beyond a bound is a violation instead.
        var evident = EvidentCodes(values.Spread().Converted(AsWritten));
        var undeclared = evident.Where(code => IsWithinBounds(code) && (HasQuestion || !IsBound(code)));
        var remoteDates = values.Placeholders.Where(date => DateCodes.IsRemote(date) && !DateCodes.IsUnreadable(date));
        return undeclared.Select(MissingCodes.Text).Concat(remoteDates).FirstOrDefault();
    }

    private static bool MayBeChance(double code) => code is >= -1 and < 100;

    private static double NumberIn(Match match) => double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);

    /// <summary>Undoes the mapping's conversion, which hides a code.</summary>
    private double AsWritten(double value) => _mapping.Converts ? Math.Round((value - _mapping.Offset) / _mapping.Factor, 6) : value;

    /// <summary>Zero is often a real value, as of a dose.</summary>
    private bool IsLikelyCode(double code) =>
        code != 0 || Substance.MassOf(_field.Name) is not null || NameWords.Of(_field.Name).Intersect(BodyMeasures).Any();

    private bool IsBound(double code) => code == _field.Minimum || code == _field.Maximum;

    private bool IsWithinBounds(double written)
    {
        double value = (written * _mapping.Factor) + _mapping.Offset;
        return !_field.IsBelow(value) && !_field.IsAbove(value);
    }

    /// <summary>The column's extremes that are common codes, and lie too far from its other values to be chance.</summary>
    private IEnumerable<double> EvidentCodes(NumberSpread numbers)
    {
        if (numbers.Distinct <= 2)
        {
            yield break;
        }

        double[] codes = [.. MissingCodes.Among(numbers).Where(code => code != 0)];
        var others = numbers.Without(codes);
        double largest = Math.Max(-others.Lowest, others.Highest);
        foreach (double code in codes.Intersect([numbers.Lowest, numbers.Highest]))
        {
            double leastRatio = _rows[code] switch
            {
                >= FieldDraft.LeastRows => 1.5,
                >= SeveralRows => 2,
                _ => 5,
            };
            bool isFar = Math.Abs(code) >= 99 && Math.Abs(code) >= leastRatio * largest;
            bool hasOtherSign = code <= -9 && others.Lowest >= 0;
            if (isFar || hasOtherSign)
            {
                yield return code;
            }
        }
    }

    private MisfitException Unanswered(string path, bool isIndependentOfRows)
    {
        const string Remedy = "answer it in the schema, and remove the column's \"question\"";
        string question = string.Concat(_field.Question!.Select(letter => char.IsControl(letter) ? ' ' : letter));
        string doubt = _asksAboutUnit ? "another unit" : "missing-value codes";
        return new MisfitException($"{path}: '{Name}' may be misread while its question is open; {Remedy}. It asks: {question}")
        {
            Told = $"the schema has an open question about {doubt} in the column '{Name}'; {Remedy}",
            IsIndependentOfRows = isIndependentOfRows,
        };
    }

    [GeneratedRegex(@"Is (-?[0-9]+(?:\.[0-9]+)?) a value, or a missing-value code\?")]
    private static partial Regex CodeQuestion();

    [GeneratedRegex(@"Is ([^?]+?) a date, or a placeholder\?")]
    private static partial Regex DateQuestion();

    [GeneratedRegex(@"All of one table's values lie far (?:beyond|below) \S+, and count as written")]
    private static partial Regex UnitQuestion();
}
