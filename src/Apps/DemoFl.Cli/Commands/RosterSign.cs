using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl roster sign</c>: turns a plain roster into the next signed version.</summary>
internal sealed class RosterSign
{
    public const string WithheldRevocation = "A server can withhold a revocation. If it is urgent, also send the owners the new roster.";

    private readonly Argument<string> _members = new PathArgument<string>("MEMBERS")
    {
        Description = "A plain roster (see `demofl keys roster`).",
    };
    private readonly Option<string> _federation = new("--federation") { Description = "The federation's name.", Required = true };
    private readonly Option<string> _key = new PathOption<string>("--key")
    {
        Description = "The organiser's private key; created for version 1. Keep it off the servers.",
        HelpName = "FILE",
        Required = true,
    };
    private readonly Option<string> _out = new PathOption<string>("--out")
    {
        Description = "The signed roster. If it exists, it is replaced by the next version.",
        HelpName = "FILE",
        Required = true,
    };
    private readonly Option<string[]> _address = new("--address")
    {
        Description = "A server's URL for nodes and, in a cluster, for the other servers (repeatable).",
        HelpName = "NAME=URL[,URL]",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new RosterSign().Build();

    private Command Build()
    {
        const string About =
            "Sign a plain roster as the next version. Keys that it no longer lists are revoked; addresses, people and candidates stay.";
        var command = new Command("sign", About) { _members, _federation, _key, _out, _address, _json };
        command.SetRefusingAction((parsed, _) => Run(parsed));
        return command;
    }

    private void Run(ParseResult parsed)
    {
        string path = parsed.GetRequiredValue(_out);
        string keyPath = parsed.GetRequiredValue(_key);
        var members = MembersIn(parsed.GetRequiredValue(_members));
        var previous = File.Exists(path) ? SignedRoster.Load(path) : null;
        var kept = previous?.Content.Servers.Where(server => members.Find(server.Name) is { IsServer: true }) ?? [];
        var content = new RosterContent(parsed.GetRequiredValue(_federation), members)
        {
            Servers = [.. parsed.GetRequiredValue(_address).Select(ServerOf).UnionBy(kept, server => server.Name)],
            Candidates = [.. previous?.Content.Candidates.Where(name => members.Find(name) is { IsServer: false }) ?? []],
            People = previous?.Content.People ?? [],
        };
        using var key = previous is null ? IdentityKey.LoadOrCreate(keyPath) : IdentityKey.Load(keyPath);
        var signed = Sign(content, key, previous);
        signed.Save(path);
        if (previous is { Content.Candidates.Count: > 0 } && content.Candidates.Count == 0)
        {
            DiagnosticSink.Report(
                SetupCodes.CandidatesRemoved.Of(
                    "every candidate was removed, so any site may now lead. Name new candidates in the federation file or in each job."
                )
            );
        }

        foreach (string name in previous?.RevokedIn(content) ?? [])
        {
            string text = $"this version admits the revoked key of {name} again. To keep it out, delete its line and sign again.";
            DiagnosticSink.Report(SetupCodes.RevokedKeyAdmitted.Of(name, text));
        }

        int revoked = signed.Content.Revoked.Count;
        var facts = new JsonObject
        {
            ["path"] = path,
            ["version"] = signed.Version,
            ["entries"] = RosterFacts.Json(members),
            ["revoked"] = revoked,
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            output.WriteLine($"{path}: {signed}; keys: {members.Entries.Count} listed, {revoked} revoked.");
            if (previous?.Content.Members.Entries.Any(entry => signed.Revokes(entry.PublicKey.Span)) == true)
            {
                output.WriteLine(WithheldRevocation);
            }
        });
    }

    private static Roster MembersIn(string path)
    {
        var members = Roster.Load(path);
        return members.Entries.Count > 0
            ? members
            : throw new CliException($"'{path}' lists no key, so its roster would admit nobody. Add members with `demofl keys roster`.");
    }

    private static SignedRoster Sign(RosterContent content, IdentityKey key, SignedRoster? previous)
    {
        try
        {
            return SignedRoster.Sign(content, key, previous);
        }
        catch (ArgumentException e) when (!InternalError.Is(e))
        {
            throw new CliException($"Cannot sign the roster. {e.Message}", ExitCode.Usage, e);
        }
    }

    private static RosterServer ServerOf(string text)
    {
        string[] sides = text.Split('=', 2);
        Uri?[] urls = sides.Length == 2 ? Array.ConvertAll(sides[1].Split(','), UrlOrNull) : [];
        return urls switch
        {
            [{ } url] => new RosterServer(sides[0], url, null),
            [{ } url, { } peerUrl] => new RosterServer(sides[0], url, peerUrl),
            _ => throw new CliException($"--address {text} is not NAME=URL or NAME=URL,PEER-URL."),
        };
    }

    private static Uri? UrlOrNull(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null;
}
