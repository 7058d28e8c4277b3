using System.CommandLine;

namespace DemoFl.Cli.Configuration;

/// <summary><c>--config</c>: every other option and argument of the command, from a file.</summary>
internal sealed class ConfigOption : FileOfOptions, IPathOption
{
    public ConfigOption()
        : base(Flags.Config)
    {
        HelpName = "FILE";
        Description = "YAML file of these options, named without their dashes. Its paths are relative to the file, and flags override it.";
    }

    public static ConfigKey[] KeysOf(Command command) =>
        ConfigKey.Of([
            .. command.Arguments,
            .. command.Options.Where(option => option is not FileOfOptions),
            .. DiagnosticOptions.Of(command).All,
        ]);

    public override ConfigFile? Open(ParseResult flags) =>
        Given(flags) is { } path ? new ConfigFile(path, flags.CommandResult.Command.Name, KeysOf(flags.CommandResult.Command)) : null;

    string IPathOption.Resolve(string value, string folder) => ValuePaths.File(value, folder);

    /// <summary>Resolves a default path against the file's folder, or without a file against the working directory.</summary>
    public string Resolve(ParseResult parsed, string path) =>
        Path.GetFullPath(Path.Combine(Path.GetDirectoryName(Given(parsed)) ?? CommandContext.Current.Folder, path));
}
