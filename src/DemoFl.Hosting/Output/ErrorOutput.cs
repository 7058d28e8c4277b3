namespace DemoFl.Hosting.Output;

/// <summary>The writer of the hosts' warnings: standard error, unless a program that embeds them has set its own for one call.</summary>
internal static class ErrorOutput
{
    private static readonly AsyncLocal<TextWriter> OfCall = new();

    public static TextWriter Current
    {
        get => OfCall.Value ?? Console.Error;
        set => OfCall.Value = value;
    }
}
