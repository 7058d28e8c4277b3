using System.Diagnostics;

namespace DemoFl.JobCode;

/// <summary>One run of srun, with its private folder.</summary>
/// <param name="settings">A runtime with Slurm's settings.</param>
internal sealed class SlurmAllocation(CodeSettings settings) : IAllocation
{
    private readonly string _folder = settings.Slurm!.CreateFolder(settings.Label);
    private Process? _srun;
    private volatile bool _isConnected;

    public Task RequestAsync()
    {
        SlurmLink.CreateSecret(_folder);
        var start = settings.Slurm!.Command(settings.Label, settings.Limits.Memory, _folder);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        _srun = Process.Start(start)!;
        return Task.CompletedTask;
    }

    public SealedChannel Connect()
    {
        try
        {
            var channel = new SlurmLink(_srun!.StandardOutput, _srun.StandardInput, _folder, isRelay: true).Seal();
            _isConnected = true;
            return channel;
        }
        catch (IOException e)
        {
            // srun has ended, and its own last line says why.
            throw new EndOfStreamException(e.Message, e);
        }
    }

    public ValueTask DisposeAsync()
    {
        try
        {
            End();
        }
        finally
        {
            _srun?.Dispose();
            CodeFolders.Remove(_folder);
        }

        return ValueTask.CompletedTask;
    }

    /// <summary>The agent ends with its input. Only a signal makes srun leave the queue, and SIGKILL would leave the job there.</summary>
    private void End()
    {
        if (_srun is null)
        {
            return;
        }

        _srun.StandardInput.BaseStream.Close();
        if (!_srun.WaitForExit(_isConnected ? RemoteRelay.Patience : TimeSpan.Zero))
        {
            using var kill = Process.Start("/bin/sh", ["-c", $"kill -TERM {_srun.Id} 2>/dev/null"]);
            _srun.WaitForExit(RemoteRelay.Patience);
        }
    }
}
