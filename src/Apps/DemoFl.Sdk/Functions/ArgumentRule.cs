using DemoFl.Rounds.Functions;

namespace DemoFl.Sdk;

/// <summary>
/// The values that a parameter of a site function takes, for <see cref="SiteFunctions.Declare"/>. A plain name has up to 64 letters,
/// digits and underscores. Immutable.
/// </summary>
public sealed class ArgumentRule
{
    private readonly ParameterRule _rule;

    private ArgumentRule(ParameterRule rule) => _rule = rule;

    /// <summary>One or more names of the table's columns. A derived column's name must be plain.</summary>
    public static ArgumentRule Column { get; } = new(Of(ParameterKind.Column));

    /// <summary>One or more plain names of the schema's categories.</summary>
    public static ArgumentRule Category { get; } = new(Of(ParameterKind.Category));

    /// <summary>One model formula as text. The function gets the node's own rendering of it.</summary>
    public static ArgumentRule Formula { get; } = new(Of(ParameterKind.Formula));

    /// <summary>Any value. The owners' request says that a text in it could be code.</summary>
    public static ArgumentRule Unchecked { get; } = new(Of(ParameterKind.Unchecked));

    /// <summary>One or more of these texts.</summary>
    public static ArgumentRule OneOf(params string[] choices) => new(Of(ParameterKind.Choice) with { Texts = [.. choices] });

    /// <summary>One of these numbers.</summary>
    public static ArgumentRule OneOf(params double[] choices) => new(Of(ParameterKind.Choice) with { Values = [.. choices] });

    /// <summary>One or more plain names that match a regular expression as a whole, such as identifiers of genes.</summary>
    public static ArgumentRule PlainName(string pattern) => new(Of(ParameterKind.Name) with { Pattern = pattern });

    /// <summary>Numbers, booleans and arrays of them.</summary>
    /// <param name="min">The inclusive lower bound of each number; null for none.</param>
    /// <param name="max">The inclusive upper bound; null for none.</param>
    /// <param name="shape">The length of each axis, with -1 for any length; empty for a single number, and null for any shape.</param>
    public static ArgumentRule Numbers(double? min = null, double? max = null, int[]? shape = null) =>
        new(Of(ParameterKind.Numbers) with { Min = min, Max = max, Shape = shape?.ToArray() });

    internal ParameterRule For(string parameter) => _rule with { Name = parameter };

    private static ParameterRule Of(ParameterKind kind) => new("", kind);
}
