using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Kits;
using DemoFl.Identity;
using DemoFl.Sites;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl kit</c>, and its two commands for participants.</summary>
internal sealed class KitCommand
{
    private readonly Argument<ParticipantKind> _kind = new Argument<ParticipantKind>("KIND")
    {
        Description = "Your part: server, site, spare (a node without data) or person.",
    }.AcceptOnlyFromAmong("server", "site", "spare", "person");
    private readonly Argument<string> _name = new("NAME") { Description = "Your name in the federation file." };
    private readonly Argument<string> _kitFile = new PathArgument<string>("FILE") { Description = "The kit from the organiser." };
    private readonly Option<bool> _json = Facts.JsonOption();
    private readonly Option<DirectoryInfo> _folder = new FolderOption("--folder", ".")
    {
        Description = "Your folder, for the keys, the request and the installed files. Default: the working directory.",
    };

    private readonly Option<string?> _fingerprint = new("--fingerprint")
    {
        HelpName = "HEX",
        Description = "The organiser's fingerprint, as you got it by phone, with or without spaces. Anyone else's kit is refused.",
    };

    private readonly Option<bool> _allowCode = new("--allow-code")
    {
        Description = "Write a site's systemd unit so that the node can start the sandbox for a job's code. Later kits keep that.",
    };

    public static Command Create() => new KitCommand().Build();

    private Command Build()
    {
        var request = new Command("request", "Create your private keys, or keep existing ones, and write NAME.request for the organiser.")
        {
            _kind,
            _name,
            _folder,
            _json,
        };
        var install = new Command(
            "install",
            """
            Install the organiser's reply: trust anchors, a configuration, a policy and a systemd unit, or for a person a profile.
            A later kit must be from the same organiser. Files that you have edited are kept.
            """
        )
        {
            _kitFile,
            _fingerprint,
            _allowCode,
            _folder,
            _json,
        };
        request.SetRefusingAction((parsed, _) => Request(parsed));
        install.SetRefusingAction((parsed, _) => Install(parsed));
        return new Command(
            "kit",
            """
            Set up a federation from one file, and change its members. Each participant sends a request and installs the reply.

            Examples:
              demofl kit request site north
              demofl kit issue federation.yaml
              demofl kit install north.kit --fingerprint 5d41402abc4b2a76b9719d911017c592
            """
        )
        {
            request,
            KitIssue.Create(),
            install,
        };
    }

    private void Request(ParseResult parsed)
    {
        var folder = new KitFolder(parsed.GetValue(_folder)!.FullName, parsed.GetRequiredValue(_name));
        OptionFolder.Make(parsed.GetValue(_folder)!.FullName, "--folder");
        string fingerprint = folder.Request(parsed.GetValue(_kind)).Fingerprint();
        Facts.Write(parsed, _json, new JsonObject { ["request"] = folder.RequestPath, ["fingerprint"] = fingerprint }, output =>
        {
            output.WriteLine($"Send {folder.RequestPath} to the organiser. It holds no secret; the folder keys stays here.");
            output.WriteLine($"Confirm its fingerprint by phone: {fingerprint}");
        });
    }

    private static string WithoutSpaces(string text) => string.Concat(text.Where(c => !char.IsWhiteSpace(c)));

    private void Install(ParseResult parsed)
    {
        var kit = Kit.Load(parsed.GetRequiredValue(_kitFile));
        string fingerprint = KitFormat.Fingerprint(SignedRoster.Parse(kit.Roster).Organiser.Span);
        string? expected = parsed.GetValue(_fingerprint);
        if (expected is not null && !WithoutSpaces(expected).Equals(WithoutSpaces(fingerprint), StringComparison.OrdinalIgnoreCase))
        {
            // The message omits the kit's fingerprint, which would invite pasting it.
            throw new CliException(
                "This kit's organiser has another fingerprint, so nothing was installed. "
                    + "Check all 32 digits with the organiser by phone. If they are right, do not use this kit."
            );
        }

        string folder = parsed.GetValue(_folder)!.FullName;
        var target = new KitFolder(folder, kit.Name) { AllowsCode = parsed.GetValue(_allowCode) };
        var done = target.Install(kit, federation => Profiles.PathOf($"{kit.Name}@{federation}"));
        string? profile = done.Kind == ParticipantKind.Person ? $"{kit.Name}@{done.Roster.Content.Federation}" : null;
        if (profile is not null && Profiles.Default is null)
        {
            Profiles.MakeDefault(profile);
        }

        var now = DateTimeOffset.UtcNow;
        foreach (var expiry in done.Expiries.Where(expiry => expiry.IsDue(now)))
        {
            DiagnosticSink.Report(ServerCodes.CertificateExpires.Of(expiry.Subject, expiry.Warning(now)));
        }

        var facts = new JsonObject
        {
            ["name"] = kit.Name,
            ["kind"] = done.Kind.Word(),
            ["federation"] = done.Roster.Content.Federation,
            ["version"] = done.Roster.Version,
            ["organiser"] = fingerprint,
            ["profile"] = profile,
            ["written"] = JsonOutput.ArrayOf(done.Written),
            ["kept"] = JsonOutput.ArrayOf(done.Kept),
        };
        Facts.Write(parsed, _json, facts, output =>
        {
            output.WriteLine($"Installed {done.Roster} for the {done.Kind.Word()} {kit.Name} in {folder}.");
            foreach (string path in done.Kept)
            {
                output.WriteLine($"Kept your {path}. Compare it with the kit's version, {path}.new.");
            }

            if (done.Kind != ParticipantKind.Person && Environment.UserName == "root")
            {
                output.WriteLine("The kit's systemd unit runs as root. For a real deployment, install the kit as a dedicated user.");
            }

            if (target.AllowsCode)
            {
                output.WriteLine("The unit allows a job's code. The node runs none until node.yaml sets code-python or code-rscript.");
            }

            output.WriteLine(
                expected is null
                    ? $"Confirm the organiser's fingerprint by phone before first use: {fingerprint}"
                    : "The organiser's fingerprint matches."
            );
            output.WriteLine(
                done.Kind switch
                {
                    ParticipantKind.Server when done.NeedsRestart =>
                        "server.yaml has changed. Restart the server with: demofl server --config server.yaml",
                    ParticipantKind.Server => "Start with: demofl server --config server.yaml",
                    ParticipantKind.Site =>
                        "Name your data in node.yaml, review policy.yaml, and start with: demofl node --config node.yaml",
                    ParticipantKind.Spare => "Start with: demofl node --config node.yaml",
                    _ => $"Try: demofl job list{(Profiles.Default == profile ? "" : $" --profile {profile}")}",
                }
            );
        });
    }
}
