using System.Globalization;

namespace DemoFl.Diagnostics;

/// <summary>Shortens texts, so that no message grows with the input that it quotes.</summary>
internal static class Excerpt
{
    private const int MaxInput = 120;
    private const int MaxLine = 2_000;
    private const int MaxMessage = 16_000;

    /// <summary>The beginning of a value that a message quotes.</summary>
    public static string Of(string input) => input.Length > MaxInput ? $"{Head(input, MaxInput)}..." : input;

    /// <summary>A message without the middle of any overlong line. Its cause usually comes first, and its remedy last.</summary>
    public static string OfMessage(string message)
    {
        var lines = message.Split('\n').Select(line => WithoutMiddle(line, MaxLine));
        return WithoutMiddle(string.Join('\n', lines), MaxMessage);
    }

    private static string WithoutMiddle(string text, int limit)
    {
        if (text.Length <= limit)
        {
            return text;
        }

        string head = Head(text, limit / 4);
        int resumed = text.Length - (limit / 4);
        string tail = text[(char.IsLowSurrogate(text[resumed]) ? resumed + 1 : resumed)..];
        int omitted = text.Length - head.Length - tail.Length;
        return string.Create(CultureInfo.InvariantCulture, $"{head} [{omitted:N0} characters left out] {tail}");
    }

    /// <summary>Half of a surrogate pair could not be written as JSON.</summary>
    private static string Head(string text, int length) => text[..(char.IsLowSurrogate(text[length]) ? length - 1 : length)];
}
