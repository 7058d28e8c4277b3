namespace DemoFl.Wire.Connections;

/// <summary>Carries the diagnosis behind a status set by <see cref="NonGrpcResponseHandler"/>.</summary>
internal sealed class NonGrpcResponseException(ProxyFailure failure) : Exception(failure.Reason)
{
    public ProxyFailure Failure { get; } = failure;
}
