using System.Diagnostics;
using DemoFl.Coordinator.Storage;

namespace DemoFl.JobCode;

/// <summary>The allocation in which a runtime's code runs. A null value leaves the choice to the cluster.</summary>
/// <param name="Folder">A folder that the node and the compute nodes share.</param>
/// <param name="Program">The words that start this program, here and on the compute nodes.</param>
internal sealed record SlurmSettings(string Folder, string[] Program) : IScheduler
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    public string? Partition { get; init; }

    public string? Account { get; init; }

    public string? Gres { get; init; }

    public int? Cpus { get; init; }

    public TimeSpan? Time { get; init; }

    public TimeSpan Idle { get; init; } = IScheduler.DefaultIdle;

    public string Name => "Slurm";

    public string Remedy => "check the runtime's key slurm, and that the compute nodes have its folder and demofl";

    public IAllocation Allocation(RemoteLaunch launch) => new SlurmAllocation(launch.Settings);

    /// <summary>A folder that the node made itself, as for a share that is not mounted, would be one that no compute node sees.</summary>
    /// <exception cref="CodeException">It does not exist.</exception>
    public void RequireFolder()
    {
        if (!Directory.Exists(Folder))
        {
            throw new CodeException(RemoteRuntime.Told, $"there is no folder {Folder}; mount or create it, or correct slurm.folder");
        }
    }

    /// <summary>Makes the private folder of one allocation.</summary>
    /// <exception cref="CodeException">Another user could replace it.</exception>
    public string CreateFolder(string label)
    {
        RequireFolder();
        string ofNode = Path.Combine(Folder, NameOf(label));
        if (!Path.Exists(ofNode))
        {
            Directory.CreateDirectory(ofNode);
        }

        if (!OwnFolder.TryRestrict(ofNode))
        {
            const string Advice = "remove it, or choose a slurm folder that only the node's user can write to";
            throw new CodeException(RemoteRuntime.Told, $"{ofNode} is a link, or the node's user cannot make it private; {Advice}");
        }

        return PrivateFolder.Create(Path.Combine(ofNode, $"{Guid.NewGuid():N}")).FullName;
    }

    /// <summary>Asks for an allocation, and starts the agent in it. The node's other variables could be secrets, and stay here.</summary>
    public ProcessStartInfo Command(string label, long? memory, string folder)
    {
        (string Option, object? Value)[] chosen =
        [
            ("partition", Partition),
            ("account", Account),
            ("gres", Gres),
            ("cpus-per-task", Cpus),
            ("time", Time is { } time ? (long)Math.Ceiling(time.TotalMinutes) : null),
            ("mem", (memory >> 20) + IScheduler.AgentMebibytes),
        ];
        var options = chosen.Where(option => option.Value is not null).Select(option => $"--{option.Option}={option.Value}");
        string[] common = [$"--job-name={NameOf(label)}", "--nodes=1", "--ntasks=1", "--chdir=/", "--export=PATH,HOME,DOTNET_ROOT"];
        var start = StartInfo.Of(CodeProcess.Find("srun"), [.. common, .. options, .. Program, SlurmAgent.Word, folder]);

        // A node that itself runs in an allocation would otherwise get a step of that one.
        start.Environment.Remove("SLURM_JOB_ID");
        start.Environment.Remove("SLURM_JOBID");
        return start;
    }

    /// <summary>
    /// Whether the partition is drained or inactive, as for maintenance. Slurm then refuses a job instead of queueing it.
    /// </summary>
    public async Task<bool> IsPartitionClosedAsync()
    {
        // sinfo refuses these two options together.
        string chosen = Partition is null ? "--all" : $"--partition={Partition}";
        var list = StartInfo.Of(CodeProcess.Find("sinfo"), ["--noheader", "--format=%P %a", chosen]);
        string[] lines = await CodeProcess.OutputOfAsync(list, Patience);

        // An asterisk marks the default partition.
        string[] own = Array.FindAll(lines, line => Partition is not null || line.Contains('*', StringComparison.Ordinal));
        return own is not [] && own.All(line => line.Split(' ') is [_, "drain" or "inact" or "inactive"]);
    }

    /// <summary>Whether Slurm has ended an allocation for its time limit. It remembers that for some minutes.</summary>
    public static async Task<bool> HasTimedOutAsync(string jobId)
    {
        var list = StartInfo.Of(CodeProcess.Find("squeue"), ["--noheader", "--states=all", $"--jobs={jobId}", "--format=%r"]);
        return (await CodeProcess.OutputOfAsync(list, Patience)).Contains("TimeLimit");
    }

    /// <summary>Cancels the allocations that an earlier process of this node has left, and deletes their folders.</summary>
    public async Task RemoveLeftoversAsync(string label)
    {
        var cancel = StartInfo.Of(CodeProcess.Find("scancel"), [$"--name={NameOf(label)}", $"--user={Environment.UserName}"]);
        await CodeProcess.OutputOfAsync(cancel, Patience);
        string ofNode = Path.Combine(Folder, NameOf(label));
        if (OwnFolder.TryRestrict(ofNode))
        {
            CodeFolders.Remove(ofNode);
        }
    }

    private static string NameOf(string label) => $"demofl-{label}";
}
