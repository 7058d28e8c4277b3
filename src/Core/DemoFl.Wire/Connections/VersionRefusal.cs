using DemoFl.Protocol;
using Google.Rpc;
using Grpc.Core;
using Any = Google.Protobuf.WellKnownTypes.Any;

namespace DemoFl.Wire;

/// <summary>A server's refusal of a node with another version of the protocol. Its text says who must upgrade.</summary>
internal static class VersionRefusal
{
    private const string Cause = "VERSION_UNSUPPORTED";

    /// <summary>The key of the server's version in the refusal's <see cref="ErrorInfo"/>.</summary>
    private const string VersionKey = "protocol_version";

    private static uint Own => JoinStatement.CurrentVersion;

    private static string Release => typeof(VersionRefusal).Assembly.GetName().Version!.ToString(3);

    /// <summary>The server's reply to a join request with that version.</summary>
    public static RpcException Of(uint nodeVersion)
    {
        string remedy =
            nodeVersion < Own
                ? $"Upgrade the node to the server's release, DemoFl {Release}"
                : $"Ask the server's operator to upgrade it from DemoFl {Release} to the node's release";
        var info = new ErrorInfo { Domain = "demofl", Reason = Cause };
        info.Metadata[VersionKey] = $"{Own}";
        var status = new Google.Rpc.Status
        {
            Code = (int)StatusCode.FailedPrecondition,
            Message = $"Not admitted: the node speaks protocol version {nodeVersion}, and the server {Own}. {remedy}.",
            Details = { Any.Pack(info) },
        };
        return status.ToRpcException();
    }

    /// <summary>The text for a node's owner; null if the failure has another cause.</summary>
    public static string? TextOf(RpcException failure)
    {
        if (failure.GetRpcStatus()?.GetDetail<ErrorInfo>() is not { Reason: Cause } info)
        {
            return null;
        }

        if (info.Metadata.ContainsKey(VersionKey))
        {
            return failure.Status.Detail;
        }

        // A server that states no version is behind, and its own text does not say who must upgrade.
        return $"Not admitted: the server does not speak protocol version {Own}. "
            + $"Ask the server's operator to upgrade it to this node's release, DemoFl {Release}.";
    }
}
