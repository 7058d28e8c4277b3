namespace DemoFl.Relay.Peers;

/// <summary>Kestrel's HTTP/2 exceptions are internal, so their error code is available only in their text.</summary>
internal static class KestrelErrors
{
    public static bool IsExcessiveLoad(Exception? error) => error?.Message.Contains("ENHANCE_YOUR_CALM", StringComparison.Ordinal) == true;
}
