using System.CommandLine;
using DemoFl.Cli.Configuration;

namespace DemoFl.Cli.Commands;

/// <summary>The options of an owner's command that name a node's state folder, directly or by the node's configuration file.</summary>
internal sealed class StateFolderOptions
{
    public Option<DirectoryInfo> Folder { get; } = NodeOwner.StateOption();

    public Option<string?> Config { get; } =
        new PathOption<string?>(Flags.Config)
        {
            HelpName = "FILE",
            Description = "The configuration file of the node or institution, which names its state folder.",
        };

    /// <summary>The folder's full path.</summary>
    public string Read(ParseResult parsed)
    {
        if (parsed.GetValue(Config) is not { } path || parsed.GetResult(Folder) is { Implicit: false })
        {
            return parsed.GetValue(Folder)!.FullName;
        }

        var keys = ConfigOption.KeysOf(NodeCommand.Create()).UnionBy(ConfigOption.KeysOf(InstitutionCommand.Create()), key => key.Name);
        var file = new ConfigFile(path, "node", [.. keys]);
        return Path.GetFullPath(file[Flags.State.TrimStart('-')].Concat(file[Flags.Keys.TrimStart('-')]).First());
    }
}
