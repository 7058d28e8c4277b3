using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.Text;

namespace DemoFl.Mutation;

/// <summary>
/// One change to a source file. Code is compared token by token, so that a mutant survives reformatting and reworded comments.
/// </summary>
/// <param name="File">Path from the repository's root, with slashes.</param>
/// <param name="Find">Lines that stand in the file one after another, exactly once.</param>
/// <param name="Replacement">Lines in their place.</param>
internal sealed record Edit(string File, IReadOnlyList<string> Find, IReadOnlyList<string> Replacement)
{
    /// <exception cref="MutantException">The lines are not there, or more than once: the mutant must be written anew.</exception>
    public string ApplyTo(string source)
    {
        var wanted = Tokens(string.Join('\n', Find));
        bool endsInComma = wanted is [.., { Text: "," }];
        TextSpan[] places = [.. Matches(Tokens(source), endsInComma ? wanted[..^1] : wanted)];
        if (places is not [var place])
        {
            throw new MutantException(
                $"{File} has {(places.Length == 0 ? "no" : $"{places.Length}")} places with these lines, and a mutant needs exactly one. The code has changed: "
                + $"write the mutant anew, so that it breaks the same promise.\n{string.Join('\n', Find)}");
        }

        string after = endsInComma ? source[place.End..].TrimStart(',') : source[place.End..];

        // A replacement may end in a comment, so it gets lines of its own.
        string[] parts = [source[..place.Start].TrimEnd(), .. Replacement, after.TrimStart('\n')];
        return string.Join('\n', parts.Where(part => part.Length > 0));
    }

    private static IEnumerable<TextSpan> Matches(SyntaxToken[] source, SyntaxToken[] wanted) =>
        from start in Enumerable.Range(0, Math.Max(0, source.Length - wanted.Length + 1))
        where wanted.Length > 0 && wanted.Index().All(token => source[start + token.Index].Text == token.Item.Text)
        select TextSpan.FromBounds(source[start].SpanStart, source[start + wanted.Length - 1].Span.End);

    /// <summary>Tokens without trailing commas, which a formatter adds and removes.</summary>
    private static SyntaxToken[] Tokens(string code)
    {
        SyntaxToken[] all = [.. SyntaxFactory.ParseTokens(code)];
        return [.. all.SkipLast(1).Where((token, i) => token.Text != "," || all[i + 1].Text is not ("]" or "}"))];
    }
}
