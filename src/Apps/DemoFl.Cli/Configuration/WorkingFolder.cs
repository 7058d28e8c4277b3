using System.CommandLine;
using System.CommandLine.Parsing;

namespace DemoFl.Cli.Configuration;

/// <summary>Gives a command that shares its process a working folder of its own.</summary>
internal static class WorkingFolder
{
    /// <summary>The words of a command line, with the paths among them resolved against a folder.</summary>
    public static string[] Resolve(ParseResult parsed, string folder)
    {
        var command = parsed.CommandResult.Command;
        var words = new Dictionary<Token, string>(ReferenceEqualityComparer.Instance);
        foreach (var key in command.Arguments.Concat<Symbol>(command.Options).Select(symbol => new ConfigKey(symbol)))
        {
            foreach (var token in parsed.GetResult(key.Symbol)?.Tokens ?? [])
            {
                // An empty path, and a mistyped option in the place of one, are left for the parser to refuse.
                words[token] = token.Value is "" or ['-', ..] ? token.Value : key.Resolve(token.Value, folder);
            }
        }

        var line = new List<string>();
        foreach (var token in parsed.Tokens)
        {
            string word = words.GetValueOrDefault(token, token.Value);

            // As a word of its own, the value of --note=@maria would name a file of further words.
            if (word.StartsWith('@') && line is [.., ['-', ..]])
            {
                line[^1] += $"={word}";
            }
            else
            {
                line.Add(word);
            }
        }

        return [.. line];
    }
}
