using DemoFl.Identity;
using DemoFl.Node.Connections;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;

namespace DemoFl.Cli.Tests.Errors;

public sealed class RenewedCertificateTests
{
    [Fact]
    public async Task FaultOf_AnotherCallHasReplacedTheChannel_BlamesNoGateway()
    {
        using var authority = FederationAuthority.CreateAuthority("ca", TimeSpan.FromDays(9), DateTimeOffset.UtcNow);
        using var first = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(1), DateTimeOffset.UtcNow);
        using var renewed = FederationAuthority.IssueServer(authority, ["127.0.0.1"], TimeSpan.FromDays(2), DateTimeOffset.UtcNow);
        await using var server = new TlsStub(first);
        using var connection = new ServerConnection(new Uri(server.Address), authority);
        var bound = connection.Current;
        await FailureOnAsync(bound.Channel);

        server.Show(renewed);
        var failure = await FailureOnAsync(bound.Bulk);

        Assert.NotSame(bound, connection.Current);
        Assert.Null(FirstContact.FaultOf(connection, failure, again: false));
    }

    private static Task<RpcException> FailureOnAsync(GrpcChannel channel) =>
        Assert.ThrowsAsync<RpcException>(() => new Health.HealthClient(channel).CheckAsync(new HealthCheckRequest()).ResponseAsync);
}
