using System.Security.Cryptography;
using DemoFl.Coordinator.Sessions;
using DemoFl.Identity;
using DemoFl.Protocol;
using DemoFl.Relay.Access;
using DemoFl.Relay.Presence;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Google.Rpc;
using Grpc.Core;
using Any = Google.Protobuf.WellKnownTypes.Any;
using Duration = Google.Protobuf.WellKnownTypes.Duration;

namespace DemoFl.Relay.Services;

/// <summary>
/// Admits a node: request, challenge, proof (DESIGN section 5). The proof signs the challenge, the TLS channel binding, the node's id and its
/// incarnation, so it cannot be used on another connection or for another process.
/// </summary>
internal sealed class JoinHandshake(ServerSettings settings, RunId run, TimeProvider clock)
{
    /// <summary>From the opening of the control stream to the proof.</summary>
    public static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    /// <summary>For whom a new certificate is being made, or a clock being put right.</summary>
    private static readonly TimeSpan Later = TimeSpan.FromMinutes(1);

    /// <summary>Applies removals and takes newer rosters; null leaves all to the settings' trust policy.</summary>
    public ServerMembers? Members { get; init; }

    /// <inheritdoc cref="VersionCheck"/>
    public VersionCheck Versions { get; init; } = new();

    /// <summary>The names of the nodes that may join; empty for any.</summary>
    public IReadOnlyList<string> Sites { get; init; } = [];

    /// <summary>Whether nodes without data can lead the job. They need not be among its <see cref="Sites"/>.</summary>
    public bool TakesSpares { get; init; } = true;

    /// <summary>Null outside a run, where a node needs no capability.</summary>
    public CapabilityCheck? CapabilityCheck { get; init; }

    /// <summary>Told the id and name of each authenticated node with data.</summary>
    public Action<NodeId, string>? Meets { get; init; }

    /// <summary>Told of a node that has proven who it is and is not let in, and why.</summary>
    public Action<Session, string>? Refuses { get; init; }

    /// <summary>Keeps that a node has joined, where this server is not alone, or says why it cannot; null where nobody else has to know.</summary>
    public Func<Credentials, string, Task<JoinRefusal?>>? Keep { get; init; }

    /// <param name="requests">What the node says.</param>
    /// <param name="responses">What it is told.</param>
    /// <param name="binding">The hash of the certificate that the server showed on this connection, or zero in plaintext.</param>
    /// <param name="proven">Told who the node is once it has proven that, admitted or not.</param>
    /// <param name="cancellation">The node has gone.</param>
    /// <exception cref="RpcException">Not admitted; the status says why.</exception>
    public async Task<Session> AdmitAsync(
        IAsyncStreamReader<NodeFrame> requests, IServerStreamWriter<ServerFrame> responses, Hash256 binding, Action<Session> proven,
        CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(Deadline, clock);
        using var deadline = CancellationTokenSource.CreateLinkedTokenSource(cancellation, late.Token);
        try
        {
            var request = Expect(await requests.MoveNext(deadline.Token), requests, f => f.Join, "a join request");
            Versions.Require(request);
            var session = Claimed(request);
            byte[] challenge = RandomNumberGenerator.GetBytes(Hash256.Size);
            var asked = new JoinChallenge { Challenge = ByteString.CopyFrom(challenge), Run = Field.Of(run) };
            asked.RosterVersion = Members?.Version ?? 0;
            await responses.WriteAsync(new ServerFrame { Challenge = asked }, deadline.Token);
            var proof = Expect(await requests.MoveNext(deadline.Token), requests, f => f.Proof, "a proof");
            var statement = new JoinStatement(
                JoinStatement.CurrentVersion, run, new Hash256(challenge), binding, session.Node, session.Incarnation);
            if (!Signature.Verify(session.Credentials.PublicKey.Span, JoinStatement.Domain, statement.Statement(), proof.Signature.Span))
            {
                throw Refused(
                    StatusCode.Unauthenticated, "PROOF_INVALID",
                    "the proof does not verify: wrong key, or another server's certificate in between; if a proxy ends TLS there, have it pass TLS through");
            }

            session.Previews = proof.Preview;
            session.KeptJobs = proof.KeptJobs;
            session.TrainingTime = TimeSpan.FromSeconds(proof.TrainingS);
            proven(session);
            if (proof.Roster.Length > 0)
            {
                Members?.Hear(proof.Roster);
            }

            Judge(session, request.Token);
            Versions.Remove(session.Credentials.Name);
            Members?.Expiries.NoteCertificate(session.Credentials.Name, session.Credentials.Certificate.Span);
            if (ServerMembers.NewsFor(session, settings.Rosters) is { } news)
            {
                await responses.WriteInTimeAsync(news, cancellation);
            }

            if (session.HasData)
            {
                RequireSite(session);
            }
            else if (!TakesSpares)
            {
                throw Refused(StatusCode.FailedPrecondition, "NOT_A_SITE", "the job's layout has no use for a node without data");
            }

            if (CapabilityCheck?.Admit(session) is { } refusal)
            {
                throw Refused(StatusCode.FailedPrecondition, refusal.Cause, refusal.Text);
            }

            await KeepAsync(session, request.Token);
            session.Head = RunHeads.FromWire(proof.Head, run, IsWordOfAServer);
            return session;
        }
        catch (OperationCanceledException) when (late.IsCancellationRequested)
        {
            // Not by the call's own token: giving a read or write up resets the stream, and that cancels it, too.
            throw Refused(StatusCode.DeadlineExceeded, "PROOF_LATE", $"no proof within {Deadline.TotalSeconds:0} s");
        }
    }

