using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Nodes;

namespace DemoFl.Cli.Commands;

/// <summary><c>--policy</c>, <c>--state</c>, <c>--on-request</c> and <c>--no-log</c>.</summary>
internal static class NodeOwner
{
    private static readonly Option<FileInfo?> PolicyFile = new(Flags.Policy)
    {
        Description =
            "Policy file (YAML) that restricts the jobs this node accepts. Reloaded between jobs. See `demofl node policy check`.",
    };

    private static readonly Option<bool> NoLog = new(Flags.NoLog)
    {
        Description = "Do not log this node's outgoing data (see `demofl node log`).",
    };

    private static readonly Option<DirectoryInfo?> State = new(Flags.State)
    {
        Description = "Folder for the node log, approvals, models, and the disclosure logs of read-only data. Default: that of --keys.",
    };

    private static readonly Option<string?> OnRequest = new PathOption<string?>("--on-request", ValuePaths.Program)
    {
        HelpName = "PROGRAM",
        Description =
            "Run this program, without a shell, whenever a request waits for `demofl approve`. Its arguments are the ID and kind.",
    };

    public static void AddTo(Command command)
    {
        command.Options.Add(OnRequest);
        command.Options.Add(PolicyFile);
        command.Options.Add(State);
        command.Options.Add(NoLog);
    }

    /// <summary>The option of commands that read a node's state folder.</summary>
    public static Option<DirectoryInfo> StateOption() => new(Flags.Keys, Flags.State)
    {
        Description = "The node's state folder: its --state, or else its --keys.", DefaultValueFactory = _ => new DirectoryInfo("keys"),
    };

    /// <summary>The files that a node's options name, any of which may hold a secret.</summary>
    public static IEnumerable<string> FilesOf(ParseResult parsed)
    {
        var files = parsed.CommandResult.Command.Options.OfType<Option<FileInfo?>>().Select(option => parsed.GetValue(option)?.FullName);
        return files.Append(parsed.GetValue<string?>(Flags.Config)).Append(parsed.GetValue(OnRequest)).OfType<string>();
    }

    /// <summary>Reads the policy; nothing is opened yet.</summary>
    /// <exception cref="CliException">The policy is wrong, or limits data that this node does not hold.</exception>
    public static DataOwner Read(ParseResult parsed, DirectoryInfo keys, DataSettings data, bool keepsBook = true)
    {
        var settings = new OwnerSettings(keys.FullName)
        {
            PolicyFile = parsed.GetValue(PolicyFile)?.FullName,
            State = parsed.GetValue(State)?.FullName,
            OnRequest = parsed.GetValue(OnRequest),
            KeepsLog = !parsed.GetValue(NoLog),
            KeepsBook = keepsBook,
        };
        return settings.Read(parsed.GetValue<string>(Flags.Name) ?? "", data);
    }
}
