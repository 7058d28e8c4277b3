using System.Diagnostics;
using System.Text;

namespace DemoFl.JobCode;

/// <summary>
/// Stands in for a job's code on the node's machine. It is a process of its own, so that it gives the allocation or its place in the queue
/// back even if the node is killed. It exits with <see cref="CodeGuard.Interrupted"/> if the allocation ends before the code does.
/// </summary>
internal sealed class SlurmRelay(SlurmLaunch launch)
{
    /// <summary>The program's first argument. The second is the launch's file.</summary>
    public const string Word = "--slurm-relay";

    /// <summary>The wait for srun to end, after each way of asking it.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly TaskCompletionSource<int> _end = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Null while the allocation waits in the queue.</summary>
    private volatile SealedChannel? _channel;

    private volatile FolderMirror[] _mirrors = [];

    public static async Task<int> RunAsync(string path)
    {
        try
        {
            return await new SlurmRelay(SlurmLaunch.Parse(await File.ReadAllBytesAsync(path))).RunAsync();
        }
        catch (Exception e) when (e is Win32Exception || Refusals.IsExpected(e))
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
    }

    private async Task<int> RunAsync()
    {
        var signals = BlockingWork.OnSignals(Interrupt);
        var settings = launch.Settings;
        string folder = settings.Slurm!.CreateFolder(settings.Label);
        try
        {
            SealedChannel.CreateSecret(folder);
            var start = settings.Slurm.Command(settings.Label, settings.Limits.Memory, folder);
            start.RedirectStandardInput = true;
            start.RedirectStandardOutput = true;
            using var srun = Process.Start(start)!;
            BlockingWork.Start(() => Serve(srun, folder), Fail);
            BlockingWork.Start(ForwardInput, Fail);
            int exitCode = await _end.Task;
            End(srun);
            return exitCode;
        }
        finally
        {
            CodeFolders.Remove(folder);
            GC.KeepAlive(signals);
        }
    }

    private void Interrupt() => _end.TrySetResult(CodeGuard.Interrupted);

    private void Fail(Exception cause)
    {
        // If srun has ended, it has said why.
        if (cause is not EndOfStreamException && _channel is not null && !_end.Task.IsCompleted)
        {
            Console.Error.WriteLine(cause.Message);
        }

        Interrupt();
    }

    /// <summary>The agent ends with its input. Only a signal makes srun leave the queue, and SIGKILL would leave the job there.</summary>
    private void End(Process srun)
    {
        srun.StandardInput.BaseStream.Close();
        if (!srun.WaitForExit(_channel is null ? TimeSpan.Zero : Patience))
        {
            using var kill = Process.Start("/bin/sh", ["-c", $"kill -TERM {srun.Id} 2>/dev/null"]);
            srun.WaitForExit(Patience);
        }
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

    private void Serve(Process srun, string folder)
    {
        var channel = new SealedChannel(srun.StandardOutput, srun.StandardInput, folder, isRelay: true);
        _mirrors = [.. launch.Carried.Select((carried, index) => new FolderMirror(channel, index, carried.Path))];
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

    private void Apply(Frame frame, SocketTunnel tunnel)
    {
        switch (frame.Kind)
        {
            case FrameKind.FilePart or FrameKind.FileEnd or FrameKind.FileRemoved:
                _mirrors[frame.Number].Apply(frame);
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
                Console.WriteLine(SlurmRuntime.StartedLine);
                break;
            case FrameKind.Unenforced:
                Console.WriteLine(SlurmRuntime.UnenforcedPrefix + frame.Text);
                break;
            case FrameKind.Refused:
                Console.WriteLine($"{SlurmRuntime.RefusedPrefix}{frame.Text}\n{Encoding.UTF8.GetString(frame.Data)}");
                _end.TrySetResult(1);
                break;
            case FrameKind.Exit:
                _end.TrySetResult(frame.Number is >= 0 and < CodeGuard.Interrupted ? frame.Number : 1);
                break;
        }
    }
}
