using Google.Protobuf;

namespace DemoFl.Wire;

/// <summary>A keep-alive is an empty message of the stream's type.</summary>
internal static class KeepAliveMessage
{
    /// <summary>Whether the message is a keep-alive. A message with unknown fields is not.</summary>
    public static bool IsKeepAlive<T>(this T message)
        where T : class, IMessage<T>, new() => message.Equals(Of<T>.Value);

    internal static class Of<T>
        where T : class, IMessage<T>, new()
    {
        public static readonly T Value = new();
    }
}
