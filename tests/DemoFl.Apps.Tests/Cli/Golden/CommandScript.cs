using System.CommandLine.Parsing;
using System.Globalization;
using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>
/// Runs a script's commands with <c>--json</c> in this process, in a copy of the folder Inputs. A line <c>$ COMMAND</c> runs to its end,
/// <c>&amp; COMMAND</c> stays in the background, <c>wait</c> awaits those, and <c>{N}</c> is a free port.
/// </summary>
internal static class CommandScript
{
    private const string Wait = "wait";

    public static bool IsCommand(string line) => line is ['$' or '&', ' ', ..];

    public static string[] ArgumentsOf(string line) => [.. CommandLineParser.SplitCommandLine(line[2..]), "--json"];

    /// <summary>Returns the script with the shape of each command's output below the command.</summary>
    public static async Task<IEnumerable<string>> RunAsync(string[] script)
    {
        using var folder = TemporaryFolder.InMemory();
        TemporaryFolder.Copy(GoldenFile.PathOf("Inputs"), folder.Path);
        CommandSetting.WorkIn(folder.Path);
        CommandSetting.Set("XDG_CONFIG_HOME", folder.Path);
        using var ports = new ReservedPorts(6);
        var steps = new List<Step>();
        try
        {
            foreach (string line in script.Where(line => IsCommand(line) || line == Wait))
            {
                await RunStepAsync(line, ports, steps);
            }
        }
        finally
        {
            steps.ForEach(step => step.Program?.Dispose());
        }

        return steps.SelectMany(step => JsonShape.OfOutput(step.Output).Prepend(step.Line).Append(step.End));
    }

    private static async Task RunStepAsync(string line, ReservedPorts ports, List<Step> steps)
    {
        if (line == Wait)
        {
            await Task.WhenAll(steps.Where(step => step.Line[0] == '&').Select(step => step.Program!.EndAsync().SucceededAsync()));
            steps.Add(new Step(line, Program: null));
            return;
        }

        string filled = Regex.Replace(line, @"\{(\d)\}", m => $"{ports[int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture)]}");
        var program = Demofl.Start(ArgumentsOf(filled));
        steps.Add(new Step(line, program));
        if (line[0] == '&')
        {
            await program.LineAsync(_ => true);
            return;
        }

        var (exitCode, _, error) = await program.EndAsync();
        steps[^1].End = exitCode == ExitCode.Success ? "" : $"exit code {exitCode}: {error.TrimEnd().ReplaceLineEndings(" ")}\n";
    }

    private sealed record Step(string Line, RunningProgram? Program)
    {
        public string Output => string.Concat(Program?.Lines.Select(line => $"{line}\n") ?? []);

        /// <summary>Empty unless the command failed.</summary>
        public string End { get; set; } = "";
    }
}
