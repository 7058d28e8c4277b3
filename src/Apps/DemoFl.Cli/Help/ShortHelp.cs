using System.CommandLine;

namespace DemoFl.Cli.Help;

/// <summary>
/// Chooses the commands and options that <c>--help</c> only names and <c>--help-all</c> explains: other ways to do the same, settings that
/// a kit writes, and tuning. Anything that is not listed here is explained by both.
/// </summary>
internal static class ShortHelp
{
    private const string Client = "--proxy --tls-ca --tls-cert --tls-key";
    private const string Sandbox = "--code-launcher --code-env --sandbox --sandbox-folder --sandbox-device";
    private const string Simulation = "--parts --index --partition --partition-seed";
    private const string Party =
        $"{Simulation} --min-k --min-leaders --min-rows --no-log --on-request --metrics-port --threads --proxy --log";
    private const string Server =
        "--roster --key --tls-cert --tls-key --tls-client-ca --federation-key --tokens --insecure --http-tls --http-trusted "
        + "--trust-on-first-use --http-require-token --start-or-resume --keep-checkpoints --max-connections --vector-memory-mb --log";

    /// <summary>By command. The entry of a group of commands, such as <c>job</c>, also applies to its subcommands' options.</summary>
    public static readonly IReadOnlyDictionary<string, string> Omitted = new Dictionary<string, string>
    {
        ["demofl"] = "stats keys roster token config",
        ["demofl run"] = $"{Sandbox} --code-python --allow-plain --min-k --min-leaders --spares --keep-checkpoints --log",
        ["demofl server"] = $"{Server} --cluster --cluster-port --begin-with-majority --keep-jobs",
        ["demofl node"] =
            $"approve {Party} --count --roster --tls-ca --federation-key --token --insecure --approve-roster --allow-plain --no-book "
            + $"{Sandbox} --runtimes --no-data --keep-trying --trust-on-first-use --list-dataset --page-tls-cert --page-tls-key",
        ["demofl institution"] = $"{Party} --begin-with-majority --http-trusted --keep-checkpoints",
        ["demofl data describe"] = "--reset-other",
        ["demofl privacy"] = "cohort",
        ["demofl stats"] = $"{Server} {Client}",
        ["demofl job"] = Client,
        ["demofl job submit"] = Sandbox,
        ["demofl token"] = Client,
        ["demofl status"] = Client,
    };

    public static bool Omits(Command command, Symbol part)
    {
        if (part is Option && command.Parents.FirstOrDefault() is Command { Action: null } parent && Omits(parent, part))
        {
            return true;
        }

        return Omitted.GetValueOrDefault(HelpText.Name(command), "").Split(' ').Contains(part.Name);
    }
}
