namespace DemoFl.Interop.Tests;

/// <summary>
/// Third-party gRPC clients query health, status and jobs, and try to join without a proof, which is rejected with a reason.
/// </summary>
[Slow]
public sealed class OtherClientsTests
{
    private const string Python = "/usr/bin/python3";

    [PeerTheory(Python, "-c", "import grpc, google.protobuf")]
    [InlineData(false)]
    [InlineData(true)]
    public Task Grpcio_AsksOurServers_UnderstandsThem(bool tls) =>
        AssertUnderstandsAsync(tls, Python, Path.Combine(AppContext.BaseDirectory, "Python", "client.py"));

    [PeerTheory("node", "-e", "require('@grpc/grpc-js'); require('@grpc/proto-loader')")]
    [InlineData(false)]
    [InlineData(true)]
    public Task GrpcJs_AsksOurServers_UnderstandsThem(bool tls) =>
        AssertUnderstandsAsync(tls, "node", Path.Combine(Peer.NodeFolder, "client.js"));

    private static async Task AssertUnderstandsAsync(bool tls, string program, string script)
    {
        await using var servers = await Servers.StartAsync(tls, job: "first");
        string output = await Peer.RunAsync(program, [script, .. servers.Arguments]).SucceededAsync();

        // Serving, a run of seven rounds, the job, and Unauthenticated with its cause.
        Assert.Equal("1 7 first 16 demofl PROOF_INVALID", output.Trim());
    }
}
