using System.Buffers;
using Grpc.Core;

namespace DemoFl.Wire.Tests;

/// <summary>The bytes of a message, as gRPC hands them to a marshaller.</summary>
internal sealed class Received(ReadOnlySequence<byte> message) : DeserializationContext
{
    public override int PayloadLength => (int)message.Length;

    public override byte[] PayloadAsNewBuffer() => message.ToArray();

    public override ReadOnlySequence<byte> PayloadAsReadOnlySequence() => message;
}
