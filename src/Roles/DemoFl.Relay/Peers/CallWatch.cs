using System.Globalization;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace DemoFl.Relay.Peers;

/// <summary>
/// Around every call on the gRPC port: limits the calls of those who have not joined, lets through what the caller may call, and tells the audit of each
/// call that the server refused or ended, whoever in the server did.
/// </summary>
internal sealed class CallWatch(HostLimits limits, AccessGate access, AuditLog audit)
{
    private const string StatusHeader = "grpc-status";
    private const string MessageHeader = "grpc-message";
    private const string GrpcContentType = "application/grpc";

    private readonly AddressQuota _unjoinedCalls = new(limits.MaxUnjoinedCalls, limits.MaxUnjoinedCallsPerAddress);

    public async Task RunAsync(HttpContext http, RequestDelegate next)
    {
        var connection = http.Features.GetRequiredFeature<PeerConnection>();
        var origin = new CallOrigin(connection, _unjoinedCalls);
        http.Items[CallOrigin.Key] = origin;
        http.Response.Headers[VersionHeader.Name] = VersionHeader.Value;
        connection.CallBegan();
        try
        {
            if (origin.Begin() is { } full)
            {
                Refuse(http, new RpcException(new Status(StatusCode.ResourceExhausted, $"{full} are open without a session")));
            }
            else if (access.Refusal(http, origin) is { } refusal)
            {
                Refuse(http, refusal);
            }
            else
            {
                await next(http);
            }
        }
        finally
        {
            origin.Close();
            bool hasLeft = http.RequestAborted.IsCancellationRequested || WasResetEarly(http);
            var ending = origin.Ending ?? EndingOf(http, hasLeft);
            connection.CallEnded(abandoned: ending is null && hasLeft);
            if (ending is { } told)
            {
                var refused = new AuditEvent(told.Kind, connection.Peer, origin.Session, http.Request.Path.Value ?? "", told.Reason);
                audit.Record(refused with { IsExpected = origin.IsRefusalExpected }, connection.Address);
            }
        }
    }

    /// <summary>Null for calls that went well, or that their caller or the other end of the relay ended.</summary>
    private static (AuditKind Kind, string Reason)? EndingOf(HttpContext http, bool hasLeft)
    {
        if (Value(http, StatusHeader) is not { } text || !int.TryParse(text, CultureInfo.InvariantCulture, out int number))
        {
            return http.Response.StatusCode >= StatusCodes.Status400BadRequest ? (AuditKind.ProtocolViolation, $"HTTP status {http.Response.StatusCode}") : null;
        }

        // Unknown is also what a service's surprise at the caller's leaving becomes.
        return (StatusCode)number is var code && code is StatusCode.OK or StatusCode.Cancelled or StatusCode.Unavailable
            || (code == StatusCode.Unknown && hasLeft)
            ? null
            : (KindOf(code), Uri.UnescapeDataString(Value(http, MessageHeader) ?? code.ToString()));
    }

    /// <summary>A reset fails the request's body at once, whereas RequestAborted can follow after the call has ended.</summary>
    private static bool WasResetEarly(HttpContext http)
    {
        if (!Enum.TryParse(Value(http, StatusHeader), out StatusCode code) || code != StatusCode.Unknown)
        {
            return false;
        }

        try
        {
            if (http.Request.BodyReader.TryRead(out var read))
            {
                http.Request.BodyReader.AdvanceTo(read.Buffer.Start);
            }

            return false;
        }
        catch (Exception e) when (e is IOException or InvalidOperationException or OperationCanceledException)
        {
            return e is IOException and not BadHttpRequestException;
        }
    }

    public static AuditKind KindOf(StatusCode code) => code switch
    {
        StatusCode.ResourceExhausted => AuditKind.LimitReached,
        StatusCode.DeadlineExceeded => AuditKind.DeadlineExpired,
        StatusCode.Internal or StatusCode.Unimplemented or StatusCode.Unknown => AuditKind.ProtocolViolation,
        _ => AuditKind.MessageRefused,
    };

    private static string? Value(HttpContext http, string name)
    {
        if (http.Response.Headers.TryGetValue(name, out var header))
        {
            return header;
        }

        return http.Features.Get<IHttpResponseTrailersFeature>()?.Trailers.TryGetValue(name, out var trailer) == true ? trailer : (string?)null;
    }

    private static void Refuse(HttpContext http, RpcException refusal)
    {
        if (http.Request.ContentType?.StartsWith(GrpcContentType, StringComparison.OrdinalIgnoreCase) != true)
        {
            // To anything else, 200 would say that all is well.
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return;
        }

        http.Response.ContentType = GrpcContentType;
        http.Response.Headers[StatusHeader] = ((int)refusal.StatusCode).ToString(CultureInfo.InvariantCulture);
        http.Response.Headers[MessageHeader] = refusal.Status.Detail;
        foreach (var detail in refusal.Trailers)
        {
            http.Response.Headers[detail.Key] = detail.IsBinary ? Convert.ToBase64String(detail.ValueBytes) : detail.Value;
        }
    }
}
