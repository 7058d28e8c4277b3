using DemoFl.Protocol;
using DemoFl.Relay.Audit;
using DemoFl.Coordinator;
using DemoFl.Coordinator.Sessions;
using DemoFl.Relay.Telemetry;
using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Relay.Services;

/// <summary>Moves the coordinator's beats out on a node's heartbeat call and their answers in.</summary>
internal sealed class HeartbeatPump(CoordinatorLoop loop, TrafficMeter traffic, KeepAlives keepAlives, AuditLog audit, Func<BeatTimer> newTimer)
{
    public async Task RunAsync(
        Session session, IAsyncStreamReader<BeatAnswered> answers, IServerStreamWriter<Beat> beats, ServerCallContext context)
    {
        var (heart, timer) = (session.OpenHeart(), newTimer());

        // Tells the node that beats get through from now on.
        await context.WriteResponseHeadersAsync([]);
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.CancellationToken);
        await using var kept = new KeptStream<Beat>(
            keepAlives, beats, beat => traffic.Count(Traffic.ControlDown, beat), ended.Token);
        var reading = ReadAsync(session, heart, timer, answers, ended.Token);
        var writing = Answer.SendingAsync(context, () => WriteAsync(heart, timer, kept, ended.Token));
        try
        {
            await await Task.WhenAny(reading, writing);
        }
        finally
        {
            heart.Stop();
            await ended.CancelAsync();
            // The first of the two to end has decided how the call ends.
            await Task.WhenAll(reading, writing).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task ReadAsync(Session session, Heart heart, BeatTimer timer, IAsyncStreamReader<BeatAnswered> answers, CancellationToken cancellation)
    {
        while (await answers.MoveNext(cancellation))
        {
            traffic.Count(Traffic.ControlUp, answers.Current);
            session.Heard();
            var answer = Beats.FromWire(answers.Current);

            // What answers nothing stays out of the coordinator's inbox, however much of it there is.
            if (heart.Takes(answer))
            {
                timer.Answered(answer.Number);
                loop.PostAnswer(new CoordinatorInput.NodeSaid(session.Node, answer));
            }
            else if (answer.Number > heart.LastSent)
            {
                string reason = $"beat {answer.Number} was never sent to it";
                audit.Record(new AuditEvent(AuditKind.OutOfRole, session.From.Peer, session, nameof(NodeMessage.BeatAnswered), reason), session.From.Address);
            }
        }
    }

    private async Task WriteAsync(Heart heart, BeatTimer timer, KeptStream<Beat> beats, CancellationToken cancellation)
    {
        await foreach (var beat in heart.Beats.ReadAllAsync(cancellation))
        {
            var frame = Beats.ToWire(beat);
            traffic.Count(Traffic.ControlDown, frame);
            timer.Sent(beat.Number);
            await beats.WriteInTimeAsync(frame, cancellation);
        }
    }
}
