namespace DemoFl.Hosting.Output;

/// <summary>The writer of the hosts' refusals and news: standard error, unless an embedding program sets its own for a call.</summary>
internal static class ErrorOutput
{
    private static readonly AsyncLocal<TextWriter> OfCall = new();

    public static TextWriter Current
    {
        get => OfCall.Value ?? Console.Error;
        set => OfCall.Value = value;
    }
}
