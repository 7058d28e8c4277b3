using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Cli.Tests.Code;

/// <summary>A party that joins a run without declaring <c>code_terms</c>, like one of release 7, and then does nothing.</summary>
internal sealed class EarlierParty : IDisposable
{
    private readonly IdentityKey _key = IdentityKey.Create();
    private readonly GrpcChannel _channel;
    private readonly AsyncDuplexStreamingCall<NodeFrame, ServerFrame> _control;

    public EarlierParty(Uri server)
    {
        _channel = GrpcChannel.ForAddress(server);
        _control = new V1.Coordinator.CoordinatorClient(_channel).Attend();
    }

    public async Task JoinAsync(string name)
    {
        var incarnation = new Incarnation(7);
        var request = new JoinRequest
        {
            ProtocolVersion = JoinStatement.CurrentVersion,
            Incarnation = Field.Of(incarnation),
            Credentials = Records.ToWire(new Protocol.Credentials(name, _key.PublicKey, default)),
            KnowsCode = true,
            Subjects = true,
            RoundDetails = true,
            AdaptiveTables = true,
        };
        var challenge = (await AskAsync(new NodeFrame { Join = request })).Challenge;
        var run = Field.Run(challenge.Run, "run");
        var self = new NodeId(new Hash256(_key.Id.Span));
        var statement = new JoinStatement(
            JoinStatement.CurrentVersion,
            run,
            Field.Hash(challenge.Challenge, "challenge"),
            default,
            self,
            incarnation
        );
        var proof = new JoinProof { Signature = Field.Of(_key.Sign(JoinStatement.Domain, statement.Statement())) };
        Assert.NotNull((await AskAsync(new NodeFrame { Proof = proof })).Accepted);
    }

    public void Dispose()
    {
        _control.Dispose();
        _channel.Dispose();
        _key.Dispose();
    }

    private async Task<ServerFrame> AskAsync(NodeFrame frame)
    {
        await _control.RequestStream.WriteAsync(frame);
        Assert.True(await _control.ResponseStream.MoveNext().WaitAsync(Timeouts.Hang));
        return _control.ResponseStream.Current;
    }
}
