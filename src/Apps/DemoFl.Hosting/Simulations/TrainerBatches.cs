using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using DemoFl.Node.Trainers;
using DemoFl.V1;
using DemoFl.Wire.Connections;
using Google.Protobuf;
using Grpc.Core;

namespace DemoFl.Hosting.Simulations;

/// <summary>
/// Passes the calls of many parties to the process that holds their trainers, a round's calls at a time. The messages are those of the
/// trainer contract. <c>demofl/_local/batches.py</c> is the other side, and describes the format.
/// </summary>
internal sealed class TrainerBatches : IDisposable
{
    private const int BufferBytes = 16 * 1024;

    private readonly BlockingCollection<Call[]> _batches = [];
    private readonly Socket _socket;
    private readonly Lock _gate = new();
    private List<Call>? _gathered;

    /// <exception cref="CliException">Nobody listens at the address.</exception>
    public TrainerBatches(TrainerAddress address)
    {
        try
        {
            _socket = address.Connect();
        }
        catch (SocketException e)
        {
            throw new CliException($"The trainers at {address} cannot be reached: {e.Message}.", ExitCode.Unreachable, e);
        }

        // Blocking calls on one thread cost a fraction of the thread pool's wake-ups.
        new Thread(Exchange) { IsBackground = true, Name = "trainer batches" }.Start();
    }

    private enum Kind : uint
    {
        Describe = 1,
        Train = 2,
    }

    public IInProcessTrainer Of(string party) => new BatchedTrainer(party, this);

    /// <summary>Sends the calls that the function makes as one batch. Any other call travels alone.</summary>
    public Task[] Together(Func<Task[]> call)
    {
        using var scope = _gate.EnterScope();
        _gathered = [];
        try
        {
            return call();
        }
        finally
        {
            if (_gathered.Count > 0)
            {
                _batches.Add([.. _gathered]);
            }

            _gathered = null;
        }
    }

    /// <summary>Fails the open calls. The other side takes the end of the connection for their cancellation.</summary>
    public void Dispose()
    {
        _batches.CompleteAdding();
        _socket.Dispose();
    }

    private static void Send(Call[] batch, BinaryWriter output)
    {
        ReadOnlySpan<byte> previous = default;
        output.Write(batch.Length);
        foreach (var call in batch)
        {
            var model = MemoryMarshal.AsBytes(call.Model.Span);
            bool isRepeated = model.SequenceEqual(previous);
            byte[] message = call.Message.ToByteArray();
            output.Write((uint)call.Kind);
            output.Write(message.Length);
            output.Write(isRepeated ? 0L : model.Length);
            output.Write(message);
            output.Write(isRepeated ? default : model);
            previous = model;
        }

        output.Flush();
    }

    private static void Receive(Call call, BinaryReader input)
    {
        var status = (StatusCode)input.ReadUInt32();
        byte[] message = new byte[input.ReadInt32()];
        long vectorLength = input.ReadInt64();
        input.BaseStream.ReadExactly(message);
        if (status != StatusCode.OK)
        {
            string[] causeAndText = Encoding.UTF8.GetString(message).Split('\n', 2);
            var trailers = new Metadata { { "demofl-cause", causeAndText[0] } };
            call.Reply.SetException(new RpcException(new Status(status, causeAndText[^1]), trailers));
            return;
        }

        var answer = MemoryMarshal.AsBytes(call.Answer.Span);
        if (vectorLength != answer.Length)
        {
            throw new IOException($"it sent {vectorLength} bytes for a model of {answer.Length}");
        }

        input.BaseStream.ReadExactly(answer);
        call.Reply.SetResult(message);
    }

    private Task<byte[]> CallAsync(Call call, CancellationToken cancellation)
    {
        lock (_gate)
        {
            if (_gathered is null)
            {
                _batches.Add([call], CancellationToken.None);
            }

            _gathered?.Add(call);
        }

        return call.Reply.Task.WaitAsync(cancellation);
    }

    /// <summary>Each reply is checked and encoded on this thread, while the next party trains.</summary>
    private void Exchange()
    {
        BinaryWriter? output = null;
        BinaryReader? input = null;
        foreach (var batch in _batches.GetConsumingEnumerable())
        {
            try
            {
                output ??= new BinaryWriter(new BufferedStream(new NetworkStream(_socket), BufferBytes));
                input ??= new BinaryReader(new BufferedStream(new NetworkStream(_socket), BufferBytes));
                Send(batch, output);
                Array.ForEach(batch, call => Receive(call, input));
            }
            catch (Exception e) when (e is IOException or ObjectDisposedException)
            {
                _socket.Dispose();
                var lost = new RpcException(new Status(StatusCode.Unavailable, e.Message));
                Array.ForEach(batch, call => call.Reply.TrySetException(lost));
            }
        }
    }

    private sealed record Call(Kind Kind, IMessage Message, ReadOnlyMemory<float> Model, Memory<float> Answer)
    {
        public TaskCompletionSource<byte[]> Reply { get; } = new();
    }

    private sealed class BatchedTrainer(string name, TrainerBatches batches) : IInProcessTrainer
    {
        public string Name => name;

        public async Task<TrainerDescription> DescribeAsync(DescribeRequest request, CancellationToken cancellation) =>
            TrainerDescription.Parser.ParseFrom(await batches.CallAsync(new Call(Kind.Describe, request, default, default), cancellation));

        /// <summary>A simulation has no deadlines.</summary>
        public DirectExchange ExchangeWithin(TimeSpan deadline) => ExchangeAsync;

        /// <summary>The round's events tell the host.</summary>
        public void Rejected(Protocol.DeclineCause cause, string reason) { }

        private async Task<TrainSummary?> ExchangeAsync(
            TrainHeader header,
            ReadOnlyMemory<float> model,
            Memory<float> answer,
            CancellationToken cancellation
        ) => TrainSummary.Parser.ParseFrom(await batches.CallAsync(new Call(Kind.Train, header, model, answer), cancellation));
    }
}
