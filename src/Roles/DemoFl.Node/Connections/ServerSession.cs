using DemoFl.Consent;
using DemoFl.Identity;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Node.Standby;
using DemoFl.Node.Trainers;
using DemoFl.Reporting;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Node.Connections;

/// <summary>
/// A node's place in a federation, as long as its control stream lives: the streams, the session that names it on other calls, the run, the job and
/// the coordinator's key.
/// </summary>
internal sealed class ServerSession : IDisposable
{
    private const string TokenHeader = "demofl-session";

    private readonly AsyncDuplexStreamingCall<NodeFrame, ServerFrame> _control;
    private readonly KeptStream<NodeFrame> _words;
    private readonly ICourier _courier;
    private readonly Metadata _headers;

    private ServerSession(
        AsyncDuplexStreamingCall<NodeFrame, ServerFrame> control, KeepAlives keepAlives, ICourier courier, HeartbeatCall? pulse, BoundChannel bound, Metadata headers,
        RunId run, JobTerms job, ReadOnlyMemory<byte> serverKey, NodeOptions options, FetchedParties parties)
    {
        var record = options.Record;
        Options = options;
        (_control, _courier, HeartbeatCall, _headers, Run, Job, ServerKey, Record) = (control, courier, pulse, headers, run, job, serverKey, record);
        _words = new KeptStream<NodeFrame>(
            keepAlives, control.RequestStream, frame => record?.Count(frame.CalculateSize()), CancellationToken.None);
        Vectors = new V1.Coordinator.CoordinatorClient(new GuardedInvoker(bound.Bulk));
        Frames = new PartyListFetchingReader(control.ResponseStream, this, parties);
        if (options.Jobs is { Owner.KeepsModels: true, Offer: { } offer })
        {
            Frames = new FinalModelReader(Frames, offer, options.Jobs.Owner, SendAsync);
        }
    }

    /// <summary>The node's options, with this job's dataset.</summary>
    public NodeOptions Options { get; }

    public RunId Run { get; }

    public JobTerms Job { get; }

    /// <summary>The coordinator's public key.</summary>
    public ReadOnlyMemory<byte> ServerKey { get; }

    /// <summary>Where whatever is sent in this membership is counted; null where the owner keeps no record.</summary>
    public OwnerRecord? Record { get; }

    public IAsyncStreamReader<ServerFrame> Frames { get; }

    /// <summary>What other nodes sent.</summary>
    public IAsyncStreamReader<Envelope> Envelopes => _courier.Incoming;

    /// <summary>The heartbeat call; null where this node may not lead.</summary>
    public HeartbeatCall? HeartbeatCall { get; }

    public V1.Coordinator.CoordinatorClient Vectors { get; }

    /// <summary>Whether the server takes <see cref="NodeMessage.Availability"/>.</summary>
    public bool TakesAvailability { get; private init; }

    public required RosterExchange Roster { get; init; }

    /// <summary>The coordinator's name and key.</summary>
    public required Credentials Server { get; init; }

    /// <summary>Options of a call that belongs to this session.</summary>
    public CallOptions Call(CancellationToken cancellation) => new(_headers, cancellationToken: cancellation);

