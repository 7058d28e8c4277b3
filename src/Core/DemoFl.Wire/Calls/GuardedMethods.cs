using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace DemoFl.Wire;

/// <summary>
/// Wraps generated gRPC methods: <see cref="MessageGuard"/> validates each received message before parsing, and vector transfers are read
/// into <see cref="PooledPieces"/>. Wrappers are cached, because a channel retains every method it is given. Thread-safe.
/// </summary>
internal static class GuardedMethods
{
    private static readonly ConcurrentDictionary<IMethod, IMethod> Made = new(ReferenceEqualityComparer.Instance);

    /// <summary>The guarded method, with the same wire format.</summary>
    public static Method<TRequest, TResponse> Of<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class =>
        (Method<TRequest, TResponse>)Made.GetOrAdd(method, static generated => Make((Method<TRequest, TResponse>)generated));

    private static Method<TRequest, TResponse> Make<TRequest, TResponse>(Method<TRequest, TResponse> method)
    {
        // Pool only for transfers: other messages are small and may be long-lived, so a buffer each would be wasteful.
        bool isTransfer = method.Type is MethodType.ClientStreaming or MethodType.ServerStreaming;
        return new Method<TRequest, TResponse>(
            method.Type,
            method.ServiceName,
            method.Name,
            Of(method.RequestMarshaller, isTransfer),
            Of(method.ResponseMarshaller, isTransfer)
        );
    }

    private static Marshaller<T> Of<T>(Marshaller<T> marshaller, bool isTransfer)
    {
        var parser = (isTransfer ? PooledPieces.Marshaller<T>() : null) ?? marshaller;
        return Type<T>.Descriptor is { } type
            ? new Marshaller<T>(parser.ContextualSerializer, received => Read(type, parser, received))
            : parser;
    }

    private static T Read<T>(MessageDescriptor type, Marshaller<T> parser, DeserializationContext received)
    {
        try
        {
            return MessageGuard.Holds(type, received.PayloadAsReadOnlySequence())
                ? parser.ContextualDeserializer(received)
                : throw Malformed(type);
        }
        catch (InvalidProtocolBufferException)
        {
            throw Malformed(type);
        }
    }

    /// <summary>Uses a status that callers do not retry.</summary>
    private static RpcException Malformed(MessageDescriptor type) =>
        new(new Status(StatusCode.Internal, $"The bytes are not a {type.Name}."));

    /// <summary>Caches a protobuf message type's descriptor; null for other types.</summary>
    private static class Type<T>
    {
        public static readonly MessageDescriptor? Descriptor = typeof(T).IsAssignableTo(typeof(IMessage))
            ? ((IMessage)RuntimeHelpers.GetUninitializedObject(typeof(T))).Descriptor
            : null;
    }
}