    /// <summary>Of this one, or of another that has coordinated the run: the others have, too, where one of several goes on alone.</summary>
    private bool IsWordOfAServer(string domain, byte[] word, ReadOnlyMemory<byte> signature)
    {
        var listed = settings.Trust is RosterTrust { Roster: var roster } ? roster.Entries.Where(e => e.IsServer).Select(e => e.PublicKey) : [];
        return settings.Colleagues.Prepend(settings.Key.PublicKey).Concat(listed).Any(key => Signature.Verify(key.Span, domain, word, signature.Span));
    }

    private async Task KeepAsync(Session session, string token)
    {
        try
        {
            if (Keep is not null && await Keep(session.Credentials, token) is { } refusal)
            {
                throw Refused(StatusCode.ResourceExhausted, refusal.Cause, refusal.Text);
            }
        }
        catch (OperationCanceledException)
        {
            throw new RpcException(new Grpc.Core.Status(StatusCode.Unavailable, "Another server coordinates the run by now."));
        }
    }

    private static Session Claimed(JoinRequest request)
    {
        var credentials = Records.FromWire(request.Credentials);
        return NodeName.IsValid(credentials.Name)
            ? new Session(
                new NodeId(Hash256.Of(credentials.PublicKey.Span)), credentials, Field.Incarnation(request.Incarnation, "join.incarnation"), request.CanLead)
            {
                Capabilities = JoinCapabilities.FromWire(request),
                OnlyLooks = request.Looks,
                RosterVersion = request.RosterVersion,
                HasData = !request.WithoutData,
                AcceptedLeaders = AcceptedLeaders.FromWire(request),
                FetchesPartiesFrom = request.FetchesPartiesFrom > 0 ? request.FetchesPartiesFrom : null,
            }
            : throw Refused(StatusCode.InvalidArgument, "NAME_INVALID", $"the name is not valid; use {NodeName.Rule}");
    }

    /// <summary>Only after the proof: nobody may pin a name to, or spend a token on, a key that it does not hold.</summary>
    private void Judge(Session session, string token)
    {
        var credentials = session.Credentials;
        var claim = new IdentityClaim(credentials.Name, credentials.PublicKey, credentials.Certificate);
        var decision = NodeRoles.RefusalOf(session, settings.Trust) ?? (Members?.Nodes ?? settings.Trust).Judge(claim, clock.GetUtcNow());
        if (decision is TrustDecision.Refused refused)
        {
            Refuses?.Invoke(session, refused.Reason);
            throw Refused(StatusCode.PermissionDenied, "IDENTITY_REFUSED", refused.Reason.TrimEnd('.'), refused.Passes ? Later : null);
        }

        if (settings.Tokens is { } tokens && !tokens.Redeem(token, session.Node.Value.ToArray(), clock.GetUtcNow()))
        {
            Refuses?.Invoke(session, "its join token is not known, has expired, or was used by another node");
            throw Refused(
                StatusCode.PermissionDenied, "TOKEN_REFUSED",
                "the join token is not known, has expired, or was used by another node; ask the server's operator for one and pass it by --token");
        }
    }

    private void RequireSite(Session session)
    {
        string name = session.Credentials.Name;
        Meets?.Invoke(session.Node, name);
        if (Sites.Count > 0 && !Sites.Contains(name))
        {
            throw Refused(StatusCode.FailedPrecondition, "NOT_A_SITE", $"{name} is not one of the job's sites");
        }
    }

    private static T Expect<T>(bool there, IAsyncStreamReader<NodeFrame> requests, Func<NodeFrame, T?> part, string what)
        where T : class =>
        (there ? part(requests.Current) : null) ?? throw Refused(StatusCode.InvalidArgument, "OUT_OF_ORDER", $"the control stream must begin with {what}");

    /// <param name="code">What any gRPC client understands.</param>
    /// <param name="cause">For programs: the reason in the status's ErrorInfo, which stays the same when the words change.</param>
    /// <param name="reason">For people.</param>
    /// <param name="later">When the same may be admitted; null where somebody has to change something first.</param>
    internal static RpcException Refused(StatusCode code, string cause, string reason, TimeSpan? later = null)
    {
        var status = new Google.Rpc.Status { Code = (int)code, Message = $"Not admitted: {reason}.", Details = { Any.Pack(new ErrorInfo { Domain = "demofl", Reason = cause }) } };
        if (later is { } delay)
        {
            status.Details.Add(Any.Pack(new RetryInfo { RetryDelay = Duration.FromTimeSpan(delay) }));
        }

        return status.ToRpcException();
    }
}

/// <summary>The reason for which an authenticated node is not admitted.</summary>
/// <param name="Cause">The code for programs, which is sent in the status's <c>ErrorInfo</c>.</param>
/// <param name="Text">The reason for people, without a full stop.</param>
internal sealed record JoinRefusal(string Cause, string Text);
