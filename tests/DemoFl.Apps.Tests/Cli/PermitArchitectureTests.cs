using System.Reflection;
using DemoFl.Consent;
using DemoFl.V1;
using Google.Protobuf.Reflection;

namespace DemoFl.Cli.Tests;

/// <summary>Nothing derived from a dataset reaches the network without a <see cref="Permit"/>. Read from the compiled assemblies.</summary>
public sealed class PermitArchitectureTests
{
    private static readonly ILookup<string, string> Callers = CompiledCalls.In(
        ArchitectureTests
            .Allowed.Select(row => Assembly.Load(row.Data.Item1))
            .Union([typeof(Permit).Assembly])
            .SelectMany(assembly => assembly.GetTypes())
            .Where(type => type.Namespace != typeof(NodeFrame).Namespace)
    );

    /// <summary>The calls whose request can hold a vector, or an envelope with a share.</summary>
    private static readonly string[] CallsWithData =
    [
        "Coordinator.SubmitVector",
        "Relay.Link",
        "Relay.Send",
        "Institution.Speak",
        "Institution.Carry",
    ];

    private static readonly string[] CallsWithoutData =
    [
        // Control messages, whose kinds are listed below, and downloads.
        "Coordinator.Attend",
        "Coordinator.StandBy",
        "Coordinator.Heartbeat",
        "Coordinator.FetchModel",
        "Coordinator.FetchParties",
        "Coordinator.VectorState",
        "Coordinator.GetStatus",
        "Institution.Consider",
        "Institution.Recall",
        "Rosters.Publish",
        // It serves aggregates, and the gradients that have entered a ledger's pool by VectorPool.Own.
        "Institution.Fetch",
        // Analysts, operators and a server's strategy have no dataset.
        "Jobs.List",
        "Jobs.Show",
        "Jobs.Stop",
        "Jobs.Follow",
        "Jobs.Upload",
        "Jobs.Download",
        "Jobs.Retry",
        "Jobs.Resume",
        "Jobs.Delete",
        "Jobs.Drive",
        "Jobs.Projects",
        "AccessTokens.Create",
        "AccessTokens.List",
        "AccessTokens.Revoke",
        "Strategy.Step",
        // A trainer is the owner's own process, and its reply comes to the node.
        "Trainer.Describe",
        "Trainer.Train",
        "Trainer.TrainShared",
    ];

    /// <summary>The methods that make a message with data, or pass on whatever they get. Each of their callers is checked.</summary>
    private static readonly string[] Carriers =
    [
        "VectorPiece..ctor",
        "JointPiece..ctor",
        "SeedContents.ToBytes",
        "VectorStreams.SendAsync",
        "ServerSession.ForwardAsync",
        "ICourier.SendAsync",
        "RelayCourier.SendAsync",
        "DirectCourier.SendAsync",
        "Passage..ctor",
        "PeerLink.Carry",
        "DirectCourier.TrySendAsync",
        "DirectCourier.WriteAsync",
        "Holder.Contribute",
        "VectorPool.Own",
        "ILedgerWays.Offer",
        "NodeReports.Hold",
    ];

    /// <summary>The callers that need no permit, with the reason.</summary>
    private static readonly Dictionary<string, string> Exempt = new()
    {
        ["PeerMail.SendAsync"] = "sends the protocol's messages, and the seed that RoundTasks.Reseal has sealed",
        ["KeeperDelivery.SendAsync"] = "sends the protocol's messages, and the pieces that KeeperDelivery.Pieces has sealed",
        ["RelayCourier..ctor"] = "opens the stream that only RelayCourier.SendAsync feeds",
        ["PeerLink.RunAsync"] = "opens the stream between institutions, on which only a Passage holds data",
        ["InstitutionService.TakeAsync"] = "relays another institution's sealed passages",
        ["PeerNetwork.Refuse"] = "returns another institution's sealed passage",
        ["VectorPieces.Of"] = "belongs to the demonstration of an attack, which has no network",
        ["NodeReports.CheckedHold"] = "bounds a hold that the server has received",
        ["LedgerNode.Say"] = "offers again what is in the pool",
    };

