using System.CommandLine.Parsing;
using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using DemoFl.Cli.Tests.Hosts;

namespace DemoFl.Cli.Tests.Golden;

/// <summary>
/// Runs a script's commands with <c>--json</c> in this process, in a copy of the folder Inputs. A line <c>$ COMMAND</c> runs to its end,
/// <c>&amp; COMMAND</c> stays in the background, <c>wait</c> awaits those, and <c>{N}</c> is a free port.
/// </summary>
internal static class CommandScript
{
    private const string Wait = "wait";
    private const string ProfileHome = "XDG_CONFIG_HOME";

    private static readonly AsyncLocal<Step> Current = new();

    public static bool IsCommand(string line) => line is ['$' or '&', ' ', ..];

    public static string[] ArgumentsOf(string line) => [.. CommandLineParser.SplitCommandLine(line[2..]), "--json"];

    /// <summary>Returns the script with the shape of each command's output below the command.</summary>
    public static async Task<IEnumerable<string>> RunAsync(string[] script)
    {
        Step[] steps = [.. script.Where(line => IsCommand(line) || line == Wait).Select(line => new Step(line))];
        using var folder = TemporaryFolder.InMemory();
        TemporaryFolder.Copy(GoldenFile.PathOf("Inputs"), folder.Path);
        string directory = Environment.CurrentDirectory;
        string? profiles = Environment.GetEnvironmentVariable(ProfileHome);
        try
        {
            Environment.CurrentDirectory = folder.Path;
            Environment.SetEnvironmentVariable(ProfileHome, folder.Path);
            await RunStepsAsync(steps);
        }
        finally
        {
            Environment.CurrentDirectory = directory;
            Environment.SetEnvironmentVariable(ProfileHome, profiles);
        }

        return steps.SelectMany(step => JsonShape.OfOutput(step.Output.ToString()).Prepend(step.Line).Append(step.End));
    }

    private static async Task RunStepsAsync(Step[] steps)
    {
        using var ports = new ReservedPorts(6);
        await using var console = new SharedConsole();
        Console.SetOut(new StepOutput());
        var background = new List<Task>();
        foreach (var step in steps)
        {
            Current.Value = step;
            string line = Regex.Replace(step.Line, @"\{(\d)\}", m =>
                $"{ports[int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture)]}"
            );
            if (line == Wait)
            {
                await console.SucceedAsync([.. background]);
            }
            else if (line[0] == '&')
            {
                background.Add(console.Start(ArgumentsOf(line)));
                await console.SucceedAsync(step.HasPrinted.Task);
            }
            else
            {
                int earlier = console.Lines.Count;
                int exitCode = await CommandLine.InvokeAsync(ArgumentsOf(line)).WaitAsync(Started.Patience);
                step.End = exitCode == ExitCode.Success ? "" : $"exit code {exitCode}: {string.Join(' ', console.Lines.Skip(earlier))}\n";
            }
        }
    }

    private sealed record Step(string Line)
    {
        public StringBuilder Output { get; } = new();

        /// <summary>Empty unless the command failed.</summary>
        public string End { get; set; } = "";

        public TaskCompletionSource HasPrinted { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    /// <summary>Keeps apart the output of commands that run side by side.</summary>
    private sealed class StepOutput : TextWriter
    {
        public override Encoding Encoding => Encoding.UTF8;

        public override void Write(char value)
        {
            Current.Value?.Output.Append(value);
            Current.Value?.HasPrinted.TrySetResult();
        }
    }
}
