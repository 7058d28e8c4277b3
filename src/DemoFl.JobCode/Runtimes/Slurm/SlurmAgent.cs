namespace DemoFl.JobCode;

/// <summary>The <see cref="RemoteAgent"/> on a compute node, where it opens the sandbox or the image that the node itself would.</summary>
internal sealed class SlurmAgent(RemoteLaunch launch, string own) : IAgentPlace
{
    /// <summary>The program's first argument. The second is the allocation's private folder.</summary>
    public const string Word = "--slurm-agent";

    private ICodeRuntime? _runtime;

    public string Own => own;

    public int Cpus => launch.Settings.Slurm!.Cpus ?? 1;

    public static async Task<int> RunAsync(string folder)
    {
        try
        {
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

    public string PathOf(int carried) => Path.Combine(own, $"{carried}");

    public async Task OpenAsync()
    {
        string[] granted = (CommandContext.Current.Variable("SLURM_STEP_GPUS") ?? "").Split(',', StringSplitOptions.RemoveEmptyEntries);
        var settings = launch.Settings with
        {
            Slurm = null,
            State = own,
            Devices = [.. launch.Settings.Devices, .. granted.Select(number => $"/dev/nvidia{number}")],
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
}
