using DemoFl.JobCode;
using DemoFl.Lab.Doctor;
using DemoFl.Sites;

namespace DemoFl.Cli.Configuration;

/// <summary>Tries one of a node's runtimes as a job would use it.</summary>
/// <param name="data">The node's datasets, in that runtime.</param>
/// <param name="owner">The owner, whose files the runtime must hide.</param>
/// <param name="cancellation">Interrupts the checks.</param>
internal sealed class RuntimeDoctor(DataSettings data, DataOwner owner, CancellationToken cancellation)
{
    public const string Name = "code";

    private static readonly TimeSpan QueuePatience = TimeSpan.FromMinutes(2);

    /// <summary>One check for each language and dataset. It throws if it fails.</summary>
    public IEnumerable<Func<Task<Finding>>> Checks()
    {
        // The runtime refuses jobs on a service that it cannot confine.
        var refused = ServiceForwarder.Supports(data.Code) ? [] : data.Specs.Values.Select(DataSettings.ServicePathOf).OfType<string>();
        foreach (string path in data.CodePaths.Except(refused))
        {
            if (data.Code.Python is not null)
            {
                yield return () => CheckAsync(isR: false, path);
            }

            if (data.Code.Rscript is not null)
            {
                yield return () => CheckAsync(isR: true, path);
            }
        }
    }

    private async Task<Finding> CheckAsync(bool isR, string path)
    {
        bool showsData = data.Specs.Values.Any(spec => DataSettings.CodePathOf(spec) == path);

        // Without a state folder, the trial leaves the node's own untouched.
        var settings = data.CodeFor(owner, path, showsData) with { State = null };
        string runtime = settings.Name is "" ? "" : $"runtime {settings.Name}: ";
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        limit.CancelAfter(settings.Scheduler is null ? Timeout.InfiniteTimeSpan : QueuePatience);
        try
        {
            await TrialFunction.RunAsync(settings, isR, showsData && settings.Service is null ? path : null, limit.Token);
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            string detail = $"{runtime}not tried, because the cluster has not run it within {QueuePatience.TotalMinutes} minutes.";
            return Finding.Warn(Name, detail, "run this check again when the queue is shorter.");
        }
        catch (CodeException failure)
        {
            throw new CodeException(failure.Told, runtime + failure.Message);
        }

        string runs = $"{runtime}{(isR ? settings.Rscript : settings.Python)} runs a function {settings.Place}, for {path}";
        return isR || OperatingSystem.IsWindows() ? Finding.Ok(Name, runs) : await CheckTrainingAsync(settings, path, runs);
    }

    private async Task<Finding> CheckTrainingAsync(CodeSettings settings, string path, string runs)
    {
        using var site = new CodeSite(data.CodeFor(owner, path), path, owner.State);
        var devices = settings.Devices is [] ? null : await site.CheckAsync(cancellation);
        if (devices?.Fault() is { } fault)
        {
            return Finding.Warn(Name, $"{runs}, but {fault.Cause}.", $"{fault.Remedy}.");
        }

        // This command runs outside the node's unit, whose limits it therefore cannot try.
        string usable = devices is null ? "" : $"; {devices.Summary}; {SandboxDevices.UnitRemedy}";
        string key = settings.Setting("devices", "sandbox-device");
        string hidden = site.HidesGpus ? $"; the code gets no GPU unless {key} names one, such as /dev/nvidia0" : "";
        return Finding.Ok(Name, runs + usable + hidden);
    }
}
