using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Relay.Access;
using DemoFl.Relay.Audit;
using DemoFl.Coordinator;
using DemoFl.Relay.Hosting;
using DemoFl.Relay.Peers;
using DemoFl.Relay.Presence;
using DemoFl.Coordinator.Sessions;
using DemoFl.Coordinator.Vectors;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Services;

/// <summary>The coordinator's side of the wire: admits nodes, pumps their control streams, moves vectors.</summary>
internal sealed class CoordinatorService(
    JoinHandshake handshake, DuplicateKeyCheck copies, SessionTable sessions, CoordinatorLoop loop, HeartbeatPump heartbeats, VectorTransfer transfer, VectorIntake vectors,
    TrafficMeter traffic, KeepAlives keepAlives, AuditLog audit, NodePresence presence, FinalModelDelivery finalModel,
    ILogger<CoordinatorService> logger) : V1.Coordinator.CoordinatorBase
{
    /// <summary>For a node to take the last frames and leave: cutting its stream off would throw them away.</summary>
    private static readonly TimeSpan FarewellPatience = TimeSpan.FromSeconds(3);

    private readonly BroadcastThrottle _longFrames = new(atOnce: 64, TimeSpan.FromSeconds(1));
    private readonly DigestVerifier _digests = new();

    /// <summary>Null without a roster.</summary>
    public RosterWatch? Roster { get; init; }

    /// <summary>Whether the logs must not say which setting of the job rules a node out.</summary>
    public bool IsRestricted { get; init; }

    public override async Task Attend(IAsyncStreamReader<NodeFrame> requests, IServerStreamWriter<ServerFrame> responses, ServerCallContext context)
    {
        if (loop.LastWord?.RunSuspended is not null)
        {
            throw new RpcException(new Grpc.Core.Status(StatusCode.Unavailable, "The run is interrupted; join again when it continues."));
        }

        var session = await AdmitAsync(requests, responses, context);
        var welcome = new ServerFrame { Accepted = loop.Welcome(session) };
        welcome.Accepted.Preview = session.Previews;

        // Where nothing is trained, a node has nothing to read first, and stays.
        if (session.Previews || (session.OnlyLooks && loop.Definition.HasWeights))
        {
            traffic.Count(Traffic.ControlDown, welcome);
            await Answer.SendingAsync(context, () => responses.WriteAsync(session.ViewOf(welcome), context.CancellationToken));
            return;
        }

        Log.NodeJoined(logger, session.Credentials.Name, session.Node);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        await using var kept = new KeptStream<ServerFrame>(
            keepAlives, responses, frame => traffic.Count(Traffic.ControlDown, frame), ended.Token);

        // Before any broadcast can reach the session.
        session.Send(welcome);
        sessions.Add(session);
        Roster?.Check(session);
        presence.Joined(session.Node);
        if (loop.LastWord is { } word)
        {
            session.Send(word);
            session.Close();
        }

        await loop.PostAsync(session.ToArrival());
        var reading = Answer.ReadingAsync(context, () => ReadAsync(session, requests, context, ended.Token));
        var writing = Answer.SendingAsync(context, () => WriteAsync(session, kept, ended.Token));
        finalModel.Add(session, kept, ended.Token);
        try
        {
            await await Task.WhenAny(reading, writing);
        }
        finally
        {
            // A node that sees its calls end must find the session gone.
            bool wasCurrent = sessions.Remove(session);
            session.Close();
            finalModel.Remove(session);
            if (wasCurrent)
            {
                await loop.PostAsync(new CoordinatorInput.NodeDeparted(session.Node, session.Incarnation, session.Number));
            }

            Log.NodeLeft(logger, session.Credentials.Name, session.Node);

            // Where this server has dropped the run without a word, the end of the stream is all that tells a node to go elsewhere.
            bool isDropped = sessions.IsOver && loop.LastWord is null;
            await Task.WhenAny(reading, Task.Delay(isDropped ? TimeSpan.Zero : FarewellPatience, context.CancellationToken));
            await ended.CancelAsync();
            // The first of the two to end has decided how the call ends.
            await Task.WhenAll(reading, writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    public override Task Heartbeat(
        IAsyncStreamReader<BeatAnswered> requestStream, IServerStreamWriter<Beat> responseStream, ServerCallContext context) =>
        Answer.ReadingAsync(context, () => heartbeats.RunAsync(CallOrigin.SessionOf(context, sessions), requestStream, responseStream, context));

    public override Task FetchModel(ModelRequest request, IServerStreamWriter<VectorFrame> responseStream, ServerCallContext context) =>
        Answer.SendingAsync(context, async () =>
        {
            var (session, named) = (CallOrigin.SessionOf(context, sessions), new Round(request.Round));
            if (!session.HasData)
            {
                throw new RpcException(new Grpc.Core.Status(StatusCode.PermissionDenied, "A node without data gets no model."));
            }

            if (!request.File.IsEmpty)
            {
                await transfer.SendFileAsync(named, Field.Hash(request.File, "file"), responseStream, context.CancellationToken);
                return;
            }

            Hash256? known = request.Known.IsEmpty ? null : Field.Hash(request.Known, "known");
            var wanted = request.Next ? await session.Selection.NextAsync(named, TimeProvider.System, context.CancellationToken) : named;
            if (wanted is { } round)
            {
                await transfer.SendModelAsync(round, known, responseStream, context.CancellationToken);
            }
        });

    public override Task FetchParties(PartiesRequest request, IServerStreamWriter<PartyChanges> responseStream, ServerCallContext context) =>
        Answer.SendingAsync(context, () =>
        {
            CallOrigin.SessionOf(context, sessions);
            traffic.Count(Traffic.ControlUp, request);
            var parties = loop.PartiesOf(new Round(request.Round))
                ?? throw new RpcException(new Grpc.Core.Status(StatusCode.Unavailable, $"Round {request.Round} is not a recent round; join again."));
            return SendAsync(parties, responseStream, context.CancellationToken);
        });

    public override Task<VectorReceipt> SubmitVector(IAsyncStreamReader<VectorFrame> requestStream, ServerCallContext context) =>
        Answer.OfAsync(context, () => transfer.ReceiveAsync(CallOrigin.SessionOf(context, sessions), requestStream, context.CancellationToken));

    public override Task<VectorProgress> VectorState(VectorKey request, ServerCallContext context) =>
        Answer.OfAsync(
            context,
            () =>
            {
                long received = vectors.Progress(CallOrigin.SessionOf(context, sessions).Node, request);
                return Task.FromResult(new VectorProgress { ReceivedBytes = (ulong)received });
            });

    private async Task<Session> AdmitAsync(IAsyncStreamReader<NodeFrame> requests, IServerStreamWriter<ServerFrame> responses, ServerCallContext context)
    {
        var origin = CallOrigin.Of(context);
        try
        {
            if (sessions.IsOver)
            {
                throw CurrentRun.Absence("The run is over");
            }

            var session = await Answer.ReadingAsync(context, () => handshake.AdmitAsync(requests, responses, origin.Connection.Binding, origin.Prove, context.CancellationToken));
            if (session.Head is { } head && loop.IsOutdatedBy(head))
            {
                throw new RpcException(new Grpc.Core.Status(StatusCode.Unavailable, "The server resumes from an older copy of the run, under another id; join again."));
            }

            session.From = (context.Peer, origin.Connection.Address);
            await copies.RequireNoneAsync(session, context.CancellationToken);
            origin.Admit(session);
            audit.RecordAdmission(session, context.Method);
            return session;
        }
        catch (RpcException e) when (e.StatusCode != StatusCode.Cancelled)
        {
            bool namesSetting = IsRestricted && e.StatusCode == StatusCode.FailedPrecondition;
            origin.ExplainJoin(namesSetting ? new RpcException(new(e.StatusCode, "Not admitted to a private job."), e.Trailers) : e);
            throw;
        }
    }

    private async Task ReadAsync(Session session, IAsyncStreamReader<NodeFrame> requests, ServerCallContext context, CancellationToken cancellation)
    {
        while (await requests.MoveNext(cancellation))
        {
            traffic.Count(Traffic.ControlUp, requests.Current);
            session.Heard();
            var frame = requests.Current;
            if (frame.IsKeepAlive())
            {
                continue;
            }

            if (session.Has(Capabilities.KeepsModel) && frame.ModelReceived is not null)
            {
                finalModel.Remove(session);
                continue;
            }

            if (frame.RosterStanding is { } standing)
            {
                session.Roster = RosterMessages.Checked(standing);
                continue;
            }

            if (frame.VectorDelivered is { } delivered)
            {
                session.Versions = Functions.SiteVersions.Parse(delivered.Versions);
            }

            var message = NodeFrames.FromWire(frame);
            if (Verified(session, message))
            {
                await loop.PostAsync(new CoordinatorInput.NodeSaid(session.Node, message));
            }
            else if (!IsOfEarlierLeaders(message))
            {
                audit.Record(
                    new AuditEvent(AuditKind.BadSignature, context.Peer, session, message.GetType().Name, "the signature does not verify"),
                    CallOrigin.Of(context).Connection.Address);
            }
        }
    }

    private Task WriteAsync(Session session, KeptStream<ServerFrame> responses, CancellationToken cancellation) =>
        BatchedWrites.DrainAsync(session.Outbox, responses, frame => SendAsync(frame, responses, cancellation), cancellation);

    private Task SendAsync<T>(T message, IAsyncStreamWriter<T> responses, CancellationToken cancellation)
        where T : Google.Protobuf.IMessage
    {
        int length = message.CalculateSize();
        traffic.Count(Traffic.ControlDown, length);
        if (length >= BroadcastThrottle.Long)
        {
            // The permit must last until the bytes have left.
            responses.WriteOptions = null;
        }

        return _longFrames.SendAsync(length, () => responses.WriteInTimeAsync(message, cancellation), cancellation);
    }

    /// <summary>A leader's key can overtake its report, which then arrives after the commit and perhaps after an election.</summary>
    private bool IsOfEarlierLeaders(NodeMessage message) =>
        message is NodeMessage.DigestsReported report && report.Digests.All(signed => signed.Digest.Term < loop.Term);

    /// <summary>Signatures within messages: an offer and an agreement are their sender's, each digest its leader's.</summary>
    private bool Verified(Session session, NodeMessage message) => message switch
    {
        NodeMessage.OfferMade { Offer: var signed } => signed.Signer.PublicKey.Span.SequenceEqual(session.Credentials.PublicKey.Span)
            && Signature.Verify(session.Credentials.PublicKey.Span, KeyOffer.Domain, signed.Offer.Statement(), signed.Signature.Span),
        NodeMessage.DigestSigned own => _digests.IsSignedBy(session.Credentials.PublicKey, own.Signed),
        NodeMessage.DigestsReported report => report.Digests.All(d => loop.Leaders is { } leaders && d.Slot.Index < leaders.Seats.Length
            && sessions.Find(leaders.Seats[d.Slot.Index].Holder) is { } leader
            && _digests.IsSignedBy(leader.Credentials.PublicKey, d)),
        NodeMessage.ReplacementAgreed { Signed: var agreed } => Signature.Verify(
            session.Credentials.PublicKey.Span, Replacement.Domain, agreed.Replacement.Statement(), agreed.Signature.Span),
        _ => true,
    };
}
