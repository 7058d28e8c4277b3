using System.CommandLine;

namespace DemoFl.Cli.Configuration;

/// <summary><c>--profile</c>: a client's connection options, from a named file in the user's configuration folder.</summary>
internal sealed class ProfileOption : FileOfOptions
{
    public const string Variable = "DEMOFL_PROFILE";

    /// <summary>The keys that are safe to use with a server that the profile does not name.</summary>
    private static readonly string[] Public = ["tls-ca", "proxy"];

    public ProfileOption()
        : base("--profile")
    {
        HelpName = "NAME|none";
        Description =
            $"Take the server and credentials from this profile (see `demofl profile`). Default: {Variable}, or else the "
            + "default profile; none with --server, --token-file or --tls-cert.";
    }

    /// <summary>Options that make the command run its own server. With one of them, a profile applies only if named by the flag.</summary>
    public IEnumerable<Option> Serving { get; set; } = [];

    public override ConfigFile? Open(ParseResult flags)
    {
        var options = flags.CommandResult.Command.Options;
        bool IsGiven(Option option) => flags.GetResult(option) is { Implicit: false };
        bool hasServer = IsGiven(options.Single(option => option.Name == Flags.Server));

        // Without a profile, such credentials are for the server on this machine.
        bool hasCredentials = options.Any(option => option.Name is Flags.TokenFile or Flags.TlsCert && IsGiven(option));
        string? name = Given(flags) ?? (hasServer || hasCredentials || Serving.Any(IsGiven) ? null : Profiles.Selected);
        if (name is null or Profiles.None)
        {
            return null;
        }

        return Profiles.Read(name, options).Keep(Applies);

        bool Applies(ConfigKey key) => options.Contains(key.Symbol) && (!hasServer || Public.Contains(key.Name));
    }
}
