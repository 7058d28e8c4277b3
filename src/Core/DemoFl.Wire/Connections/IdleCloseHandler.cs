namespace DemoFl.Wire.Connections;

/// <summary>
/// A server closes a connection that has no session after a minute, and a call can be sent at that moment. Such a connection is used to
/// poll health and status. Those calls change nothing, so they are sent once more, on a new connection.
/// </summary>
internal sealed class IdleCloseHandler(HttpMessageHandler inner) : DelegatingHandler(inner)
{
    private volatile bool _wasAnswered;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A server that has never answered may be rejecting the client's certificate, which the caller diagnoses.
        bool mayRepeat = _wasAnswered && IsPoll(request);
        try
        {
            var response = await base.SendAsync(request, cancellationToken);
            _wasAnswered = true;
            return response;
        }
        catch (HttpRequestException e) when (mayRepeat && e.InnerException is IOException)
        {
            return await base.SendAsync(request, cancellationToken);
        }
    }

    private static bool IsPoll(HttpRequestMessage request) =>
        request.RequestUri?.AbsolutePath is "/grpc.health.v1.Health/Check" or "/demofl.v1.Coordinator/GetStatus";
}
