using DemoFl.Analytics.Disclosure;

namespace DemoFl.Cli.Commands;

/// <summary>Keeps a request's first screen short. Its risk, author, answers, finding and sections are never shortened.</summary>
internal static class FirstScreen
{
    /// <summary>With the heading and the labels.</summary>
    public const int MaxWords = 149;

    /// <summary>The first part of the details, with the lines that were shortened.</summary>
    public const string Continued = "Continued from above";

    private static readonly RequestLine More = new("More", "Continued below.");

    /// <summary>Shortens lines until the text fits below its heading, and puts them in full at the start of the details.</summary>
    public static RequestText Fit(RequestText text, string heading)
    {
        int room = MaxWords - WordsIn(heading);
        if (WordsIn(text) <= room)
        {
            return text;
        }

        var fitted = text.With(More);
        foreach (var shorter in ShorterLines(text).TakeWhile(_ => WordsIn(fitted) > room))
        {
            fitted = fitted.With(shorter);
        }

        return fitted with
        {
            Details = [new RequestSection(Continued, text.LinesBeyond(fitted.Summary)), .. text.Details],
        };
    }

    /// <summary>The analyst's words give way first, so that they cannot push a remark out of sight.</summary>
    private static IEnumerable<RequestLine> ShorterLines(RequestText text)
    {
        string purpose = text.LineOf("Purpose").Text;
        if (purpose.StartsWith('"'))
        {
            yield return new("Purpose", $"\"{RequestWords.Clipped(purpose[1..^1], words: 6)}\"");
        }

        yield return new("Data", text.LineOf("Data").Text.Split(RequestText.BeforeColumns)[0]);
        if (text.LineOf("Narrowed").Text is not "")
        {
            yield return new("Narrowed", "This describes the proposal. Your narrower terms hold instead.");
        }

        yield return new("Changed", RequestWords.Clipped(text.LineOf("Changed").Text, words: 12));

        // The remarks are ordered by importance.
        string[] remarks = text.LineOf("Also").Text.Split(". ");
        for (int kept = remarks.Length - 1; kept > 0; kept--)
        {
            yield return new("Also", $"{string.Join(". ", remarks[..kept])}.");
        }

        yield return new("Advice", "");
        yield return new("Also", "");
    }

    private static int WordsIn(RequestText text) => text.Summary.Sum(line => WordsIn($"{line.Label} {line.Text}"));

    private static int WordsIn(string text) => text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries).Length;
}
