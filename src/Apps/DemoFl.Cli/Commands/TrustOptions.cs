using System.CommandLine;
using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary>Who belongs: a roster, a federation key, or, for trying things out, first use.</summary>
internal sealed class TrustOptions
{
    private readonly Option<FileInfo?> _roster = new(Flags.Roster)
    {
        Description = "Roster file of allowed keys, plain or signed (see `demofl roster`). Reloaded when it changes.",
    };

    private readonly Option<FileInfo?> _authority = new(Flags.FederationKey)
    {
        Description = "Certificate of the CA that certifies nodes (see `demofl keys ca`); the server must not hold its key. Reloaded when it changes.",
    };

    private readonly Option<bool> _firstUse = new("--trust-on-first-use")
    {
        Description = "Work with other machines without a roster or certificates. Anybody can then join, and the server could forge keys.",
    };

    public IEnumerable<Option> Options => [_roster, _authority, _firstUse];

    public bool AllowsFirstUse(ParseResult parsed) => parsed.GetValue(_firstUse);

    public void AddTo(Command command)
    {
        command.Options.Add(_roster);
        command.Options.Add(_authority);
        command.Options.Add(_firstUse);
    }

    /// <param name="parsed">The command line.</param>
    /// <param name="folder">Gives the folder that stores the newest signed roster. Called only with <c>--roster</c>.</param>
    /// <param name="approves">Whether new members wait for the owner's approval.</param>
    public ITrustPolicy Read(ParseResult parsed, Func<string> folder, bool approves = false)
    {
        var (path, authority) = (parsed.GetValue(_roster)?.FullName, parsed.GetValue(_authority)?.FullName);
        return TrustFiles.Read(path, authority, folder, approves);
    }
}
