using System.CommandLine;
using System.Text;
using DemoFl.Cli.Commands;
using DemoFl.Storage;

namespace DemoFl.Cli.Configuration;

/// <summary>The user's client profiles: <c>profiles/NAME.yaml</c> in the configuration folder, and the name of the default one.</summary>
internal static class Profiles
{
    public const string None = "none";

    private const int MaxNameLength = 128;

    /// <summary>The profile of a command line that names neither a profile nor a server; null for none.</summary>
    public static string? Selected => CommandContext.Current.Variable(ProfileOption.Variable) is { Length: > 0 } name ? name : Default;

    public static string? Default =>
        Folder is { } folder && File.Exists(DefaultFile(folder)) && File.ReadAllText(DefaultFile(folder)).Trim() is not "" and var name
            ? name
            : null;

    public static IEnumerable<string> Names
    {
        get
        {
            var profiles = Folder is { } folder ? new DirectoryInfo(Path.Combine(folder, "profiles")) : null;
            if (profiles is not { Exists: true })
            {
                return [];
            }

            var names = profiles.EnumerateFiles("*.yaml").Select(file => Path.GetFileNameWithoutExtension(file.Name));
            return names.Order(StringComparer.Ordinal);
        }
    }

    /// <summary>Null for an account without a home folder. Never a relative path, which would read the working directory.</summary>
    private static string? Folder
    {
        get
        {
            string? home = CommandContext.Current.OwnVariables?.GetValueOrDefault("HOME");
            string?[] candidates =
            [
                CommandContext.Current.Variable("XDG_CONFIG_HOME"),
                home is null ? null : Path.Combine(home, ".config"),
                Environment.GetFolderPath(Environment.SpecialFolder.ApplicationData, Environment.SpecialFolderOption.DoNotVerify),
            ];
            string? config = candidates.OfType<string>().FirstOrDefault(Path.IsPathFullyQualified);
            return config is null ? null : Path.Combine(config, "demofl");
        }
    }

    private static string RequiredFolder =>
        Folder ?? throw new CliException("This account has no folder for profiles. Set XDG_CONFIG_HOME to an absolute path.");

    /// <summary>The keys of a profile: a client's connection options, represented by a command's own where it has them.</summary>
    public static ConfigKey[] Keys(params IEnumerable<Option> own) =>
        ConfigKey.Of(new OperatorOptions().Connection.Select(option => own.FirstOrDefault(o => o.Name == option.Name) ?? option));

    /// <exception cref="CliException">The name is invalid.</exception>
    public static string PathOf(string name) =>
        IsValidName(name)
            ? Path.Combine(RequiredFolder, "profiles", $"{name}.yaml")
            : throw new CliException(
                $"'{TextTable.Printable(name)}' cannot name a profile. Begin with a letter or digit, then also use . _ - or @."
            );

    /// <exception cref="CliException">There is no such profile, or it names no server.</exception>
    public static ConfigFile Read(string name, params IEnumerable<Option> own)
    {
        string path = PathOf(name);
        if (!File.Exists(path))
        {
            throw new CliException($"There is no profile {name} ({path}). See `demofl profile list`, or give --profile none.");
        }

        // Without a server, the token would go to whichever program listens on the default port.
        var file = new ConfigFile(path, "profile", Keys(own));
        return file["server"].Length > 0 ? file : throw new CliException($"The profile {path} names no server. Add 'server: URL'.");
    }

    public static void MakeDefault(string name) => Write(DefaultFile(RequiredFolder), name + "\n");

    /// <summary>Writes a private file: a proxy's address may contain a password.</summary>
    public static void Write(string path, string text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        DurableFile.Write(path, file => file.Write(Encoding.UTF8.GetBytes(text)), UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    private static bool IsValidName(string name)
    {
        if (name is None or not { Length: > 0 and <= MaxNameLength })
        {
            return false;
        }

        return char.IsAsciiLetterOrDigit(name[0]) && name.All(IsAllowed);

        static bool IsAllowed(char c) => char.IsAsciiLetterOrDigit(c) || c is '.' or '_' or '-' or '@';
    }

    private static string DefaultFile(string folder) => Path.Combine(folder, "default-profile");
}
