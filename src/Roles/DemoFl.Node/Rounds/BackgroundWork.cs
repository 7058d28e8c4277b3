using DemoFl.Consent;
using DemoFl.Learning;
using DemoFl.Sharing;
using DemoFl.Wire;
using Grpc.Core;
using Microsoft.Extensions.Logging;

namespace DemoFl.Node.Rounds;

/// <summary>Runs what takes long beside a node's loop; it comes back as an input, also when it fails. Thread-safe.</summary>
internal sealed class BackgroundWork(string name, Func<NodeInput, ValueTask> post, ILogger logger)
{
    /// <summary>Starts work of a round. The task ends with it and never faults.</summary>
    /// <param name="what">For people, as in "training".</param>
    /// <param name="round">Its closing cancels the work, and waits for it.</param>
    /// <param name="failed">What the machine is told when it fails: the round, and a reason that may leave this node.</param>
    /// <param name="work">The work; what it returns, if anything, is what the machine is told.</param>
    public Task Start(
        string what, OpenRound round, Func<Round, Decline, NodeInput> failed, Func<CancellationToken, Task<NodeInput?>> work) =>
        Start(what, round, failed, work, isAnswer: false);

    /// <summary>Starts work that computes the party's answer from its data. The owner gets the details of a failure.</summary>
    public Task StartAnswer(
        string what, OpenRound round, Func<Round, Decline, NodeInput> failed, Func<CancellationToken, Task<NodeInput?>> work) =>
        Start(what, round, failed, work, isAnswer: true);

    private Task Start(
        string what, OpenRound round, Func<Round, Decline, NodeInput> failed, Func<CancellationToken, Task<NodeInput?>> work, bool isAnswer)
    {
        var running = RunAsync(what, round.Spec, failed, work, isAnswer, round.Closed);
        round.Add(running);
        return running;
    }

    private async Task RunAsync(
        string what, RoundOrder order, Func<Round, Decline, NodeInput> failed, Func<CancellationToken, Task<NodeInput?>> work,
        bool isAnswer, CancellationToken cancellation)
    {
        try
        {
            if (await Task.Run(() => work(cancellation), CancellationToken.None) is { } result)
            {
                await post(result);
            }
        }
        catch (OperationCanceledException) when (cancellation.IsCancellationRequested)
        {
            // The round closed first.
        }
        catch (RpcException) when (cancellation.IsCancellationRequested)
        {
            // Likewise, seen through a call.
        }
        catch (Exception e)
        {
            // Whatever went wrong is this round's loss, not the node's.
            // The owner hears first, because the server may end the run as soon as it is told.
            bool isForOwner = e is RecordException || MemoryLimit.Caused(e) || (isAnswer && HasOwnDetails(e));
            string detail = MemoryLimit.Caused(e) ? MemoryLimit.Exhausted : NodeCodes.DetailOf(e);
            var failure = NodeCodes.AnswerFailed.Of($"{what} of {order.InWords()} failed: {detail}").Within(name);
            if (!isForOwner || !RoundDiagnostics.TryShow(failure))
            {
                Log.WorkFailed(logger, name, what, order.Round, e is RpcException rpc ? rpc.Status.Detail : detail);
            }

            await post(failed(order.Round, Outward(what, e, isPrivate: order.Noise is not null)));
        }
    }

    /// <summary>False for a refusal, whose whole text the server gets, and for a failure of the connection.</summary>
    private static bool HasOwnDetails(Exception e) =>
        e is not (NoAnswerException or RpcException or WireFormatException or OperationCanceledException or ObjectDisposedException);

    /// <summary>
    /// The cause and reason that the server gets. An exception may quote the owner's data, so only its category leaves the node. With
    /// differential privacy, a category that depends on the data stays here too.
    /// </summary>
    internal static Decline Outward(string what, Exception e, bool isPrivate) => e switch
    {
        NoAnswerException refusal => new(refusal.Cause, e.Message),
        RpcException rpc => new(DeclineCause.Failed, $"{what} failed: {rpc.Status.Detail}"),
        RecordException => new(DeclineCause.Unrecorded, $"{what} failed: {DropReasons.Unrecorded}"),
        WireFormatException => new(DeclineCause.Failed, $"{what} failed: {e.Message}"),
        TrainerException { Told: DeclineCause.TooSlow or DeclineCause.TrainerUnreachable } trainer => DropReasons.Of(trainer.Told),
        _ when Standby.Holdup.OfRecords(e) is { } holdup => new(DeclineCause.Refused, holdup.Told),
        _ when Datasets.ReasonOf(e, isPrivate) is { } reason => new(DeclineCause.Refused, reason),
        _ when isPrivate => new(DeclineCause.Failed, DropReasons.Withheld),
        _ when MemoryLimit.Caused(e) => new(DeclineCause.Failed, $"{what} failed: {DropReasons.OutOfMemory}"),
        TrainerException trainer => DropReasons.Of(trainer.Told),
        NonFiniteUpdateException or TrainingDivergedException => DropReasons.Of(DeclineCause.NotFinite),
        _ => new(DeclineCause.Failed, $"{what} {DropReasons.Unexpected}"),
    };
}
