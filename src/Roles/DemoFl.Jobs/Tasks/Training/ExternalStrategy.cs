using System.Runtime.InteropServices;
using DemoFl.Learning;
using DemoFl.Node.Trainers;
using DemoFl.Protocol;
using DemoFl.Rounds;
using DemoFl.Sharing;
using DemoFl.V1;
using DemoFl.Wire;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace DemoFl.Jobs;

/// <summary>Client of a local strategy process that serves <c>demofl.v1.Strategy</c> (protos/demofl/v1/strategy.proto).</summary>
/// <param name="address">The strategy's address; connected on first use.</param>
/// <param name="model">The model name from the job.</param>
/// <param name="layout">The model's tensors.</param>
/// <param name="deadline">Time limit per round, including waiting for the process to restart.</param>
internal sealed class ExternalStrategy(TrainerAddress address, string model, ParameterLayout layout, TimeSpan deadline) : IStrategy
{
    /// <summary>The strategy's memory travels in one message, beside the header's other fields.</summary>
    private readonly GrpcChannel _channel = address.Open(StrategyRound.MaxMemory + WireLimits.MaxMessageBytes);

    public void Step(StrategyRound round, Span<float> model)
    {
        var next = Blob.Allocate(model.Length);
        model.CopyTo(next.Span);

        // Blocking is harmless: the next round needs this model anyway.
        Task.Run(() => StepAsync(round, next)).GetAwaiter().GetResult();
        next.Span.CopyTo(model);
        GC.KeepAlive(next);
    }

    private async Task StepAsync(StrategyRound round, Memory<float> model)
    {
        using var call = new Strategy.StrategyClient(new GuardedInvoker(_channel)).Step(
            new CallOptions(deadline: DateTime.UtcNow + deadline).WithWaitForReady()
        );
        try
        {
            await SendAsync(call.RequestStream, new StepRequest { Header = HeaderOf(round) }, model, round.Mean);
            await ReceiveAsync(call.ResponseStream, round, model);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DeadlineExceeded)
        {
            throw new UnusableSumException($"the strategy at {address} did not answer for {deadline.TotalSeconds:0} s");
        }
        catch (RpcException e)
        {
            throw new UnusableSumException($"the strategy at {address} failed: {Quoted(e.Status.Detail)}") { Told = StrategyRound.Failed };
        }
    }

    private static async Task SendAsync(IClientStreamWriter<StepRequest> stream, StepRequest header, params ReadOnlyMemory<float>[] vectors)
    {
        try
        {
            await stream.WriteAsync(header);
            foreach (var vector in vectors)
            {
                int step = WireLimits.PieceBytes / sizeof(float);
                for (int at = 0; at < vector.Length; at += step)
                {
                    var piece = ByteString.CopyFrom(MemoryMarshal.AsBytes(vector.Span[at..Math.Min(at + step, vector.Length)]));
                    await stream.WriteAsync(new StepRequest { Piece = piece });
                }
            }

            await stream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            // The strategy already ended the call; reading the response gives the status.
        }
    }

    private async Task ReceiveAsync(IAsyncStreamReader<StepReply> stream, StrategyRound round, Memory<float> model)
    {
        long received = 0,
            length = (long)model.Length * sizeof(float);
        V1.StrategyMemory? left = null;
        while (await stream.MoveNext(default))
        {
            var reply = stream.Current;
            if (reply.Summary is { } summary)
            {
                left = summary;
            }
            else if (left is not null || reply.Piece.Length > length - received)
            {
                throw new UnusableSumException($"the strategy at {address} sent more than the {length} bytes of the model");
            }
            else
            {
                reply.Piece.Span.CopyTo(model.BytesAt(received, reply.Piece.Length).Span);
                received += reply.Piece.Length;
            }
        }

        if (received < length || left is null)
        {
            throw new UnusableSumException(
                $"the strategy at {address} sent {received} of the {length} bytes of the model{(left is null ? ", and no summary" : "")}"
            );
        }

        Keep(left, round);
    }

    private void Keep(V1.StrategyMemory left, StrategyRound round)
    {
        round.Weights.Clear();
        foreach (var entry in left.Weights)
        {
            round.Weights[PartyOf(entry, round)] = entry.Weight;
        }

        round.WeighsByName = left.Weights.Any(entry => entry.Name is not "");
        round.Memory = left.Own.ToByteArray();
    }

    private NodeId PartyOf(NodeWeight entry, StrategyRound round)
    {
        if (entry.Name is not "")
        {
            return round.Names?.IdOf(entry.Name) ?? throw Learning.StrategyMemory.UnknownParty(Quoted(entry.Name));
        }

        if (entry.Node.Length != Hash256.Size)
        {
            throw new UnusableSumException($"the strategy at {address} names a node by {entry.Node.Length} bytes; ids have {Hash256.Size}");
        }

        return new NodeId(new Hash256(entry.Node.Span));
    }

    private static NodeWeight WeightOf(NodeId party, StrategyRound round)
    {
        string? name = round.WeighsByName ? round.Names?.NameOf(party) : null;
        return new NodeWeight
        {
            Node = IdOf(party),
            Name = name ?? "",
            Weight = round.Weights[party],
        };
    }

    private StepHeader HeaderOf(StrategyRound round)
    {
        var totals = round.Totals;
        return new StepHeader
        {
            Model = model,
            Tensors = { layout.Tensors.Select(t => TensorLists.ToWire(t.Name, t.Dimensions)) },
            Buffers = { layout.Buffers.Names },
            Round = (ulong)round.Number,
            Asked = { round.Asked.Select(IdOf) },
            Names = { round.Asked.Select(party => round.Names?.NameOf(party) ?? $"{party.Value}") },
            Parties = (uint)round.Parties,
            Examples = totals.SampleCount,
            Evaluated = totals.Evaluated,
            Loss = totals.Evaluated == 0 ? 0 : totals.LossSum / totals.Evaluated,
            Accuracy = totals is { Correct: 0, AccuracyRemainder: 0 } ? 0 : Protocol.Judgement.OfParties(totals).Accuracy,
            Memory = new V1.StrategyMemory
            {
                Weights = { round.Weights.Keys.Select(party => WeightOf(party, round)) },
                Own = ByteString.CopyFrom(round.Memory),
            },
        };
    }

    private static ByteString IdOf(NodeId node) => ByteString.CopyFrom(node.Value.ToArray());

    /// <summary>Truncates to one short line.</summary>
    private static string Quoted(string text)
    {
        var printable = text.Take(200).Select(letter => char.IsControl(letter) ? ' ' : letter);
        return string.Concat(printable).TrimEnd('.', ' ');
    }
}
