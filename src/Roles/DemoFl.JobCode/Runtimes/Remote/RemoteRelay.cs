using System.ComponentModel;
using System.Text;

namespace DemoFl.JobCode;

/// <summary>
/// Stands in for a job's code on the node's machine. It is a process of its own, so that it gives the allocation or its place in the queue
/// back even if the node is killed. It exits with <see cref="CodeGuard.Interrupted"/> if the allocation ends before the code does.
/// </summary>
internal sealed class RemoteRelay(RemoteLaunch launch)
{
    /// <summary>The program's first argument. The second is the launch's file.</summary>
    public const string Word = "--code-relay";

    /// <summary>The exit code of an interruption by the allocation's time limit.</summary>
    public const int OutOfTime = CodeGuard.Interrupted + 1;

    /// <summary>The wait for a scheduler, after each way of asking it to end an allocation.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<int> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Null while the allocation waits in the queue.</summary>
    private volatile SealedChannel? _channel;

    private volatile FolderMirror[] _mirrors = [];
    private volatile IAllocation? _allocation;

    public static async Task<int> RunAsync(string path)
    {
        try
        {
            return await new RemoteRelay(RemoteLaunch.Parse(await File.ReadAllBytesAsync(path))).RunAsync();
        }
        catch (CodeException failure)
        {
            return Refuse(failure.Told, failure.Message);
        }
        catch (Exception e) when (e is Win32Exception || Refusals.IsExpected(e))
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
    }

    private static int Refuse(string told, string message)
    {
        Console.WriteLine($"{RemoteRuntime.RefusedPrefix}{told}\n{message}");
        return 1;
    }

    private async Task<int> RunAsync()
    {
        var signals = BlockingWork.OnSignals(Interrupt);
        try
        {
            await using var allocation = launch.Settings.Scheduler!.Allocation(launch);
            _allocation = allocation;
            await allocation.RequestAsync();
            BlockingWork.Start(() => Serve(allocation), Fail);
            BlockingWork.Start(ForwardInput, Fail);
            return await _end.Task;
        }
        finally
        {
            GC.KeepAlive(signals);
        }
    }

    private void Interrupt() => _end.TrySetResult(CodeGuard.Interrupted);

    private void Fail(Exception cause)
    {
        if (cause is CodeException failure)
        {
            _end.TrySetResult(Refuse(failure.Told, failure.Message));
        }

        if (FaultOfCode(cause) is { } fault)
        {
            Console.WriteLine(fault);
            _end.TrySetResult(1);
        }

        if (_channel is not null && !_end.Task.IsCompleted && _allocation!.HasTimedOutAsync().GetAwaiter().GetResult())
        {
            _end.TrySetResult(OutOfTime);
        }

        // If the agent has ended, it has said why.
        if (cause is not EndOfStreamException && !_end.Task.IsCompleted)
        {
            Console.Error.WriteLine(cause.Message);
        }

        Interrupt();
    }

    /// <summary>The cause in words, if the code would fail in the same way in another allocation; otherwise null.</summary>
    private string? FaultOfCode(Exception cause)
    {
        if (_channel is null || _end.Task.IsCompleted)
        {
            return null;
        }

        return cause is MirrorException ? cause.Message : _allocation!.BreachAsync().GetAwaiter().GetResult();
    }

    /// <summary>The node writes a line only once the code has started.</summary>
    private void ForwardInput()
    {
        while (Console.In.ReadLine() is not null)
        {
            _mirrors[launch.Exchange].Send(FunctionsProcess.RequestName);
            _channel!.Send(new Frame(FrameKind.Input));
        }

        Interrupt();
    }

    private void Serve(IAllocation allocation)
    {
        var channel = allocation.Connect();
        _mirrors = [.. launch.Carried.Select((carried, index) => new FolderMirror(channel, index, carried.Path))];
        foreach (var (index, _) in launch.Carried.Index().Where(carried => carried.Item.IsWritable))
        {
            _mirrors[index].ReceiveAtNode(launch.Settings.Limits.Scratch);
        }

        _channel = channel;
        channel.Send(new Frame(FrameKind.Launch) { Data = launch.ToJson() });
        Array.ForEach(_mirrors, mirror => mirror.SendChanges());
        channel.Send(new Frame(FrameKind.Start));
        var tunnel = new SocketTunnel(channel, beforeSending: () => { }, Fail);
        while (!_end.Task.IsCompleted)
        {
            Apply(channel.Receive(), tunnel);
        }
    }

    /// <summary>In a pod, the code can take the agent's place, and must not write to more than it was given.</summary>
    private FolderMirror WritableMirror(int index) =>
        launch.Carried.ElementAtOrDefault(index) is { IsWritable: true }
            ? _mirrors[index]
            : throw new MirrorException("the code has sent a file for a folder that it may not write to");

    private void Apply(Frame frame, SocketTunnel tunnel)
    {
        switch (frame.Kind)
        {
            case FrameKind.FilePart or FrameKind.FileEnd or FrameKind.FileRemoved:
                WritableMirror(frame.Number).Apply(frame);
                break;
            case FrameKind.Transfer or FrameKind.Disconnect:
                tunnel.Apply(frame);
                break;
            case FrameKind.Listening:
                tunnel.Listen(Path.Combine(launch.Carried[launch.Exchange].Path, CodeSite.SocketName));
                break;
            case FrameKind.Output:
                Console.WriteLine(frame.Text);
                break;
            case FrameKind.Started:
                Console.WriteLine(RemoteRuntime.StartedLine);
                break;
            case FrameKind.Unenforced:
                Console.WriteLine(RemoteRuntime.UnenforcedPrefix + frame.Text);
                break;
            case FrameKind.Refused:
                _end.TrySetResult(Refuse(frame.Text, Encoding.UTF8.GetString(frame.Data)));
                break;
            case FrameKind.Exit:
                _end.TrySetResult(frame.Number is >= 0 and < CodeGuard.Interrupted ? frame.Number : 1);
                break;
        }
    }
}
