using System.CommandLine;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Nodes;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>--policy</c>, <c>--state</c>, <c>--on-request</c> and <c>--no-log</c>.</summary>
internal sealed class NodeOwner
{
    private readonly Option<FileInfo?> _policyFile = new(Flags.Policy)
    {
        Description =
            "Policy file (YAML) that restricts the jobs this node accepts. Reloaded between jobs. See `demofl node policy check`.",
    };

    private readonly Option<bool> _noLog = new(Flags.NoLog)
    {
        Description = "Do not log this node's outgoing data (see `demofl node log`).",
    };

    private readonly Option<DirectoryInfo?> _state = new(Flags.State)
    {
        Description = "Folder for the node log, approvals, models, and the disclosure logs of read-only data. Default: that of --keys.",
    };

    private readonly Option<string?> _onRequest = new PathOption<string?>("--on-request", ValuePaths.Program)
    {
        HelpName = "PROGRAM",
        Description =
            "Run this program, without a shell, whenever a request waits for `demofl approve`. Its arguments are the ID and kind.",
    };

    public void AddTo(Command command)
    {
        command.Options.Add(_onRequest);
        command.Options.Add(_policyFile);
        command.Options.Add(_state);
        command.Options.Add(_noLog);
    }

    /// <summary>The option of commands that read a node's state folder.</summary>
    public static Option<DirectoryInfo> StateOption() => new FolderOption(Flags.Keys, "keys", Flags.State)
    {
        Description = "The node's state folder: its --state, or else its --keys.",
    };

    /// <summary>The files that a node's options name, any of which may hold a secret.</summary>
    public IEnumerable<string> FilesOf(ParseResult parsed)
    {
        var files = parsed.CommandResult.Command.Options.OfType<Option<FileInfo?>>().Select(option => parsed.GetValue(option)?.FullName);
        return files.Append(parsed.GetValue<string?>(Flags.Config)).Append(parsed.GetValue(_onRequest)).OfType<string>();
    }

    /// <summary>Reads the policy; nothing is opened yet.</summary>
    /// <exception cref="CliException">The policy is wrong, or limits data that this node does not hold.</exception>
    public DataOwner Read(ParseResult parsed, DirectoryInfo keys, DataSettings data, bool keepsBook = true)
    {
        var settings = new OwnerSettings(keys.FullName)
        {
            PolicyFile = parsed.GetValue(_policyFile)?.FullName,
            State = parsed.GetValue(_state)?.FullName,
            OnRequest = parsed.GetValue(_onRequest),
            KeepsLog = !parsed.GetValue(_noLog),
            KeepsBook = keepsBook,
        };
        return settings.Read(parsed.GetValue<string>(Flags.Name) ?? "", data);
    }
}
