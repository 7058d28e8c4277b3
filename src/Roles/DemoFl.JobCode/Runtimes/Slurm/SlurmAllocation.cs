using System.Diagnostics;

namespace DemoFl.JobCode;

/// <summary>One allocation by srun, with its private folder.</summary>
/// <param name="settings">A runtime with Slurm's settings.</param>
internal sealed class SlurmAllocation(CodeSettings settings) : IAllocation
{
    private static readonly TimeSpan PartitionInterval = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private readonly string _folder = settings.Slurm!.CreateFolder(settings.Label);
    private Process? _srun;
    private bool _isEnded;
    private volatile bool _isConnected;

    public Task RequestAsync()
    {
        SlurmLink.CreateSecret(_folder);
        Submit();
        return Task.CompletedTask;
    }

    public SealedChannel Connect()
    {
        while (true)
        {
            try
            {
                var channel = new SlurmLink(_srun!.StandardOutput, _srun.StandardInput, _folder, isRelay: true).Seal();
                _isConnected = true;
                return channel;
            }
            catch (IOException e)
            {
                if (!WaitsForPartitionAsync().GetAwaiter().GetResult())
                {
                    // srun has ended, and its own last line says why.
                    throw new EndOfStreamException(e.Message, e);
                }
            }

            Submit();
        }
    }

    public async Task<bool> HasTimedOutAsync()
    {
        try
        {
            return await SlurmSettings.HasTimedOutAsync(await File.ReadAllTextAsync(Path.Combine(_folder, SlurmAgent.JobIdName)));
        }
        catch (IOException)
        {
            // Without a known cause, the end counts as an interruption.
            return false;
        }
    }

    public ValueTask DisposeAsync()
    {
        using var scope = _gate.EnterScope();
        _isEnded = true;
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

    private void Submit()
    {
        using var scope = _gate.EnterScope();
        if (_isEnded)
        {
            throw new EndOfStreamException();
        }

        End();
        var start = settings.Slurm!.Command(settings.Label, settings.Limits.Memory, _folder);
        start.RedirectStandardInput = true;
        start.RedirectStandardOutput = true;
        using var refused = _srun;
        _srun = Process.Start(start)!;
    }

    /// <summary>Waits until a closed partition takes jobs again. False if it was not closed.</summary>
    private async Task<bool> WaitsForPartitionAsync()
    {
        bool wasClosed = false;
        while (await settings.Slurm!.IsPartitionClosedAsync())
        {
            wasClosed = true;
            await Task.Delay(PartitionInterval);
        }

        return wasClosed;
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
