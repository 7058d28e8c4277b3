using System.CommandLine;
using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary>Who belongs: a roster, a federation key, or, for trying things out, first use.</summary>
internal sealed class TrustOptions
{
    private readonly Option<FileInfo?> _roster = new("--roster") { Description = "Roster file of allowed keys (see `demofl keys roster`). Reloaded when it changes." };

    private readonly Option<FileInfo?> _authority = new("--federation-key")
    {
        Description = "Certificate of the CA that certifies nodes (see `demofl keys ca`); the server must not hold its key. Reloaded when it changes.",
    };

    public IEnumerable<Option> Options => [_roster, _authority];

    public void AddTo(Command command)
    {
        command.Options.Add(_roster);
        command.Options.Add(_authority);
    }

    public ITrustPolicy Read(ParseResult parsed) => (parsed.GetValue(_roster), parsed.GetValue(_authority)) switch
    {
        ({ }, { }) => throw new CliException("Give --roster or --federation-key, not both."),
        ({ } roster, null) => RosterTrust.Follow(roster.FullName, Console.Error.WriteLine),
        (null, { } authority) => FederationTrust.Follow(authority.FullName, Console.Error.WriteLine),
        _ => new FirstUseTrust(),
    };
}
