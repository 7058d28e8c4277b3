using System.CommandLine;
using System.Text;
using DemoFl.Cli.Configuration;
using DemoFl.Identity;
using DemoFl.Institution;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl keys peers</c>: makes the file by which institutions know each other, or the servers that hold one run.</summary>
internal static class KeysPeers
{
    public static Command Create()
    {
        var institutions = new Argument<string[]>("PUBFILE=ADDRESS")
        {
            Description = "Each peer's .pub file (from `demofl keys node` or `demofl keys server`) and the URL at which the other peers reach it.", Arity = ArgumentArity.OneOrMore,
        };
        var run = new Option<string>("--run") { HelpName = "NAME", Description = $"The run's name: {NodeName.Rule}.", Required = true };
        var file = new PathOption<string>("--out") { Description = "Peers file to create; must not exist.", HelpName = "FILE", Required = true };
        var version = new Option<uint?>("--version")
        {
            HelpName = "N",
            Description = "The version of a cluster's server list. A higher one adds, removes or replaces servers. Default: 1.",
        };
        var json = Facts.JsonOption();
        var command = new Command("peers", """
            Create a peers file with the address and key of each institution that trains without a server. Every institution gets
            the same one; before relying on it, all should compare the digest that `demofl keys show` prints.
            The servers of a cluster (`demofl server --cluster`) use a peers file too.

            Examples:
              demofl keys peers --run spring --out peers.yaml a.pub=https://a.example:7070 b.pub=https://b.example:7070 c.pub=https://c.example:7070
              demofl keys peers --run spring --out servers.yaml s1.pub=https://s1.example:7071 s2.pub=https://s2.example:7071 s3.pub=https://s3.example:7071

            File format:
              run: spring
              institutions:
                - a https://a.example:7070 MFkwEwYHKoZIzj0C...
                - b https://b.example:7070 MFkwEwYHKoZIzj0C...
                - c https://c.example:7070 MFkwEwYHKoZIzj0C...
            """) { institutions, run, version, file, json };
        command.SetRefusingAction((parsed, _) =>
        {
            var path = parsed.GetRequiredValue(file);
            KeyFiles.RequireAbsent("Name a new file by --out, or move this one away.", path);
            if (parsed.GetValue(version) == 0)
                throw new CliException("--version is at least 1.");
            var list = new PeerList(parsed.GetRequiredValue(run), [.. parsed.GetRequiredValue(institutions).Select(PeerOf)])
            {
                Version = parsed.GetValue(version) ?? 1,
            };
            if (list.Errors() is { Count: > 0 } errors)
                throw new CliException(string.Join(Environment.NewLine, errors.Select(TextTable.Printable)));
            WholeFile.Write(path, stream => stream.Write(Encoding.UTF8.GetBytes(PeersFile.Format(list))));
            Facts.Write(parsed, json, PeersFacts.Json(list, path), output => PeersFacts.Write(list, output));
        });
        return command;
    }

    private static Peer PeerOf(string text)
    {
        // An address has no '=', and a path may.
        var split = text.LastIndexOf('=');
        if (split < 1 || !Uri.TryCreate(text[(split + 1)..], UriKind.Absolute, out var address))
            throw new CliException($"'{TextTable.Printable(text)}' is not a .pub file with an address. Write it as clinic-a.pub=https://clinic-a.example:7070.");
        var entry = KeyFiles.LoadPublic(CommandContext.Current.PathOf(text[..split]), orServers: true);
        return new Peer(entry.Name, address, entry.PublicKey);
    }
}
