using System.CommandLine;
using DemoFl.Cli.Output;
using DemoFl.Sites;
using DemoFl.Storage;

namespace DemoFl.Cli.Commands;

/// <summary>
/// <c>demofl keys install</c>: takes keys from where a platform has mounted them, readable for a group, to where one user alone can read them. Everything else
/// refuses a private key that others can read.
/// </summary>
internal sealed class KeysInstall
{
    private const long MaxBytes = 1024 * 1024;
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>What belongs to a name: its identity and certificate, a server's for TLS, and its operators' token.</summary>
    private static readonly string[] Endings = [".key", ".crt", "-tls.key", "-tls.crt", ".token"];

    /// <summary>From one look at the files to the next.</summary>
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    private readonly Option<bool> _json = SharedOptions.Json();

    public static Command Create() => new KeysInstall().Build();

    private Command Build()
    {
        var source = new Option<DirectoryInfo>("--from") { Description = "Source folder.", HelpName = "DIR", Required = true };
        var name = new Option<string>("--name") { Description = "Name of the node or server.", Required = true };
        var target = new Option<DirectoryInfo>("--out") { Description = "Destination folder. Existing files are replaced.", HelpName = "DIR", Required = true };
        var watch = new Option<bool>("--watch") { Description = "Keep running and copy files again when they are renewed." };
        var command = new Command("install", """
            Copy the keys and certificates of one node or server (NAME.key, NAME.crt, NAME-tls.key, NAME-tls.crt), and its admin token (NAME.token), to a folder,
            readable only by the current user.
            For containers, whose platforms mount secrets with permissions that `demofl node` and `demofl server` refuse.

            Example:
              demofl keys install --from /run/secrets/demofl --name alice --out /var/lib/demofl
            """) { source, name, target, watch, _json };
        command.SetRefusingAction(async (parsed, stop) =>
        {
            var (from, whose, to) = (parsed.GetRequiredValue(source).FullName, KeyFiles.RequireName(parsed.GetRequiredValue(name)), parsed.GetRequiredValue(target).FullName);
            string[] copied = Copy(from, whose, to, _ => true);
            Facts.Write(parsed, _json, new ToolLine.Copied(copied), output =>
            {
                if (parsed.GetValue(watch)) output.WriteLine($"Copied {string.Join(", ", copied)}; watching for newer ones.");
            });
            if (parsed.GetValue(watch))
            {
                await FollowAsync(from, whose, to, parsed, stop);
            }
        });
        return command;
    }

    /// <summary>Copies what differs, until it is stopped. What goes wrong is said once and tried again: a platform may be in the middle of replacing the files.</summary>
    private async Task FollowAsync(string source, string name, string target, ParseResult parsed, CancellationToken stop)
    {
        string? complaint = null;
        using var looks = new PeriodicTimer(Period);
        while (await looks.WaitForNextTickAsync(stop))
        {
            string? problem = null;
            try
            {
                if (Copy(source, name, target, file => Differs(Path.Combine(source, file), Path.Combine(target, file))) is { Length: > 0 } renewed)
                {
                    var facts = new ToolLine.Renewed(renewed);
                    Facts.Write(parsed, _json, facts, output => output.WriteLine($"Renewed {string.Join(", ", renewed)}."));
                }
            }
            catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
            {
                problem = e is CliException ? e.Message : Refusals.Line(e);
            }

            if (problem is not null && problem != complaint)
            {
                await parsed.InvocationConfiguration.Error.WriteLineAsync(problem, CancellationToken.None);
            }

            complaint = problem;
        }
    }

    private static bool Differs(string source, string target)
    {
        if (!File.Exists(target))
        {
            return true;
        }

        var (now, before) = (File.ReadAllBytes(source), File.ReadAllBytes(target));
        bool differs = !now.AsSpan().SequenceEqual(before);
        Array.Clear(now);
        Array.Clear(before);
        return differs;
    }

    /// <summary>Copies the files that are wanted, and returns their names.</summary>
    private static string[] Copy(string source, string name, string target, Func<string, bool> isWanted)
    {
        if (!File.Exists(Path.Combine(source, name + Endings[0])))
        {
            throw new CliException($"There is no {name}.key in {source}. Put it there, or correct --name.");
        }

        OptionFolder.Make(target, "--out");
        string[] files = [.. Endings.Select(e => name + e).Where(f => File.Exists(Path.Combine(source, f)) && isWanted(f))];
        foreach (string file in files)
        {
            string path = Path.Combine(source, file);
            if (new FileInfo(path).Length > MaxBytes)
            {
                throw new CliException($"{path} is larger than any key. Name the folder of the keys by --from.");
            }

            byte[] content = File.ReadAllBytes(path);
            DurableFile.Write(Path.Combine(target, file), output => output.Write(content), Private);
            Array.Clear(content);
        }

        return files;
    }
}
