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
        var resolved = new Dictionary<Token, string>(ReferenceEqualityComparer.Instance);
        foreach (var symbol in command.Arguments.Concat<Symbol>(command.Options))
        {
            // An empty path, and a mistyped option in the place of one, are left for the parser to refuse.
            foreach (var token in parsed.GetResult(symbol)?.Tokens.Where(token => token.Value is not ("" or ['-', ..])) ?? [])
            {
                resolved[token] = new ConfigKey(symbol).Resolve(token.Value, folder);
            }
        }

        return [.. parsed.Tokens.Select(token => resolved.GetValueOrDefault(token, token.Value))];
    }
}
