using System.Threading.Channels;
using DemoFl.Institution;
using DemoFl.Node.Connections;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Mesh.Links;

/// <summary>
/// The direct way to one other institution: a call for words, opened again whenever it breaks, and a connection for everything else. Its words are answered at
/// every beat; a way on which they are not for some beats is no way, whatever TCP believes. Thread-safe.
/// </summary>
/// <param name="peer">Who is at the other end.</param>
/// <param name="connection">To it; owned by this.</param>
/// <param name="greeting">What both must agree on.</param>
/// <param name="standing">What to say at every beat.</param>
/// <param name="changed">Told whenever the way opens or breaks; who is told of a break takes what is left by <see cref="Close"/>.</param>
/// <param name="beat">Between two beats.</param>
/// <param name="clock">For the waits.</param>
/// <param name="logger">Told why it breaks.</param>
internal sealed class PeerLink(
    Peer peer, ServerConnection connection, Greeting greeting, Func<Standing> standing, Action<PeerLink> changed, TimeSpan beat, TimeProvider clock, ILogger logger) : IAsyncDisposable
{
    /// <summary>Words that may wait; there is no room for more.</summary>
    public const int MaxQueuedWords = 16_384;

    /// <summary>Beats that may go unanswered.</summary>
    public const int MissedBeats = 4;

    /// <summary>Between two calls to one that means another run: somebody has to start it anew.</summary>
    private static readonly TimeSpan EstrangedPatience = TimeSpan.FromSeconds(10);

    private readonly Channel<Word> _words = Channel.CreateBounded<Word>(new BoundedChannelOptions(MaxQueuedWords) { SingleReader = true });
    private readonly CancellationTokenSource _stop = new();
    private Task _running = Task.CompletedTask;
    private volatile UnheardPassages _unheard = new();
    private CancellationToken _broken = new(canceled: true);
    private volatile bool _isUp;
    private volatile bool _isOutdated;
    private string _lastFailure = "";
    private bool _isEstranged;

    public NodeId Id { get; } = peer.Id;

    internal Peer Peer => peer;

    /// <summary>Supplies the greeting, where that can change.</summary>
    internal Func<Greeting>? Greet { get; init; }

    public Uri Address => peer.Address;

    public ServerConnection Connection => connection;

    /// <summary>Whether words get through now.</summary>
    public bool IsUp => _isUp;

    /// <summary>Whether the last call failed because the peer must upgrade. A peer with a later version refuses the call itself.</summary>
    internal bool IsOutdated => _isOutdated && !_isUp;

    /// <inheritdoc cref="UnheardPassages.IsFinishHeard"/>
    internal bool IsFinishHeard => _unheard.IsFinishHeard;

    /// <summary>Cancelled when the way breaks that is open now.</summary>
    public CancellationToken Broken => _broken;

    /// <summary>Begins to call.</summary>
    public void Start() => _running = Task.Run(RunAsync);

    /// <summary>False when the way is closed or too much waits for it already. What was taken may still be lost, but for envelopes (<see cref="Close"/>).</summary>
    public bool TryTell(Word word) => _isUp && _words.Writer.TryWrite(word);

    /// <summary>Takes nothing more, after a break. Gives the envelopes that may not have arrived, in order; all else is late by the time there is another way.</summary>
    public IReadOnlyList<Passage> Close()
    {
        _isUp = false;
        var left = new List<Passage>(_unheard.TakeAll());
        while (_words.Reader.TryRead(out var word))
        {
            left.AddRange(word.Passage is { } passage ? [passage] : []);
        }

        return left;
    }

    /// <summary>Opens a call for a long run of envelopes, which ends with the way.</summary>
    public AsyncClientStreamingCall<Passage, SendReceipt> Carry(CancellationToken cancellation) =>
        new V1.Institution.InstitutionClient(new GuardedInvoker(Connection.Bulk)).Carry(cancellationToken: cancellation);

    /// <summary>Stops calling. The connection stays usable for calls that are under way.</summary>
    internal async Task StopAsync()
    {
        await _stop.CancelAsync();
        await _running;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        Connection.Dispose();
        _stop.Dispose();
    }

    private async Task RunAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            string? mismatch = null;
            try
            {
                var client = new V1.Institution.InstitutionClient(new GuardedInvoker(Connection.Control));
                using var call = client.Speak(new Metadata { { VersionHeader.Name, VersionHeader.Value } }, cancellationToken: _stop.Token);
                await call.RequestStream.SayInTimeAsync(new Word { Greeting = Greet?.Invoke() ?? greeting }, _stop.Token);
                await call.ResponseStream.MoveNextInTimeAsync(_stop.Token);
                mismatch = VersionHeader.Mismatch(await call.ResponseHeadersAsync, peer.Name, "this member");
                if (mismatch is not null)
                {
                    throw new RpcException(new Status(StatusCode.FailedPrecondition, mismatch));
                }

                await TalkAsync(call);
            }
            catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException or IOException)
            {
                _isOutdated = mismatch is not null;
                Report(e);
            }

            await WaitAsync(_isEstranged ? EstrangedPatience : beat);
        }
    }

    /// <summary>Once for each reason in a row.</summary>
    private void Report(Exception e)
    {
        string reason = e is RpcException rpc ? Connection.ProxyFailureOf(rpc)?.Reason ?? CallFailure.Reason(rpc) : "it has gone silent";
        if (_stop.IsCancellationRequested || reason == _lastFailure)
        {
            return;
        }

        _lastFailure = reason;
        _isEstranged = e is RpcException { StatusCode: StatusCode.FailedPrecondition };
        if (_isEstranged)
        {
            Log.Estranged(logger, peer.Name, reason);
        }
        else
        {
            Log.Unreachable(logger, peer.Name, reason);
        }
    }

    private async Task TalkAsync(AsyncDuplexStreamingCall<Word, Heard> call)
    {
        using var broken = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        var unheard = new UnheardPassages();
        (_broken, _unheard) = (broken.Token, unheard);
        var hearing = HearAsync(call.ResponseStream, unheard, broken);
        (_isUp, _lastFailure, _isEstranged) = (true, "", false);
        changed(this);
        try
        {
            // The other end judges this one by its words as well: there is one at every beat.
            for (long beaten = 0; ;)
            {
                if (beaten == 0 || clock.GetElapsedTime(beaten) >= beat)
                {
                    beaten = clock.GetTimestamp();
                    await SayAsync(new Word { Standing = standing() });
                }

                if (await NextAsync(beat - clock.GetElapsedTime(beaten), broken.Token) is { } word)
                {
                    await SayAsync(word);
                }
            }
        }
        finally
        {
            await broken.CancelAsync();
            await hearing;
            changed(this);
        }

        Task SayAsync(Word word)
        {
            unheard.Say(word);
            return call.RequestStream.WriteAsync(word, broken.Token);
        }
    }

    /// <summary>Ends the call when the other end has been silent for too long, or ends it.</summary>
    private async Task HearAsync(IAsyncStreamReader<Heard> heard, UnheardPassages unheard, CancellationTokenSource broken)
    {
        try
        {
            using var silence = new CancellationTokenSource(beat * MissedBeats, clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(broken.Token, silence.Token);
            while (await heard.MoveNext(either.Token))
            {
                unheard.Heard(heard.Current.Words);
                silence.CancelAfter(beat * MissedBeats);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or InvalidOperationException or IOException)
        {
            // Whatever it was, the way is closed.
        }

        await broken.CancelAsync();
    }

    /// <summary>The next word, or null when there is none in time.</summary>
    private ValueTask<Word?> NextAsync(TimeSpan wait, CancellationToken cancellation) =>
        _words.Reader.TryRead(out var ready) ? new ValueTask<Word?>(ready) : _words.Reader.ReadAsync(wait, clock, cancellation);

    /// <summary>More or less so long, so that institutions that lost each other do not all call at once.</summary>
    private async Task WaitAsync(TimeSpan wait)
    {
        try
        {
            await Task.Delay(wait * (0.5 + Random.Shared.NextDouble()), clock, _stop.Token);
        }
        catch (OperationCanceledException)
        {
            // There is no further try.
        }
    }
}
