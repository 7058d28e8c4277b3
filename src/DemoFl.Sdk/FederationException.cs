namespace DemoFl.Sdk;

/// <summary>A call has failed. The message gives the cause and the remedy, and a trainer's exception is the inner one.</summary>
public sealed class FederationException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>Whether the same call may succeed later, as when no server answers or a port is in use.</summary>
    public bool IsTransient { get; init; }
}
