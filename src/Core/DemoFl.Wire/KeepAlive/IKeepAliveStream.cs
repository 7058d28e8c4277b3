namespace DemoFl.Wire;

/// <summary>A stream as <see cref="KeepAlives"/> sees it.</summary>
internal interface IKeepAliveStream
{
    /// <summary>Sends a keep-alive, unless a write is in progress or happened within <paramref name="fresh"/>. Does not block.</summary>
    void SendKeepAlive(TimeSpan fresh);
}
