using System.Diagnostics;

namespace DemoFl.Diagnostics;

/// <summary>Describes child processes.</summary>
internal static class StartInfo
{
    /// <summary>A program that inherits the environment and the working folder of the running command.</summary>
    public static ProcessStartInfo Of(string program, IEnumerable<string> arguments)
    {
        var context = CommandContext.Current;
        var start = new ProcessStartInfo(program, arguments) { WorkingDirectory = context.OwnFolder };
        if (context.OwnVariables is { } variables)
        {
            start.Environment.Clear();
            foreach (var (name, value) in variables)
            {
                start.Environment[name] = value;
            }
        }

        return start;
    }
}
