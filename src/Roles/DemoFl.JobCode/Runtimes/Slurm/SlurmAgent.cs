using System.Globalization;

namespace DemoFl.JobCode;

/// <summary>The <see cref="RemoteAgent"/> on a compute node, where it opens the sandbox or the image that the node itself would.</summary>
internal sealed class SlurmAgent(RemoteLaunch launch, string own) : IAgentPlace
{
    /// <summary>The program's first argument. The second is the allocation's private folder.</summary>
    public const string Word = "--slurm-agent";

    /// <summary>The file in that folder in which the agent leaves Slurm's number of the allocation.</summary>
    public const string JobIdName = "job-id";

    private ICodeRuntime? _runtime;

    public string Own => own;

    public int Cpus => launch.Settings.Slurm!.Cpus ?? 1;

    public static async Task<int> RunAsync(string folder)
    {
        try
        {
            await File.WriteAllTextAsync(Path.Combine(folder, JobIdName), CommandContext.Current.Variable("SLURM_JOB_ID"));
            var channel = new SlurmLink(Console.In, Console.Out, folder, isRelay: false).Seal();
            var launch = RemoteLaunch.Parse(channel.Receive().Data);
            using var own = new MemoryFolder();
            await new RemoteAgent(channel, launch, new SlurmAgent(launch, own.FullName)).RunAsync();
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            await Console.Error.WriteLineAsync(e.Message);
        }

        // Otherwise srun would add a last line that says less.
        return 0;
    }

    /// <summary>
    /// The devices of the step's GPUs. Slurm numbers GPUs by their order in its own list, and not by their devices. Where it confines a
    /// step, exactly the granted ones open. Elsewhere jobs take its numbers for positions on the PCI bus.
    /// </summary>
    /// <param name="numbers">The value of SLURM_STEP_GPUS.</param>
    /// <param name="inBusOrder">The machine's GPUs.</param>
    /// <param name="canOpen">Whether this step may use a device.</param>
    /// <exception cref="CodeException">The driver lacks a granted GPU.</exception>
    public static string[] GrantedGpus(string numbers, string[] inBusOrder, Predicate<string> canOpen)
    {
        string[] granted = numbers.Split(',', StringSplitOptions.RemoveEmptyEntries);
        if (granted is [])
        {
            return [];
        }

        string[] usable = Array.FindAll(inBusOrder, canOpen);
        if (usable.Length > 0 && usable.Length <= granted.Length)
        {
            return usable;
        }

        return Array.ConvertAll(granted, DeviceOf);

        string DeviceOf(string number) =>
            int.TryParse(number, CultureInfo.InvariantCulture, out int index) && inBusOrder.ElementAtOrDefault(index) is { } device
                ? device
                : throw new CodeException(RemoteRuntime.Told, $"Slurm grants GPU {number}, which NVIDIA's driver lacks; check slurm.gres");
    }

    public string PathOf(int carried) => Path.Combine(own, $"{carried}");

    public async Task OpenAsync()
    {
        string[] granted = GrantedGpus(CommandContext.Current.Variable("SLURM_STEP_GPUS") ?? "", NvidiaGpu.InBusOrder(), CanOpen);
        var settings = launch.Settings with
        {
            Slurm = null,
            State = own,
            Devices = [.. launch.Settings.Devices, .. granted],
            Hidden = [.. launch.Settings.Hidden, launch.Settings.Slurm!.Folder],
        };
        var runtime = await CodeRuntimes.OpenAsync(settings, launch.Needs with { Scratch = own }, CancellationToken.None);
        foreach (var (index, carried) in launch.Carried.Index())
        {
            _ = carried.IsWritable ? runtime.Share(PathOf(index), carried.Target) : runtime.Show(PathOf(index), carried.Target);
        }

        _runtime = runtime;
    }

    public CodeProcess Start(CodeCommand command) => _runtime!.Start(command);

    private static bool CanOpen(string device)
    {
        try
        {
            using var handle = File.OpenHandle(device, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
