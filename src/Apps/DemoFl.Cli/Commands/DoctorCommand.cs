using System.CommandLine;
using System.Text.Json.Nodes;
using DemoFl.Cli.Configuration;
using DemoFl.Hosting.Runs;
using DemoFl.JobCode;
using DemoFl.Lab.Doctor;

namespace DemoFl.Cli.Commands;

/// <summary><c>demofl doctor</c>: what this machine has, and what would fail on it.</summary>
internal sealed class DoctorCommand
{
    private readonly Option<DirectoryInfo> _folder = new FolderOption("--folder", ".")
    {
        Description = "Folder whose disk is checked for storing runs. Default: the working directory.",
    };

    private readonly Option<string?> _config = new PathOption<string?>("--config")
    {
        HelpName = "FILE",
        Description =
            "Check this configuration of a server, node or institution instead: roster, policy, disks, data, proxy, TLS and clock.",
    };

    private readonly Option<string?> _profile = new("--profile")
    {
        HelpName = "NAME", Description = "Check this client profile instead: proxy, TLS, clock and token.",
    };

    private readonly Option<bool> _json = Facts.JsonOption();

    public static Command Create() => new DoctorCommand().Build();

    private Command Build()
    {
        var command = new Command("doctor", """
            Check that this machine can run DemoFl, and explain how to fix any problem.

            Examples:
              demofl doctor
              demofl doctor --folder /var/lib/demofl
              demofl doctor --config node.yaml

            Exit codes: 0 no check failed, 1 a check failed.
            """) { _folder, _config, _profile, _json };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task<int> RunAsync(ParseResult parsed, CancellationToken cancellation)
    {
        IReadOnlyList<Finding> findings = (parsed.GetValue(_config), parsed.GetValue(_profile)) is (null, null)
            ? await CheckMachineAsync(parsed.GetValue(_folder)!.FullName, cancellation)
            : [
                .. parsed.GetValue(_config) is { } file ? await new ConfigDoctor(cancellation).CheckFileAsync(file) : [],
                .. parsed.GetValue(_profile) is { } name ? await new ConfigDoctor(cancellation).CheckProfileAsync(name) : [],
            ];
        string[] warnedChecks = [.. WarningsOf(findings).Where(DiagnosticSink.Admit).Select(warning => warning.Subject)];
        Facts.Write(parsed, _json, new JsonObject { ["findings"] = new JsonArray([.. findings.Select(f => f.ToJson())]) }, output =>
        {
            foreach (var finding in findings)
            {
                if (finding.Verdict != Verdict.Warn)
                {
                    output.WriteLine(finding);
                }
                else if (warnedChecks.Contains(finding.Name))
                {
                    output.WriteLine($"{finding} {Diagnostic.TagOf(CodeOf(finding).Name)}");
                }
            }
        });
        return findings.Any(f => f.Verdict == Verdict.Fail) ? ExitCode.Failed : ExitCode.Success;
    }

    /// <summary>One diagnostic for each check, which may have several findings.</summary>
    private static IEnumerable<Diagnostic> WarningsOf(IEnumerable<Finding> findings) =>
        from finding in findings
        where finding.Verdict == Verdict.Warn
        group finding.Text by (finding.Name, Code: CodeOf(finding)) into check
        select check.Key.Code.Of(string.Join(' ', check)).Within(check.Key.Name);

    private static DiagnosticCode CodeOf(Finding finding) => finding.IsOptional ? SetupCodes.OptionalToolMissing : SetupCodes.DoctorFinding;

    private static async Task<Finding[]> CheckMachineAsync(string folder, CancellationToken cancellation)
    {
        if (!Directory.Exists(folder))
        {
            throw new CliException($"There is no folder {folder}. Make it, or name another by --folder.");
        }

        string path = CommandContext.Current.Variable("PATH") ?? "";
        return
        [
            MachineChecks.Runtime(), MachineChecks.ByteOrder(BitConverter.IsLittleEndian), MachineChecks.Cores(Environment.ProcessorCount),
            MachineChecks.Memory(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes), MachineChecks.Simd(), MachineChecks.Aes(), MachineChecks.Cryptography(),
            await LoopbackCheck.RunAsync(cancellation), DiskChecks.Space(folder, RunPlace.FreeBytes(folder)), DiskChecks.Sync(folder),
            MachineChecks.Time(DateTime.UtcNow, File.GetLastWriteTimeUtc(Path.Combine(AppContext.BaseDirectory, "demofl.dll"))),
            ToolChecks.Sdk(path), .. ToolChecks.All(path), await CheckSandboxAsync(cancellation),
        ];
    }

    private static async Task<Finding> CheckSandboxAsync(CancellationToken cancellation) =>
        await Sandbox.ObstacleAsync(cancellation) is { } obstacle
            ? Finding.Warn("sandbox", $"{obstacle}; optional, to run a job's code", $"{Sandbox.Remedy()}.") with { IsOptional = true }
            : Finding.Ok("sandbox", "bubblewrap starts, to run a job's code");
}
