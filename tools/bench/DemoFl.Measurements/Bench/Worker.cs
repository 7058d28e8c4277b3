using System.Diagnostics;
using System.Text.Json;

namespace DemoFl.Measurements.Bench;

/// <summary>A process of this program that runs <see cref="WorkerHost"/>: what it uses is its own. It ends with this one, whatever ends this one.</summary>
internal sealed class Worker : IDisposable
{
    private static readonly TimeSpan StopPatience = TimeSpan.FromSeconds(10);

    private readonly Process _process;

    private Worker(Process process) => _process = process;

    /// <summary>Starts a process that answers for what <paramref name="role"/> is called.</summary>
    /// <param name="role">One of <see cref="WorkerHost"/>'s.</param>
    /// <param name="givesWay">Whether it gets only what the others leave of the processors.</param>
    /// <param name="isCrowd">Whether it stands for a thousand processes, each of which would have filled little of its heap by the end: so this one fills as much before it is cleaned.</param>
    /// <param name="hasBuffersOfMany">Whether it keeps as many buffers as its hundred nodes would in processes of their own; with those of one, a tenth of its time goes to the collector.</param>
    public static Worker Start(string role, bool givesWay = false, bool isCrowd = false, bool hasBuffersOfMany = false)
    {
        string[] command = [.. givesWay ? ["nice", "-n", "19"] : Array.Empty<string>(), "dotnet", "exec", typeof(Worker).Assembly.Location, WorkerHost.Argument, role];
        var start = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true };
        if (isCrowd)
        {
            // 512 MB, in hexadecimal. The runtime takes no more than half of a segment.
            (start.Environment["DOTNET_GCgen0size"], start.Environment["DOTNET_GCSegmentSize"], start.Environment["DOTNET_gcConcurrent"]) = ("20000000", "40000000", "0");
        }

        if (hasBuffersOfMany) start.Environment["DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXARRAYSPERPARTITION"] = "3200";
        return new Worker(Process.Start(start)!);
    }

    /// <summary>Asks, and waits for the answer. One question at a time.</summary>
    /// <param name="question">One word.</param>
    /// <param name="about">What belongs to it, or null.</param>
    /// <exception cref="IOException">It ended instead; why is on the standard error.</exception>
    public async Task<T> AskAsync<T>(string question, object? about = null)
    {
        await _process.StandardInput.WriteLineAsync($"{question} {JsonSerializer.Serialize(about)}");
        string answer = await _process.StandardOutput.ReadLineAsync() ?? throw new IOException($"The other process ended instead of answering '{question}'.");
        return JsonSerializer.Deserialize<T>(answer)!;
    }

    /// <summary>Asks for something to be done, and waits until it is.</summary>
    /// <inheritdoc cref="AskAsync{T}"/>
    public Task TellAsync(string question, object? about = null) => AskAsync<bool>(question, about);

    /// <summary>The CPU time that it has used.</summary>
    public Task<double> CpuSecondsAsync() => AskAsync<double>("cpu");

    public void Dispose()
    {
        _process.StandardInput.Close();
        if (!_process.WaitForExit(StopPatience)) _process.Kill();
        _process.Dispose();
    }
}
