using DemoFl.CommandHost;

namespace DemoFl.Cli.Tests;

/// <summary>A stand-in for the program, whose commands run in this process. For scripts whose subject is not the program's start.</summary>
internal static class HostedProgram
{
    private static readonly Lazy<string> Address = new(Listen);

    /// <summary>The words that start it.</summary>
    public static string Line =>
        $"{Interpreter.Path} -IS -Xutf8 {Path.Combine(Interpreter.Tools, "harness", "hosted_program.py")} {Address.Value}";

    /// <summary>Makes the Python package start it, as long as a change of the <see cref="CommandSetting"/> holds.</summary>
    public static void Use() => CommandSetting.Set("DEMOFL", Line);

    private static string Listen()
    {
        var folder = new TemporaryFolder();
        AppDomain.CurrentDomain.ProcessExit += (_, _) => folder.Dispose();
        _ = CommandServer.ServeAsync(folder["socket"]);
        return folder["socket"];
    }
}
