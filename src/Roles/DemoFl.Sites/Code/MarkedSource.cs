using System.Text.RegularExpressions;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>
/// Reads the marked functions and their parameters from the text of Python or R, because no code may run before its approval. It knows
/// the usual ways of marking a function. The result informs the owner, and nothing is enforced by it.
/// </summary>
internal static partial class MarkedSource
{
    private const string NameGroup = "name";
    private const int MaxFunctions = 100;
    private const int MaxLength = 1_000;
    private const RegexOptions Linear = RegexOptions.NonBacktracking | RegexOptions.ExplicitCapture;

    /// <summary>Each function as <c>name(a, b)</c>, without its first parameter, which is the site's data.</summary>
    public static string[] SignaturesIn(CodeArchive code)
    {
        var scripts = code.Files.Where(file => Path.GetExtension(file.Key) is ".py" or ".R" or ".r");
        return SignaturesIn(string.Join('\n', scripts.Select(script => script.Value)));
    }

    /// <inheritdoc cref="SignaturesIn(CodeArchive)"/>
    public static string[] SignaturesIn(string text)
    {
        string source = TextOrComment().Replace(text, "");
        List<string> signatures = [];
        foreach (var match in Decorated().Matches(source).Take(MaxFunctions))
        {
            signatures.Add(SignatureOf(match, ItemsAfter(source, match)));
        }

        var definitions = Defined().Matches(source);
        foreach (var match in Assigned().Matches(source).Take(MaxFunctions))
        {
            var candidates = ItemsAfter(source, match).Take(3).Select(argument => ParametersOf(argument, source, definitions));
            signatures.Add(SignatureOf(match, candidates.FirstOrDefault(parameters => parameters is not null)));
        }

        return [.. signatures.Select(signature => signature.Length > MaxLength ? $"{signature[..MaxLength]}..." : signature)];
    }

    private static string SignatureOf(Match function, List<string>? parameters)
    {
        string name = function.Groups[NameGroup].Value;
        if (parameters is null)
        {
            return $"{name}, whose parameters your node cannot find";
        }

        var words = parameters.Select(parameter => parameter.Split('=', ':')[0].Trim());
        var names = words.Where(word => word is not ("" or "*" or "/"));
        return $"{name}({string.Join(", ", names.Skip(1))})";
    }

    /// <summary>The parameters of the function that a mark's argument defines or names; null if it does neither.</summary>
    private static List<string>? ParametersOf(string argument, string source, MatchCollection definitions)
    {
        if (Literal().Match(argument) is { Success: true } literal)
        {
            return ItemsAfter(argument, literal);
        }

        string name = argument.Trim();
        var definition = definitions.LastOrDefault(match => match.Groups[NameGroup].Value == name);
        return definition is null ? null : ItemsAfter(source, definition);
    }

    /// <summary>The items of the bracket with which a match ends.</summary>
    private static List<string> ItemsAfter(string source, Match opening)
    {
        List<string> items = [];
        int start = opening.Index + opening.Length;
        int depth = 1;
        for (int next = start; next < source.Length && depth > 0; next++)
        {
            depth += source[next] switch
            {
                '(' or '[' or '{' => 1,
                ')' or ']' or '}' => -1,
                _ => 0,
            };
            if (depth == 0 || (depth == 1 && source[next] == ','))
            {
                items.Add(source[start..next]);
                start = next + 1;
            }
        }

        return items;
    }

    [GeneratedRegex(@"""""""(?s:.*?)""""""|'''(?s:.*?)'''|""([^""\\\n]|\\.)*""|'([^'\\\n]|\\.)*'|#.*", Linear)]
    private static partial Regex TextOrComment();

    [GeneratedRegex(@"@(\w+\.)?(summed|released|kept)\b(?s:.*?)\bdef\s+(?<name>\w+)\s*\(", Linear)]
    private static partial Regex Decorated();

    [GeneratedRegex(@"(?<name>[\w.]+)\s*(<-|=)\s*(\w+(\.|::))?(summed|released|kept_at_site)\s*\(", Linear)]
    private static partial Regex Assigned();

    [GeneratedRegex(@"\A\s*(fun\s*=\s*)?(function|\\)\s*\(", Linear)]
    private static partial Regex Literal();

    [GeneratedRegex(@"\bdef\s+(?<name>\w+)\s*\(|(?<name>[\w.]+)\s*(<-|=)\s*(function|\\)\s*\(", Linear)]
    private static partial Regex Defined();
}