    /// <param name="options">Of the node.</param>
    /// <param name="looks">Whether only to see the job, where it trains: the table is to be read first, and a node that joined would be waited for.</param>
    /// <param name="connection">To the server.</param>
    /// <param name="memories">The runs that the process knows, and its training.</param>
    /// <param name="clock">For waits.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="UnreadTableException">The node knows the job now, and is to join again when it has read its table.</exception>
    /// <exception cref="NodeRefusedException">The server does not admit this node, or this node does not accept the server.</exception>
    /// <exception cref="RpcException">The server is not reachable now.</exception>
    /// <exception cref="RecordException">The owner's record cannot be written, so nothing was sent.</exception>
    public static async Task<ServerSession> JoinAsync(
        NodeOptions options, bool looks, ServerConnection connection, RunMemories memories, TimeProvider clock, CancellationToken cancellation)
    {
        using var turn = await connection.Joins.TakeTurnAsync(clock, cancellation);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, turn.Late);
        var bound = connection.Current;
        options.Record?.Require(RecordNote.Join(options.Server, new NodeId(new Hash256(options.Key.Id.Span))));
        var control = new V1.Coordinator.CoordinatorClient(new GuardedInvoker(bound.Channel)).Attend(cancellationToken: cancellation);
        try
        {
            var roster = new RosterExchange(options);
            var declared = options with { Owner = options.Jobs?.LastRules ?? options.Owner };
            var (run, accepted) = await ProveAsync(declared, roster, looks, bound, control, memories, turn.Answered, either.Token);
            var keepAlives = bound.KeepAlives(clock);
            var server = TrustedServer(roster, accepted);

            var job = AnnouncedJob.FromWire(Field.Present(accepted.Job, "job")) with { Run = run };
            var keyHash = Hash256.Of(server.PublicKey.Span);
            var offer = JobOffer.Of(run, job, accepted);
            var brief = offer.Brief;
            options.Record?.Note(RecordNote.Joined(run, server.Name, keyHash, brief.Number, brief.Name, brief.Author, job.Filter));
            options = options.Jobs?.Equip(options, offer) ?? options;
            string serverName = RosterExchange.NameOf(server, options.Trust, options.Owner?.Policy);
            if (NodeGate.AtJoin(options, serverName, keyHash, run, job) is { } refusal)
            {
                throw new Holdup(refusal.Told).ToException(options.Name, refusal.Reason);
            }

            bool trainsWithCode = job.CodeSha256 is not "" && !job.Declaration.CallsFunctions();
            if (trainsWithCode && options is { HasData: true, Trainer: not Trainers.ExternalTrainer { Process: not null } })
            {
                throw Holdup.NoCode.ToException(options.Name, "the job brings its own code, which only `demofl node` can run");
            }

            RequireMemory(options, job);
            options.Jobs?.RequireConsent(options);
            options = options.Jobs?.WithBudget(options) ?? options;
            bool trains = job.HasWeights && options.HasData;
            if (trains && options.Trainer is TableTrainer table && !table.HasRead(job))
            {
                throw new UnreadTableException(table, job) { Run = run };
            }

            async Task<string?> AskTrainerAsync()
            {
                try
                {
                    return await options.Trainer.ObjectionAsync(job, either.Token);
                }
                catch (Learning.NoAnswerException e)
                {
                    throw new Holdup(e.Message) { MayPass = true }.ToException(options.Name, e.Message);
                }
            }

            if (trains && await memories.Training.CheckAsync(run, accepted.Job, AskTrainerAsync, either.Token) is { } objection)
            {
                throw Holdup.Unfit.ToException(options.Name, objection);
            }

            options = options.Jobs?.WithSites(options) ?? options;
            bool isPreview = (accepted.Preview && options.Jobs?.Previews(run) == true) || (looks && job.HasWeights);
            options.Jobs?.Accept();

            // The job decides which version of the policy applies, so the request may have declared another one's leaders.
            if (isPreview || !JoinRequests.HaveSameLeaders(declared, options))
            {
                throw new UnreadTableException(null, job);
            }

            var headers = new Metadata { { TokenHeader, accepted.Session.ToStringUtf8() } };
            var call = new CallOptions(headers, cancellationToken: cancellation);
            var courier = options.OpenCourier?.Invoke() ?? await RelayCourier.OpenAsync(
                bound, call, keepAlives, envelope => options.Record?.Count(envelope.CalculateSize()), either.Token);
            var pulse = options.Leads ? await PulseAsync(bound, call, courier, options.Record, keepAlives, clock, either.Token) : null;
            turn.Joined();
            return new ServerSession(
                control, keepAlives, courier, pulse, bound, headers, run, job, server.PublicKey, options, connection.Parties)
            {
                TakesAvailability = accepted.Availability, Roster = roster, Server = server,
            };
        }
        catch (Exception e) when (e is OperationCanceledException or RpcException && turn.Late.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            control.Dispose();
            throw new RpcException(new Status(StatusCode.DeadlineExceeded, $"The server did not respond to the join for {JoinTurn.Patience.TotalSeconds:0} s."));
        }
        catch (Exception e)
        {
            if (e is NodeRefusedException { OwnReason: { } reason })
            {
                options.Record?.Note(RecordNote.Refused(reason));
            }

            control.Dispose();
            throw;
        }
    }

    /// <summary>A party holds its update. The built-in trainer adds its parameters and their gradient.</summary>
    private static void RequireMemory(NodeOptions options, JobTerms job)
    {
        var limit = MemoryLimit.OfProcess;
        int copies = options.Trainer is ExternalTrainer || job.Model == TrainingPlan.ExternalModel ? 1 : 3;
        if (job.HasWeights && options.HasData && limit.Shortage(job.Dimension, copies) is { } shortage)
        {
            string reason = $"it has {shortage}. It may use {Bytes.Show(limit.Available)}; raise its limit and restart it";
            throw new Holdup($"it has {shortage}").ToException(options.Name, reason);
        }
    }

    /// <summary>Proves the node's identity on a presence stream, and returns the server's.</summary>
    /// <exception cref="NodeRefusedException">One side does not accept the other.</exception>
    public static async Task<Credentials> IdentifyAsync(
        NodeOptions options, RosterExchange roster, BoundChannel bound, AsyncDuplexStreamingCall<NodeFrame, ServerFrame> call,
        CancellationToken cancellation)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        late.CancelAfter(TimedStreams.Patience);
        options.Record?.Require(RecordNote.Join(options.Server, new NodeId(new Hash256(options.Key.Id.Span))));
        var (_, accepted) = await ProveAsync(options, roster, looks: false, bound, call, memories: null, () => { }, late.Token);
        return TrustedServer(roster, accepted);
    }

    /// <summary>Says something to the coordinator.</summary>
    public async Task TellAsync(NodeMessage message)
    {
        if (message is NodeMessage.BeatAnswered answer)
        {
            HeartbeatCall?.Answer(answer);
            return;
        }

        if (message is NodeMessage.Declined)
        {
            throw new InvalidOperationException("The reason for declining a round needs a permit.");
        }

        await SendAsync(NodeFrames.ToWire(message));
    }

    /// <summary>Tells the coordinator that this party sits a round out, with the permit's reason.</summary>
    public Task DeclineAsync(Permit permit, Round round, DeclineCause cause)
    {
        permit.Require(Payload.Reason, Run, round);
        return SendAsync(NodeFrames.ToWire(new NodeMessage.Declined(round, permit.Reason) { Cause = cause }));
    }

    /// <summary>Sends a short envelope to another node.</summary>
    public Task ForwardAsync(Envelope envelope)
    {
        Record?.Count(envelope.CalculateSize());
        return _courier.SendAsync(envelope);
    }

    /// <summary>Sends a long run of envelopes to one node.</summary>
    /// <exception cref="RpcException">It could not be reached.</exception>
    public Task ForwardAsync(IEnumerable<Envelope> envelopes, CancellationToken cancellation) => _courier.SendAsync(envelopes.Select(Counted), cancellation);

    public void Dispose()
    {
        HeartbeatCall?.Dispose();
        _courier.Dispose();
        _words.Dispose();
        _control.Dispose();
    }

    public Task SendAsync(NodeFrame frame)
    {
        Record?.Count(frame.CalculateSize());
        return _words.SayInTimeAsync(frame, CancellationToken.None);
    }

    private Envelope Counted(Envelope envelope)
    {
        Record?.Count(envelope.CalculateSize());
        return envelope;
    }

    private static async Task<(RunId Run, JoinAccepted Accepted)> ProveAsync(
        NodeOptions options, RosterExchange roster, bool looks, BoundChannel bound,
        AsyncDuplexStreamingCall<NodeFrame, ServerFrame> control, RunMemories? memories, Action answered, CancellationToken cancellation)
    {
        try
        {
            var join = new NodeFrame { Join = JoinRequests.Of(options, looks) };
            join.Join.RosterVersion = roster.Version;
            options.Record?.Count(join.CalculateSize());
            await control.RequestStream.SayInTimeAsync(join, cancellation);
            var challenge = await ExpectAsync(control, f => f.Challenge, cancellation);
            answered();
            var run = Field.Run(challenge.Run, "challenge.run");
            var statement = new JoinStatement(
                JoinStatement.CurrentVersion, run, Field.Hash(challenge.Challenge, "challenge"), bound.Binding,
                new NodeId(new Hash256(options.Key.Id.Span)), options.Incarnation);
            byte[] signature = options.Key.Sign(JoinStatement.Domain, statement.Statement());
            var proof = new NodeFrame { Proof = new JoinProof { Signature = Field.Of(signature), Head = memories?.HeadOf(run) } };
            proof.Proof.TrainingS = (uint)(memories?.Training.TimeOf(run).TotalSeconds ?? 0);
            proof.Proof.Preview = options.Jobs?.Previews(run) ?? false;
            proof.Proof.KeptJobs = options.Jobs?.KeptJobsOf(run) ?? 0;
            proof.Proof.Roster = roster.NewerThan(challenge.RosterVersion);
            options.Record?.Count(proof.CalculateSize());
            await control.RequestStream.SayInTimeAsync(proof, cancellation);
            var first = await ExpectAsync(control, f => f.HasRoster || f.Accepted is not null ? f : null, cancellation);
            if (first.HasRoster)
            {
                roster.Take(first.Roster);
            }

            var accepted = first.Accepted ?? await ExpectAsync(control, f => f.Accepted, cancellation);
            answered();
            return (run, accepted);
        }
        catch (RpcException e) when (VersionRefusal.TextOf(e) is { } text)
        {
            throw new NodeRefusedException(text, e) { NeedsUpgrade = true };
        }
        catch (RpcException e) when (IsFinal(e.StatusCode))
        {
            throw new NodeRefusedException(e.Status.Detail, e) { Passes = CallFailure.SaysWhenToRetry(e) };
        }
    }

    /// <summary>Before the node can be elected: a leader's first beat must not wait for a handshake.</summary>
    private static async Task<HeartbeatCall> PulseAsync(
        BoundChannel bound, CallOptions call, ICourier courier, OwnerRecord? record, KeepAlives keepAlives, TimeProvider clock, CancellationToken cancellation)
    {
        var client = new V1.Coordinator.CoordinatorClient(new GuardedInvoker(bound.Heartbeat));
        var pulse = new HeartbeatCall(() => client.Heartbeat(call), record, keepAlives, clock);
        try
        {
            await pulse.OpenAsync(cancellation);
            return pulse;
        }
        catch
        {
            pulse.Dispose();
            courier.Dispose();
            throw;
        }
    }

    private static bool IsFinal(StatusCode code) => code is StatusCode.PermissionDenied or StatusCode.FailedPrecondition or StatusCode.InvalidArgument
        or StatusCode.Unauthenticated or StatusCode.Unimplemented;

    private static async Task<T> ExpectAsync<T>(
        AsyncDuplexStreamingCall<NodeFrame, ServerFrame> control, Func<ServerFrame, T?> part, CancellationToken cancellation)
        where T : class
    {
        if (!await control.ResponseStream.MoveNext(cancellation))
        {
            throw new RpcException(new Status(StatusCode.Unavailable, "The server ended the control stream before the node was admitted."));
        }

        return part(control.ResponseStream.Current)
            ?? throw new NodeRefusedException($"The server sent {control.ResponseStream.Current.FrameCase} in the middle of the join; is it a DemoFl server?");
    }

    private static Credentials TrustedServer(RosterExchange roster, JoinAccepted accepted)
    {
        var server = Records.FromWire(accepted.Server);
        if (!IdentityPublicKey.IsValid(server.PublicKey.Span))
        {
            throw new NodeRefusedException("The server's signing key is not a P-256 public key.");
        }

        roster.RequireTrusted(server);
        return server;
    }
}
