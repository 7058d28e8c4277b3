using System.CommandLine;
using System.CommandLine.Parsing;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Jobs;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl keys token</c>: makes a join token.</summary>
internal static class KeysToken
{
    private static readonly TimeSpan Shortest = TimeSpan.FromMinutes(1), Longest = TimeSpan.FromDays(3650);

    public static Command Create()
    {
        var file = new PathOption<string>("--out")
        {
            Description = "The server's token file; created if missing.", HelpName = "FILE", Required = true,
        };
        var valid = new Option<TimeSpan>("--valid")
        {
            Description = "Time until the token expires, such as 12h or 7d.", HelpName = "TIME", DefaultValueFactory = _ => TimeSpan.FromDays(7),
            CustomParser = result => Validity(result),
        };
        var json = Facts.JsonOption();
        var command = new Command("token", """
            Create a join token. It admits one node to a server but does not authenticate its key. The token is printed once, on standard output;
            the file stores its hash and expiry, and a running server reloads it. A node that joined before expiry can rejoin afterwards.

            Examples:
              demofl keys token --out tokens.txt
              demofl keys token --out tokens.txt --valid 12h
              demofl server job.yaml --tokens tokens.txt
              demofl node --server https://fl.example.org:7070 --data data.csv --roster roster.txt --token demofl-join-...
            """) { file, valid, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            var token = JoinTokens.Generate();
            var until = DateTimeOffset.UtcNow + parsed.GetValue(valid);
            JoinTokens.Append(path, token, until);
            var facts = new JsonObject { ["token"] = token, ["file"] = path, ["until"] = CertificateFacts.Time(until.UtcDateTime) };
            Facts.Write(parsed, json, facts, output => output.WriteLine(token));
            if (!parsed.GetValue(json))
                parsed.InvocationConfiguration.Error.WriteLine($"It is valid until {until:u}. Its hash is in {path}; the token itself is shown only here.");
        });
        return command;
    }

    public static TimeSpan Validity(ArgumentResult result)
    {
        string text = result.Tokens[0].Value;
        bool isInDays = text.EndsWith('d');
        if (DurationText.TryParse(isInDays ? $"{text[..^1]}h" : text, out var value))
        {
            value *= isInDays ? 24 : 1;
            if (value >= Shortest && value <= Longest)
            {
                return value;
            }
        }

        result.AddError($"--valid {text} is not a time from 1m to 3650d, such as 12h or 7d.");
        return default;
    }
}
