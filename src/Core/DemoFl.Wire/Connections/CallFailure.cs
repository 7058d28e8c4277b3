using System.Net.Sockets;
using System.Security.Authentication;
using Google.Rpc;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>Why a call never reached a server, in a few words for a person.</summary>
internal static class CallFailure
{
    /// <summary>The failure and everything that caused it, outermost first.</summary>
    public static IEnumerable<Exception> Causes(Exception? failure)
    {
        for (var cause = failure; cause is not null; cause = cause.InnerException)
        {
            yield return cause;
        }
    }

    /// <summary>
    /// Whether trying again may help: the server said so, or the connection failed and nobody said anything. What failed in between has one of several statuses.
    /// </summary>
    public static bool MayPass(RpcException failure) => failure.StatusCode == StatusCode.Unavailable
        || (failure.Status.DebugException is not null && failure.StatusCode is StatusCode.Internal or StatusCode.ResourceExhausted);

    /// <summary>Whether a server that was there ended the connection instead of answering; one that is slow has not.</summary>
    public static bool IsHangUp(RpcException failure) => failure.StatusCode != StatusCode.DeadlineExceeded && failure.InnerException is not null
        && Causes(failure).OfType<SocketException>().All(e => e.SocketErrorCode != SocketError.ConnectionRefused);

    /// <summary>Whether the server is there and well, and has no run now.</summary>
    public static bool HasNoRun(RpcException failure) => failure.StatusCode == StatusCode.Unavailable && failure.GetRpcStatus()?.GetDetail<ErrorInfo>() is { Reason: "NOT_COORDINATOR" };

    /// <summary>Whether the server's job is merely for other sites.</summary>
    internal static bool IsNotASite(RpcException? failure) => failure?.GetRpcStatus()?.GetDetail<ErrorInfo>()?.Reason == "NOT_A_SITE";

    /// <summary>Whether the server refused what it will take later, as it is.</summary>
    public static bool SaysWhenToRetry(RpcException failure) => failure.GetRpcStatus()?.GetDetail<RetryInfo>() is not null;

    /// <summary>What the network or the server said, without full stop.</summary>
    public static string Reason(RpcException failure) =>
        (Causes(failure).OfType<SocketException>().FirstOrDefault()?.Message
            ?? Causes(failure).OfType<AuthenticationException>().FirstOrDefault()?.Message
            ?? (failure is { StatusCode: StatusCode.DeadlineExceeded, Status.Detail: "" } ? "nothing came in time" : failure.Status.Detail)).TrimEnd('.');
}
