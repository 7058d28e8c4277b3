using System.Collections;

namespace DemoFl.Cli.Tests;

/// <summary>
/// The working folder and the environment of the commands and programs that a test starts. A change holds until the calling async method
/// returns, or from a constructor for the whole test. The process, which all tests share, stays as it is.
/// </summary>
internal static class CommandSetting
{
    public static void WorkIn(string folder) => CommandContext.Current = CommandContext.Current with { OwnFolder = folder };

    /// <summary>Sets an environment variable; null removes it.</summary>
    public static void Set(string name, string? value)
    {
        var context = CommandContext.Current;
        var variables = context.OwnVariables?.ToDictionary() ?? VariablesOfProcess();
        variables.Remove(name);
        if (value is not null)
        {
            variables[name] = value;
        }

        CommandContext.Current = context with { OwnVariables = variables };
    }

    private static Dictionary<string, string> VariablesOfProcess() =>
        Environment.GetEnvironmentVariables().Cast<DictionaryEntry>().ToDictionary(entry => $"{entry.Key}", entry => $"{entry.Value}");
}
