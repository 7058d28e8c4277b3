using System.Globalization;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;

namespace DemoFl.Rounds.Functions;

/// <summary>The values that a parameter takes. The names are those of the runners' replies and of a job's terms.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<ParameterKind>))]
internal enum ParameterKind
{
    Numbers,
    Choice,
    Column,
    Category,
    Name,
    Formula,
    Unchecked,
}

/// <summary>The declaration of one parameter of a site function. A restriction is null where it is not stated.</summary>
internal sealed record ParameterRule(string Name, ParameterKind Kind)
{
    /// <summary>In a <see cref="Shape"/>, an axis of any length.</summary>
    public const int AnyLength = -1;

    private const int MaxNameLength = 64;
    private const int MaxPatternLength = 200;

    /// <summary>The texts of a <see cref="ParameterKind.Choice"/>.</summary>
    public string[]? Texts { get; init; }

    /// <summary>The numbers of a <see cref="ParameterKind.Choice"/>.</summary>
    public double[]? Values { get; init; }

    /// <summary>The inclusive bounds of <see cref="ParameterKind.Numbers"/>.</summary>
    public double? Min { get; init; }

    /// <inheritdoc cref="Min"/>
    public double? Max { get; init; }

    /// <summary>The lengths of the axes of <see cref="ParameterKind.Numbers"/>; empty for a single number.</summary>
    public int[]? Shape { get; init; }

    /// <summary>The regular expression that a whole <see cref="ParameterKind.Name"/> matches, besides being plain.</summary>
    public string? Pattern { get; init; }

    /// <summary>Completes "The argument may be ...", with nothing shortened.</summary>
    [JsonIgnore]
    public string Description =>
        Kind switch
        {
            ParameterKind.Numbers => DescribeShape() + DescribeRange(),
            ParameterKind.Choice => DescribeChoices(),
            ParameterKind.Column => "names of columns",
            ParameterKind.Category => "plain names of categories",
            ParameterKind.Name => $"plain names that match {Pattern}",
            ParameterKind.Formula => "a formula of DemoFl's grammar",
            _ => "anything, unchecked",
        };

    /// <summary>The matcher of the <see cref="Pattern"/>. It takes linear time, whatever the analyst has written.</summary>
    public Regex ToRegex() => new($@"\A(?:{Pattern})\z", RegexOptions.NonBacktracking | RegexOptions.CultureInvariant);

    /// <summary>The reason for which the rule is invalid, without a full stop; null if it is valid.</summary>
    public string? Objection()
    {
        if (Name.Length is 0 or > MaxNameLength || !Name.All(letter => char.IsLetterOrDigit(letter) || letter is '_' or '.'))
        {
            return $"a parameter's name has up to {MaxNameLength} letters, digits, dots and underscores";
        }

        if (!Enum.IsDefined(Kind) || HasRestrictionOfOtherKind())
        {
            return "its kind is unknown, or has no such restriction";
        }

        return Kind switch
        {
            ParameterKind.Numbers => NumbersObjection(),
            ParameterKind.Choice => ChoiceObjection(),
            ParameterKind.Name => PatternObjection(),
            _ => null,
        };
    }

    private static string Show(double? number) => number!.Value.ToString("R", CultureInfo.InvariantCulture);

    private bool HasRestrictionOfOtherKind()
    {
        bool hasChoices = Texts is not null || Values is not null;
        bool restrictsNumbers = Min is not null || Max is not null || Shape is not null;
        return (hasChoices && Kind != ParameterKind.Choice)
            || (restrictsNumbers && Kind != ParameterKind.Numbers)
            || (Pattern is not null && Kind != ParameterKind.Name);
    }

    private string? NumbersObjection()
    {
        if (!double.IsFinite(Min ?? 0) || !double.IsFinite(Max ?? 0) || Min > Max)
        {
            return "the bounds of numbers are finite, and min is not above max";
        }

        bool isValidShape = Shape is null || (Shape.Length <= ArrayValue.MaxRank && Shape.All(length => length >= AnyLength));
        return isValidShape ? null : $"a shape has up to {ArrayValue.MaxRank} lengths, none of them negative";
    }

    private string? ChoiceObjection()
    {
        bool hasTexts = Texts is [_, ..] && Values is null && Texts.All(text => text is not null);
        bool hasNumbers = Values is [_, ..] && Texts is null && Values.All(double.IsFinite);
        return hasTexts || hasNumbers ? null : "the choices are one or more texts, or one or more finite numbers";
    }

    private string? PatternObjection()
    {
        if (Pattern is not { Length: > 0 and <= MaxPatternLength })
        {
            return $"a pattern has 1 to {MaxPatternLength} characters";
        }

        try
        {
            // Alone as well, because unbalanced brackets could escape the anchors.
            _ = new Regex(Pattern);
            _ = ToRegex();
            return null;
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException)
        {
            return "the pattern is no regular expression, or has lookarounds, backreferences or very many repetitions";
        }
    }

    private string DescribeChoices()
    {
        if (Texts is null)
        {
            return $"one of {string.Join(", ", Values!.Select(value => Show(value)))}";
        }

        // Escaped, so that one choice cannot read as several.
        var escaped = Texts.Select(text => text.Replace("\\", "\\\\").Replace("\"", "\\\""));
        return $"any of \"{string.Join("\", \"", escaped)}\"";
    }

    private string DescribeShape()
    {
        if (Shape is null or [])
        {
            return Shape is null ? "numbers" : "one number";
        }

        var lengths = Shape.Select(length => length == AnyLength ? "any" : $"{length}");
        return $"numbers of shape ({string.Join(", ", lengths)})";
    }

    private string DescribeRange() =>
        (Min, Max) switch
        {
            (null, null) => "",
            (null, _) => $" up to {Show(Max)}",
            (_, null) => $" from {Show(Min)}",
            _ => $" from {Show(Min)} to {Show(Max)}",
        };
}
