using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>
/// The part of a call that may choose among a function's branches: its arguments' names, texts, booleans and small integers. The other
/// numbers change with every step of a fit, while the computation stays the same.
/// </summary>
internal static class CallForm
{
    private const int LargestChoice = 10;

    /// <summary>A digest that calls of the same form share.</summary>
    public static string DigestOf(SampleRun call) => Digest(call.Function, WithoutNumbers(call.Arguments));

    /// <summary>A digest of the function's name and all arguments.</summary>
    public static string ExactDigestOf(SampleRun call) => Digest(call.Function, call.Arguments);

    private static string Digest(string function, CallValue? arguments) =>
        SiteData.DigestOf(new ListValue([new TextValue(function), arguments]));

    private static CallValue? WithoutNumbers(CallValue? value) =>
        value switch
        {
            MapValue map => new ListValue([MapValue.ListOf(map.Items.Keys), .. map.Items.Values.Select(WithoutNumbers)]),
            ListValue list => new ListValue([.. list.Items.Select(WithoutNumbers)]),
            ArrayValue { Elements: string[] } or ArrayValue { Elements: bool[] and [_] } => value,
            ArrayValue { Elements: long[] and [>= -LargestChoice and <= LargestChoice] } => value,
            ArrayValue { Elements: double[] and [var number] } when IsChoice(number) => value,
            ArrayValue or TableValue => ArrayValue.Of(double.NaN),
            _ => value,
        };

    /// <summary>R sends its integers as floats.</summary>
    private static bool IsChoice(double number) => double.IsInteger(number) && Math.Abs(number) <= LargestChoice;
}
