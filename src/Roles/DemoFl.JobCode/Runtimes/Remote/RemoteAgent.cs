using System.Text;
using DemoFl.Wire;

namespace DemoFl.JobCode;

/// <summary>The surroundings of a <see cref="RemoteAgent"/>.</summary>
internal interface IAgentPlace
{
    /// <summary>A private folder, on the file system of the carried paths.</summary>
    string Own { get; }

    /// <summary>The cores that the scheduler has granted.</summary>
    int Cpus { get; }

    /// <summary>Where the agent keeps its copy of a carried path.</summary>
    string PathOf(int carried);

    /// <summary>Prepares the code's isolation, with the carried paths.</summary>
    /// <exception cref="CodeException">It cannot start here.</exception>
    Task OpenAsync();

    /// <inheritdoc cref="ICodeRuntime.Start"/>
    CodeProcess Start(CodeCommand command);
}

/// <summary>
/// Runs a job's code in an allocation, under the limits that the node itself would use. It has none of the node's keys, and ends the code
/// when the relay or the allocation ends.
/// </summary>
internal sealed class RemoteAgent(SealedChannel channel, RemoteLaunch launch, IAgentPlace place)
{
    /// <summary>Slurm signals the code as well, which may end first.</summary>
    private static readonly TimeSpan SignalDelay = TimeSpan.FromSeconds(1);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);

    private readonly TaskCompletionSource _stop = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private FolderMirror[] _mirrors = [];

    /// <summary>Why a file cannot be copied, which another allocation would not change; or null.</summary>
    private volatile string? _fault;

    private string Socket => Path.Combine(place.Own, CodeSite.SocketName);

    public async Task RunAsync()
    {
        var signals = BlockingWork.OnSignals(() => _stop.TrySetResult());
        DiagnosticSink.Current = new DiagnosticSink(Forward);
        ReceiveCarried();
        if (!await TryOpenAsync())
        {
            return;
        }

        channel.Send(new Frame(FrameKind.Started));
        launch.Command.Variables.Remove("OMP_NUM_THREADS", out string? threads);
        if (threads is not null)
        {
            launch.Command.Variables["OMP_NUM_THREADS"] = $"{place.Cpus}";
        }

        await using var process = place.Start(launch.Command with { OnLine = line => Guarded(() => SendOutput(line)) });
        BlockingWork.Start(() => Serve(process), Fail);
        await AnnounceTrainerAsync(process);
        await Task.WhenAny(process.Exit, _stop.Task);
        await ChangeSignal.EndsWithinAsync(_stop.Task, SignalDelay);
        if (!_stop.Task.IsCompleted && !process.IsInterrupted)
        {
            if (process.Breach is { } breach)
            {
                channel.Send(new Frame(FrameKind.Output, Text: breach));
            }

            Guarded(SendState);
        }

        if (_fault is { } fault)
        {
            channel.Send(new Frame(FrameKind.Output, Text: fault));
            channel.Send(new Frame(FrameKind.Exit, 1));
        }
        else if (!_stop.Task.IsCompleted && !process.IsInterrupted)
        {
            channel.Send(new Frame(FrameKind.Exit, await process.Exit));
        }

        GC.KeepAlive(signals);
    }

    private string PathOf(int carried) => place.PathOf(carried);

    private void ReceiveCarried()
    {
        foreach (var (index, _) in launch.Carried.Index().Where(carried => carried.Item.IsFolder))
        {
            Directory.CreateDirectory(PathOf(index));
        }

        _mirrors = [.. launch.Carried.Select((_, index) => new FolderMirror(channel, index, PathOf(index)))];
        while (channel.Receive() is { Kind: not FrameKind.Start } frame)
        {
            _mirrors[frame.Number].Apply(frame);
        }

        Array.ForEach(_mirrors, mirror => mirror.AssumeEqual());
    }

    /// <summary>False if the runtime cannot start here, of which the relay has been told.</summary>
    private async Task<bool> TryOpenAsync()
    {
        try
        {
            await place.OpenAsync();
            return true;
        }
        catch (CodeException failure)
        {
            channel.Send(new Frame(FrameKind.Refused, Text: failure.Told) { Data = Encoding.UTF8.GetBytes(failure.Message) });
            return false;
        }
    }

    private void Serve(CodeProcess process)
    {
        // The state reaches the node before any answer that depends on it.
        var tunnel = new SocketTunnel(channel, SendState, Fail);
        while (true)
        {
            var frame = channel.Receive();
            switch (frame.Kind)
            {
                case FrameKind.Input:
                    _ = process.SendLineAsync();
                    break;
                case FrameKind.Connect:
                    tunnel.Connect(frame.Number, Socket);
                    break;
                case FrameKind.Transfer or FrameKind.Disconnect:
                    tunnel.Apply(frame);
                    break;
                default:
                    _mirrors[frame.Number].Apply(frame);
                    break;
            }
        }
    }

    private async Task AnnounceTrainerAsync(CodeProcess process)
    {
        if (launch.State < 0)
        {
            return;
        }

        string shown = Path.Combine(PathOf(launch.Exchange), CodeSite.SocketName);
        while (!process.Exit.IsCompleted && !_stop.Task.IsCompleted)
        {
            if (File.Exists(shown))
            {
                // As at the node, the socket is moved out of the code's reach first, and a link is refused.
                Directory.Move(shown, Socket);
                channel.Send(new FileInfo(Socket).LinkTarget is null ? new Frame(FrameKind.Listening) : new Frame(FrameKind.Exit, 1));
                return;
            }

            await Task.Delay(PollInterval);
        }
    }

    private void SendState()
    {
        if (launch.State >= 0)
        {
            _mirrors[launch.State].SendChanges();
        }
    }

    private void SendOutput(string line)
    {
        if (line == FunctionsProcess.ReplyLine && launch.State < 0)
        {
            _mirrors[launch.Exchange].Send(FunctionsProcess.ReplyName);
            File.Delete(Path.Combine(PathOf(launch.Exchange), FunctionsProcess.ReplyName));
            File.Delete(Path.Combine(PathOf(launch.Exchange), FunctionsProcess.RequestName));
        }

        channel.Send(new Frame(FrameKind.Output, Text: line));
    }

    private void Forward(Diagnostic diagnostic)
    {
        if (diagnostic.Code == NodeCodes.CodeLimitUnenforced.Name)
        {
            channel.Send(new Frame(FrameKind.Unenforced, Text: diagnostic.Text));
        }
    }

    private void Guarded(Action work)
    {
        try
        {
            work();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            Fail(e);
        }
    }

    /// <summary>A message could name a file of the code's, and the scheduler passes on or stores this output unencrypted.</summary>
    private void Fail(Exception cause)
    {
        if (cause is MirrorException or UnauthorizedAccessException)
        {
            _fault = cause.Message;
        }
        else if (cause is not EndOfStreamException)
        {
            Console.Error.WriteLine($"The agent cannot pass on the code's files ({cause.GetType().Name}).");
        }

        _stop.TrySetResult();
    }
}
