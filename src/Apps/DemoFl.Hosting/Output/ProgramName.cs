namespace DemoFl.Hosting.Output;

/// <summary>How a person here calls this program: what a script around it says, else its name.</summary>
internal static class ProgramName
{
    public static string Current => CommandContext.Current.Variable("DEMOFL_COMMAND") is { Length: > 0 } command ? command : "demofl";
}
