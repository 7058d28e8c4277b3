using System.Security.Cryptography;
using DemoFl.Sharing;
using DemoFl.Storage;
using DemoFl.V1;
using Grpc.Core;
using Microsoft.Win32.SafeHandles;
using Call = Grpc.Core.AsyncDuplexStreamingCall<DemoFl.V1.TrainRequest, DemoFl.V1.TrainReply>;

namespace DemoFl.Node.Trainers;

/// <summary>
/// The call TrainShared: the vectors pass through a window of shared memory, and the messages only hand it over. Each call has its own
/// window, so the trainer of a cancelled call cannot write into the next one's.
/// </summary>
/// <param name="start">Starts the call.</param>
/// <param name="address">The trainer's, for messages.</param>
/// <param name="refused">Called if the trainer cannot share memory with this node.</param>
/// <param name="folder">The folder for the windows of a trainer in a sandbox, which cannot open the node's files; or null.</param>
internal sealed class SharedExchange(Func<Call> start, TrainerAddress address, Action refused, string? folder = null)
{
    /// <summary>Smaller models are streamed, which costs no more than making a window.</summary>
    public const int MinBytes = 256 * 1024;

    /// <summary>Small enough to stay in the processor's cache, and within the memory bound for large models.</summary>
    public const int WindowBytes = 4 * 1024 * 1024;

    /// <summary>Sends the model and receives the answer, which may overwrite it.</summary>
    /// <returns>The summary; null if the trainer has not trained, and the model must be streamed.</returns>
    /// <exception cref="TrainerException">The trainer broke the contract.</exception>
    /// <exception cref="RpcException">The call failed.</exception>
    public async Task<TrainSummary?> TryAsync(
        TrainHeader header,
        ReadOnlyMemory<float> model,
        Memory<float> answer,
        CancellationToken cancellation
    )
    {
        string name = RandomNumberGenerator.GetHexString(32);
        using var window = header.ByteLength < MinBytes ? null : TryCreate($"demofl-{name}");
        var parts = new Blob(model).Chunks(WindowBytes);
        if (window is null || !TryAllocate(window, parts.First()))
        {
            return null;
        }

        header = header.Clone();
        header.Window = new SharedWindow
        {
            Process = (uint)Environment.ProcessId,
            File = (uint)window.DangerousGetHandle(),
            Name = name,
            ByteLength = WindowBytes,
        };
        using var call = start();
        TrainReply? first;
        try
        {
            await SayAsync(call, new TrainRequest { Header = header }, isLast: false, cancellation);
            await SendAsync(call, window, [.. parts], isAll: (long)answer.Length * sizeof(float) <= WindowBytes, cancellation);
            first = await NextAsync(call, cancellation);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            refused();
            return null;
        }

        return await ReceiveAsync(call, window, first, answer, cancellation);
    }

    private SafeFileHandle? TryCreate(string name)
    {
        try
        {
            // CreateNew follows no link that the trainer may have put there.
            return folder is null
                ? AnonymousFile.TryCreate(name)
                : File.OpenHandle(Path.Combine(folder, name), FileMode.CreateNew, FileAccess.ReadWrite, options: FileOptions.DeleteOnClose);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Writes the first part, which is the largest. Later writes need no more memory.</summary>
    private static bool TryAllocate(SafeFileHandle window, ReadOnlyMemory<byte> part)
    {
        try
        {
            RandomAccess.Write(window, part.Span, 0);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task SayAsync(Call call, TrainRequest request, bool isLast, CancellationToken cancellation)
    {
        try
        {
            // A header is followed at once, and the end of the stream flushes.
            call.RequestStream.WriteOptions = isLast || request.Header is not null ? Wire.BatchedWrites.Unflushed : null;
            await call.RequestStream.WriteAsync(request, cancellation);
            await (isLast ? call.RequestStream.CompleteAsync() : Task.CompletedTask);
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException or IOException)
        {
            // The trainer has ended the call already; reading says how.
        }
    }

    private static async Task<TrainReply?> NextAsync(Call call, CancellationToken cancellation) =>
        await call.ResponseStream.MoveNext(cancellation) ? call.ResponseStream.Current : null;

    private async Task SendAsync(Call call, SafeFileHandle window, ReadOnlyMemory<byte>[] parts, bool isAll, CancellationToken cancellation)
    {
        for (int i = 0; i < parts.Length; i++)
        {
            if (i > 0)
            {
                RequireFilled(await NextAsync(call, cancellation), 0);
                RandomAccess.Write(window, parts[i].Span, 0);
            }

            await SayAsync(call, new TrainRequest { Filled = (uint)parts[i].Length }, isAll && i == parts.Length - 1, cancellation);
        }
    }

    private async Task<TrainSummary> ReceiveAsync(
        Call call,
        SafeFileHandle window,
        TrainReply? reply,
        Memory<float> answer,
        CancellationToken cancellation
    )
    {
        long length = (long)answer.Length * sizeof(float);
        for (long at = 0; at < length; at += WindowBytes)
        {
            var part = answer.BytesAt(at, (int)Math.Min(WindowBytes, length - at));
            RequireFilled(reply, part.Length);
            if (RandomAccess.Read(window, part.Span, 0) != part.Length)
            {
                throw Unusable("truncated the shared memory");
            }

            if (length - at > WindowBytes)
            {
                await SayAsync(call, new TrainRequest { Filled = 0 }, isLast: length - at <= 2L * WindowBytes, cancellation);
            }

            reply = await NextAsync(call, cancellation);
        }

        var summary = reply?.Summary ?? throw Unusable("sent no summary after the model");
        return await NextAsync(call, cancellation) is null ? summary : throw Unusable("sent more after its summary");
    }

    private void RequireFilled(TrainReply? reply, int bytes)
    {
        if (reply is not { HasFilled: true } || reply.Filled != bytes)
        {
            throw Unusable($"did not hand the shared memory over with {bytes} bytes");
        }
    }

    private TrainerException Unusable(string what) => new($"the trainer at {address} {what}") { Told = DeclineCause.TrainerFailed };
}
