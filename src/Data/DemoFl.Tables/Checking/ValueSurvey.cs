using System.Text.RegularExpressions;

namespace DemoFl.Tables;

/// <summary>A summary of one field's numbers or dates, with doubts about values that fit the schema.</summary>
internal sealed partial class ValueSurvey(SchemaField column, FieldMapping mapping)
{
    /// <summary>Sample size for inferring the unit and finding codes.</summary>
    private const int MostNumbers = 10_000;

    private readonly List<double> _numbers = [];
    private readonly DateCodes _dateCodes = new();

    /// <summary>Only the first cell of each day is parsed again.</summary>
    private readonly HashSet<int> _ordinaryDays = [];

    private readonly double _tomorrow = (DateTime.UtcNow - DateTime.UnixEpoch).TotalDays + 1;
    private double _lowest = double.PositiveInfinity;
    private double _highest = double.NegativeInfinity;
    private string? _futureDate;
    private bool _hasUtc;
    private bool _hasLocalZone;

    /// <summary>Whether the field's dates are read with two-digit years.</summary>
    public bool HasShortYears { get; } = DateCells.FormatOf(column, mapping)?.Contains("%y", StringComparison.Ordinal) == true;

    /// <summary>Whether the field is in percent, and no value exceeds 1.</summary>
    public bool HasFractionsForPercent => _lowest >= -1 && _highest <= 1 && QuantityText.AreSame("%", ColumnProposals.UnitOf(column));

    /// <summary>Whether the times are in UTC without the owner's word for it. Beside another zone, UTC is the local winter time.</summary>
    public bool IsInUtc => _hasUtc && !_hasLocalZone && !mapping.IsAsWritten;

    /// <summary>The first values in the schema's unit, including out-of-range ones.</summary>
    public IReadOnlyList<double> Numbers => _numbers;

    /// <summary>The placeholders among dates. Valid dates that are declared missing are left out.</summary>
    public IEnumerable<string> Placeholders => _dateCodes.Found;

    /// <summary>Distribution of the sampled values plus the minimum and maximum.</summary>
    public NumberSpread Spread()
    {
        double[] extremes = _lowest > _highest ? [] : [_lowest, _highest];
        return new NumberSpread(_numbers.Concat(extremes).Select(number => (number, 1L)));
    }

    /// <summary>Takes the field's cell of the current row.</summary>
    public void Add(SchemaRows rows, int index)
    {
        double value = rows[index];
        if (column.IsNumeric && !double.IsNaN(value))
        {
            _lowest = Math.Min(_lowest, value);
            _highest = Math.Max(_highest, value);
            if (_numbers.Count < MostNumbers)
            {
                _numbers.Add(value);
            }
        }
        else if (column.Type == FieldType.Date && (double.IsNaN(value) || !_ordinaryDays.Contains((int)Math.Floor(value))))
        {
            AddDate(value, rows.TextOf(index));
        }
    }

    /// <summary>The sentences of <c>data check</c>.</summary>
    public IEnumerable<Diagnostic> Notes() => mapping.IsAsWritten ? [] : OfDates(_hasUtc || _hasLocalZone).Concat(OfNumbers(_ => true));

    /// <summary>
    /// The sentences for the owner of a node. A draft has asked about a code that is its bound, and a time's zone matters only to some
    /// jobs, so these are left out.
    /// </summary>
    public IEnumerable<Diagnostic> Warnings()
    {
        if (mapping.Censored is CensoredValues.Half or CensoredValues.Missing && column.Censored is null)
        {
            yield return TableCodes.CensoringRuleLocal.Of(
                column.Name,
                $"Your mapping has its own rule for values such as <0.5 in '{column.Name}', which other sites may read as the "
                    + "limit. Put \"censored\" into the schema, so that all read them alike."
            );
        }

        var doubts = OfDates(notesZone: false).Concat(OfNumbers(code => code != column.Minimum && code != column.Maximum));
        foreach (var doubt in mapping.IsAsWritten ? [] : doubts)
        {
            yield return doubt with
            {
                Text = $"{doubt.Text} If the values are right, put \"asWritten\": true into the column's mapping.",
            };
        }
    }

    private IEnumerable<Diagnostic> OfDates(bool notesZone)
    {
        foreach (string code in Placeholders.Where(c => !DateCodes.IsUnreadable(c)))
        {
            yield return TableCodes.MissingCodeSuspected.Of(
                $"{column.Name}: {code}",
                $"'{column.Name}' has {code}, which is read as a date. " + "If it is a placeholder, put it into the mapping as \"missing\"."
            );
        }

        if (_futureDate is not null)
        {
            yield return TableCodes.TwoDigitYear.Of(
                column.Name,
                $"'{column.Name}' has {_futureDate}, which is read as a date in the future, because two-digit years run from "
                    + "1969 to 2068. If it is in the past, export the years with four digits."
            );
        }

        if (notesZone)
        {
            var zoneCode = _hasLocalZone ? TableCodes.TimeZoneDropped : TableCodes.TimesInUtc;
            yield return zoneCode.Of(
                column.Name,
                $"'{column.Name}' has a time zone, which is dropped, so its hours and days count as written. "
                    + "If they are not your local time, convert them to it."
            );
        }
    }

    private IEnumerable<Diagnostic> OfNumbers(Func<double, bool> isOpen)
    {
        if (Spread() is not { Distinct: > 2 } numbers)
        {
            yield break;
        }

        var withinBounds = MissingCodes.Suspects(numbers).Where(code => !column.IsBelow(code) && !column.IsAbove(code));
        foreach (double code in withinBounds.Where(isOpen))
        {
            yield return TableCodes.MissingCodeSuspected.Of(
                $"{column.Name}: {MissingCodes.Text(code)}",
                $"'{column.Name}' has {MissingCodes.Text(code)}, which is read as a value. "
                    + "If it is a missing-value code, put it into the mapping as \"missing\"."
            );
        }

        if (HasFractionsForPercent)
        {
            yield return TableCodes.PercentAsFraction.Of(
                column.Name,
                $"'{column.Name}' is in %, and no value exceeds 1. If 0.12 means 12 %, put \"factor\": 100 into the mapping."
            );
        }
    }

    private void AddDate(double days, string text)
    {
        if (double.IsNaN(days) && !DateCodes.IsUnreadable(text))
        {
            return;
        }

        _dateCodes.Add(text);
        if (DateText.Read(text) is { } date && DateCodes.IsCandidate(date))
        {
            return;
        }

        _ordinaryDays.Add((int)Math.Floor(days));
        if (HasShortYears && days > _tomorrow)
        {
            _futureDate ??= text;
        }

        // Many exports give plain dates as midnight in UTC.
        if (!double.IsInteger(days) && Zone().Match(text) is { Success: true } zone)
        {
            _hasUtc |= zone.Groups["utc"].Success;
            _hasLocalZone |= !zone.Groups["utc"].Success;
        }
    }

    [GeneratedRegex(
        @":[0-9]{2}([.,][0-9]+)?(\s?[AP]M)?\s?((?<utc>Z|UTC|GMT|\+00(:?00)?)$|[-+][0-9]{2}|UTC|[A-Z]{1,4}T)",
        RegexOptions.ExplicitCapture
    )]
    private static partial Regex Zone();
}