    [Fact]
    public void EveryRpc_IsClassified()
    {
        var files = typeof(NodeFrame).Assembly.GetTypes().Where(type => type.Name.EndsWith("Reflection", StringComparison.Ordinal));
        var services = files.SelectMany(file => ((FileDescriptor)file.GetProperty("Descriptor")!.GetValue(null)!).Services);
        var calls = services.SelectMany(service => service.Methods).Select(call => $"{call.Service.Name}.{call.Name}");

        Assert.Equal(CallsWithData.Concat(CallsWithoutData).Order(), calls.Order());
    }

    /// <summary>A new kind of message on an open stream is a new route too. One with data also belongs in <see cref="Carriers"/>.</summary>
    [Fact]
    public void EveryMessageOfANode_IsClassified()
    {
        string[] toServer =
        [
            "join",
            "proof",
            "recommendation",
            "offer_made",
            "keys_established",
            "vector_delivered",
            "declined",
            "holdings_reported",
            "digests_reported",
            "digest_signed",
            "leader_refused",
            "replacement_agreed",
            "resealed",
            "holder_silent",
            "voted",
            "report",
            "model_received",
            "availability",
            "ready",
            "held_out_seen",
            "roster_standing",
        ];
        string[] toPeers = ["confirm", "announcement", "acknowledgement", "digest", "affirmation", "affirmation_receipt", "holdings_share"];
        string[] withData = ["vector_piece", "seed", "joint_piece"];

        Assert.Equal(toServer.Order(), FieldsOf(NodeFrame.Descriptor));
        Assert.Equal(toPeers.Concat(withData).Order(), FieldsOf(PeerContent.Descriptor));
    }

    [Fact]
    public void EverySenderOfData_RequiresAPermit()
    {
        var stubs = CallsWithData.Select(call => call.Replace(".", "Client.", StringComparison.Ordinal));
        string[] routes = [.. stubs, .. stubs.Select(stub => $"{stub}Async"), .. Carriers];
        string[] senders = [.. routes.SelectMany(route => Callers[route]).Except(Carriers).Except(Callers["Permit.Require"])];
        string message =
            $"No permit: {string.Join(", ", senders.Except(Exempt.Keys))}. Needlessly exempt: "
            + string.Join(", ", Exempt.Keys.Except(senders));

        Assert.True(senders.ToHashSet().SetEquals(Exempt.Keys), message);
        Assert.All(Carriers, carrier => Assert.True(Callers.Contains(carrier) || Callers.Any(of => of.Contains(carrier)), carrier));
    }

    [Fact]
    public void Permit_IsMadeOnlyAfterTheGatesChecks()
    {
        Assert.All(typeof(Permit).GetConstructors(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic), IsPrivate);
        string[] checks = ["AnswerGate.Charge", "AnswerGate.ChargeBlock", "AnswerGate.Record"];
        Assert.Equal(Callers["Permit..ctor"].Order(), checks.SelectMany(check => Callers[check]).Distinct().Order());

        static void IsPrivate(ConstructorInfo constructor) => Assert.True(constructor.IsPrivate);
    }

    /// <summary>A gate without the owner's rules would permit anything.</summary>
    [Fact]
    public void Gate_IsMadeOnlyWhereTheOwnersRulesAreKnown()
    {
        string[] makers = ["AnswerGate.get_WithoutOwner", "InstitutionCommand.RunAsync", "NodeGate.Of"];

        Assert.Equal(makers, Callers["AnswerGate..ctor"].Order());
        Assert.Equal(["LedgerInstitution.RunAsync", "LedgerNodeSettings..ctor"], Callers["AnswerGate.get_WithoutOwner"].Order());
    }

    private static IEnumerable<string> FieldsOf(MessageDescriptor message) =>
        message.Fields.InDeclarationOrder().Select(field => field.Name).Order();
}
