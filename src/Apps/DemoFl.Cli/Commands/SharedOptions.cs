using System.CommandLine;
using System.CommandLine.Parsing;
using DemoFl.Cli.Configuration;
using DemoFl.Node.Connections;
using DemoFl.Relay;
using Microsoft.Extensions.Logging;

namespace DemoFl.Cli.Commands;

/// <summary>Options that several commands have; each command gets instances of its own.</summary>
internal static class SharedOptions
{
    public const string WithTextFlag = "--with-text";

    private static readonly Uri Default = new("http://127.0.0.1:7070");

    public static Argument<FileInfo?> JobFile()
    {
        var argument = new Argument<FileInfo?>("job") { Description = "Job file (YAML). If omitted, the default settings apply.", Arity = ArgumentArity.ZeroOrOne };

        // A mistyped option would be taken for the file, and the complaint would be about what follows it.
        argument.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: ['-', ..] text }])
            {
                result.AddError($"There is no option {text}.");
            }
            else if (result.Tokens is [{ Value: "" }])
            {
                result.AddError("The job file's path is empty. Name a file, or leave the argument out.");
            }
        });
        return argument;
    }

    public static Option<string[]> Set() => new MapOption(Flags.Set)
    {
        HelpName = "KEY=VALUE",
        Description = "Set a job key, e.g. --set rounds=20 (repeatable). `demofl run --list-settings` lists them.",
        DefaultValueFactory = _ => [],
    };

    /// <summary>One server, or all that hold a run together; this machine's default port where none is required.</summary>
    public static Option<Uri[]> Servers(bool required)
    {
        var option = new Option<Uri[]>(Flags.Server)
        {
            Description = "Server URL: https://, or http:// on this machine. For a cluster, list all servers: URL,URL,URL (repeatable).", Required = required,
            CustomParser = result => [.. result.Tokens.SelectMany(t => t.Value.Split(',').Select(text => AddressIn(text, t.Value, result))).OfType<Uri>().Distinct()],
        };
        if (!required)
        {
            option.DefaultValueFactory = _ => [Default];
        }

        return option;
    }

    /// <summary>The way to servers elsewhere.</summary>
    public static Option<ServerProxy> Proxy() => new(Flags.Proxy)
    {
        Description = "Proxy for outgoing connections: an http:// or socks5:// URL, or none. Default: from the environment.", HelpName = "URL|none", DefaultValueFactory = _ => ServerProxy.FromEnvironment,
        CustomParser = result =>
        {
            try
            {
                return ServerProxy.Parse(result.Tokens[0].Value);
            }
            catch (FormatException e)
            {
                result.AddError(e.Message);
                return null;
            }
        },
    };

    /// <summary>Null is all of them.</summary>
    public static Option<KeptCheckpoints> KeepCheckpoints() => new(Flags.KeepCheckpoints)
    {
        Description = "Number of older checkpoints to keep besides the newest, or all.", HelpName = "N|all",
        DefaultValueFactory = _ => new KeptCheckpoints(ServerSettings.DefaultOlderCheckpoints),
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            if (KeptCheckpoints.Parse(text) is { } kept)
            {
                return kept;
            }

            result.AddError($"--keep-checkpoints {text} is neither a number of checkpoints, from 0, nor all.");
            return default;
        },
    };

    /// <summary>The longest time to wait for something; zero if the option is absent.</summary>
    public static Option<TimeSpan> Patience(string name, string description) => new(name)
    {
        HelpName = "TIME",
        Description = description,
        CustomParser = result =>
        {
            string text = result.Tokens[0].Value;
            if (!Jobs.DurationText.TryParse(text, out var time))
            {
                result.AddError($"{name} {text} is not a time to wait, such as 30s or 10m.");
            }

            return time;
        },
    };

    public static Option<bool> BeginWithMajority() => new("--begin-with-majority")
    {
        Description = "Bootstrap with a majority instead of waiting for all peers. For the first start only: used later, it can lose committed state.",
    };

    public static Option<bool> Json() => new(Flags.Json) { Description = "Print events as JSON, one object per line." };

    public static Option<LogLevel> Log() => new(Flags.Log)
    {
        HelpName = "LEVEL",
        Description = "Minimum level of log messages on standard error.", DefaultValueFactory = _ => LogLevel.Warning,
    };

    public static Option<bool> WithText() => new(WithTextFlag)
    {
        Description = "With --json: add each event's line for people, as the field text. For use by a parent process.", Hidden = true,
    };

    public static Option<bool> ExitWithInput() => new(Flags.ExitWithInput)
    {
        Description = "Stop when standard input closes. For use by a parent process.", Hidden = true,
    };

    public static Option<bool> Repeatable() => new(Flags.Repeatable)
    {
        Description = "Draw random numbers by the index of the training round. For use by a parent process.", Hidden = true,
    };

    public static Option<bool> Insecure() => new("--insecure") { Description = "Allow unencrypted connections to or from other machines." };

    /// <param name="text">An address.</param>
    /// <param name="given">What it stood in, to name where it is empty.</param>
    /// <param name="result">Told of what is no address.</param>
    private static Uri? AddressIn(string text, string given, ArgumentResult result)
    {
        if (Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https")
        {
            return address;
        }

        result.AddError($"--server {(text.Length > 0 ? text : given)} is not an address such as http://127.0.0.1:7070 or https://fl.example:7070.");
        return null;
    }
}
