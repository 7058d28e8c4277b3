using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Kits;
using DemoFl.Identity;
using DemoFl.Node.Connections;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl kit issue</c>: the organiser's one command.</summary>
internal sealed class KitIssue
{
    private const string ChangedSites =
        "The set of sites changes, also with a new key. If exact questions were answered at level strict, the next one is refused until "
        + "every owner has approved the new set with `demofl approve`. Repeating a question of a removed site or key needs an approval too.";

    private readonly Argument<string> _federation = new PathArgument<string>("FILE")
    {
        Description = "The federation file, with each NAME.request beside it.",
    };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "Only show the changes and the requests' fingerprints." };
    private readonly Option<bool> _noPublish = new("--no-publish")
    {
        Description = "Contact no server. Send organiser/roster.txt later with `demofl roster publish`.",
    };
    private readonly Option<string[]> _allowUndo = new("--allow-undo")
    {
        Description = "Let this participant return to an earlier state, such as a revoked key or token (repeatable).",
        HelpName = "NAME",
        DefaultValueFactory = _ => [],
    };
    private readonly Option<bool> _renewCa = new("--renew-ca")
    {
        Description = "Renew the CA certificate for five years now. Default: in its last year. Everyone then needs their new kit.",
    };
    private readonly Option<int?> _days = Lifetime.Option(Lifetime.IssuedDays);
    private readonly Option<ServerProxy> _proxy = SharedOptions.Proxy();
    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new KitIssue().Build();

    private Command Build()
    {
        var command = new Command(
            "issue",
            """
            Write kits/NAME.kit for everyone in a federation file. If the members have changed, sign the next roster and send it to the
            running servers. The first use creates the folder organiser, with the signing key and the CA: keep it off the servers.

            Example of a file:
              name: spring-study
              servers:
                s1: {host: fl.example, port: 7070}
              sites: [north, east, south]
              spares: [university]
              people:
                ada: analyst
            """
        )
        {
            _federation,
            _dryRun,
            _noPublish,
            _allowUndo,
            _renewCa,
            _days,
            _proxy,
            _json,
        };
        command.SetRefusingAction(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        string path = parsed.GetRequiredValue(_federation);
        var organiser = new Organiser(path);
        var published = await FetchAsync(parsed, organiser, cancellation);
        var folder = new AuthorityFolder(organiser.PrivatePath);
        if (parsed.GetValue(_dryRun))
        {
            organiser = Compare(parsed, published);
            Print(parsed, organiser, null);
            if (ObjectionTo(parsed, organiser) is { } undone)
            {
                DiagnosticSink.Report(SetupCodes.RosterChangesUndone.Of(undone));
            }

            WarnOfReadmissions(parsed, organiser);
            DiagnosticSink.Report(KitAuthority.Forecast(folder, DateTimeOffset.UtcNow));
            return;
        }

        // Read again under the lock. The first reading refuses wrong input before any folder is created.
        await using var exclusive = Organiser.Lock(path);
        organiser = Compare(parsed, published);
        if (ObjectionTo(parsed, organiser) is { } objection)
        {
            throw new CliException(objection);
        }

        if (organiser.Previous is null && !File.Exists(folder.KeyPath))
        {
            folder.Create(organiser.Name, Lifetime.OfAuthority(null)).Dispose();
        }

        var now = DateTimeOffset.UtcNow;
        DiagnosticSink.Report(KitAuthority.Renew(folder, parsed.GetValue(_renewCa), now));
        using var authority = folder.Load();
        var roster = organiser.Issue(authority, Lifetime.Under(authority, parsed.GetValue(_days), now), now);
        Print(parsed, organiser, roster);
        WarnOfReadmissions(parsed, organiser);

        // Also without a change, so that running the command again retries. Every kit has the first version already.
        if (roster.Version > 1 && !parsed.GetValue(_noPublish))
        {
            await PublishAsync(parsed, organiser, roster, cancellation);
        }
    }

    private async Task<SignedRoster[]> FetchAsync(ParseResult parsed, Organiser organiser, CancellationToken cancellation)
    {
        if (organiser.Previous is null || parsed.GetValue(_noPublish) || !File.Exists(organiser.KeyPath))
        {
            return [];
        }

        var published = await PublishedRosters.FetchAsync(organiser, url => Connect(parsed, organiser, url), cancellation);
        if (published is [] && !parsed.GetValue(_json))
        {
            await parsed.InvocationConfiguration.Output.WriteLineAsync(
                "No server has sent its roster, so this compares with the folder's.",
                CancellationToken.None
            );
        }

        return published;
    }

    /// <summary>Decides by the servers' roster, because the servers may have been replaced since this folder was copied.</summary>
    private Organiser Compare(ParseResult parsed, SignedRoster[] published)
    {
        var organiser = new Organiser(parsed.GetRequiredValue(_federation), published);
        if (organiser.ReplacesCluster && ObjectionTo(parsed, organiser) is null)
        {
            throw new CliException("This change would replace every server at once, and lose their jobs. Replace one server at a time.");
        }

        return organiser;
    }

    private string? ObjectionTo(ParseResult parsed, Organiser organiser)
    {
        var unasked = organiser.Reversals.Where(member => !parsed.GetRequiredValue(_allowUndo).Contains(member.Name));
        string changes = string.Join(", ", unasked.Select(member => $"{member.Name} ({member.Words})"));
        return changes.Length == 0
            ? null
            : $"These files are older than {organiser.Previous}, and would undo its changes: {changes}. "
                + "Update the federation file and the requests, or confirm each with --allow-undo NAME.";
    }

    private void WarnOfReadmissions(ParseResult parsed, Organiser organiser)
    {
        string outcome = parsed.GetValue(_dryRun) ? "would be valid again" : "is valid again";
        foreach (string name in organiser.Readmitted.Except(parsed.GetRequiredValue(_allowUndo)))
        {
            string text = $"The revoked key or token of {name} {outcome}. If it was lost, ask {name} for a request with a new one.";
            DiagnosticSink.Report(SetupCodes.RevokedKeyAdmitted.Of(name, text));
        }
    }

    private ServerConnection Connect(ParseResult parsed, Organiser organiser, Uri url) =>
        new(url, null)
        {
            Authorities = PemFiles.LoadCertificates(new AuthorityFolder(organiser.PrivatePath).CertificatePath),
            Proxy = parsed.GetValue(_proxy)!,
        };

    private async Task PublishAsync(ParseResult parsed, Organiser organiser, SignedRoster roster, CancellationToken cancellation)
    {
        Uri[] servers = [.. organiser.Servers];
        string?[] failures;
        try
        {
            failures = await RosterCommand.PublishAsync(roster, servers, url => Connect(parsed, organiser, url), cancellation);
        }
        catch (CliException e)
        {
            throw new CliException(
                "The kits are written, but no server has confirmed their roster, so a change is not in force. "
                    + $"Run this again when a server is up, or install the servers' kits, which renew their certificates. {e.Message}",
                e.ExitCode,
                e
            );
        }

        var output = parsed.GetValue(_json) ? parsed.InvocationConfiguration.Error : parsed.InvocationConfiguration.Output;
        foreach (var (server, failure) in servers.Zip(failures))
        {
            string outcome = failure is null ? $"{server.Authority} has version {roster.Version}." : $"Not sent: {failure}";
            await output.WriteLineAsync(TextTable.Printable(outcome), CancellationToken.None);
        }
    }

    private static void WriteSecurityAdvice(Organiser organiser, TextWriter output)
    {
        var changes = organiser.Changes;
        string[] unconfirmed = [.. changes.Where(m => m.AdmitsKey).Select(m => m.Name)];
        if (unconfirmed is not [])
        {
            output.WriteLine($"Confirm the fingerprints of {Prose.List(unconfirmed)} by phone, if you have not yet.");
        }

        if (changes.Any(m => m.RevokesKey && m.Kind != ParticipantKind.Person))
        {
            output.WriteLine(RosterSign.WithheldRevocation);
        }

        var sites = changes.Where(m => m.Kind == ParticipantKind.Site);
        if (organiser.Previous is not null && sites.Any(m => m.AdmitsKey || m.RevokesKey))
        {
            output.WriteLine(ChangedSites);
        }
    }

    private void Print(ParseResult parsed, Organiser organiser, SignedRoster? roster)
    {
        var members = organiser.Changes.Select(member => new JsonObject
        {
            ["kind"] = member.Kind.Word(),
            ["name"] = member.Name,
            ["change"] = member.Words,
            ["fingerprint"] = member.Fingerprint,
        });
        string? fingerprint = roster is null ? null : KitFormat.Fingerprint(roster.Organiser.Span);
        var facts = new JsonObject
        {
            ["version"] = roster?.Version,
            ["organiser"] = fingerprint,
            ["members"] = new JsonArray([.. members]),
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            var table = new TextTable("kind", "name", "change", "fingerprint of the request");
            foreach (var member in organiser.Changes)
            {
                table.Add(member.Kind.Word(), member.Name, member.Words, member.Fingerprint);
            }

            table.Write(output);
            WriteSecurityAdvice(organiser, output);
            if (roster is null)
            {
                output.WriteLine("Nothing was signed or written.");
                return;
            }

            output.WriteLine($"Wrote the kits for {roster} to {organiser.KitsPath}.");
            output.WriteLine($"The organiser's fingerprint, for participants to confirm: {fingerprint}");
            if (organiser.Previous is null)
            {
                output.WriteLine($"Back up {organiser.PrivatePath}, and keep it off the servers. Without it, the members cannot change.");
            }

            if (
                organiser.Previous is not null
                && organiser.Changes.Any(m => m is { Kind: ParticipantKind.Server, Change: not RosterChange.None })
            )
            {
                output.WriteLine("The servers have changed. Send people their new kits, which update their profiles.");
            }
        });
    }
}
