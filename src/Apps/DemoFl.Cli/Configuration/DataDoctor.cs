using DemoFl.JobCode;
using DemoFl.Lab.Doctor;
using DemoFl.Sites;
using Microsoft.Extensions.Logging.Abstractions;

namespace DemoFl.Cli.Configuration;

/// <summary>Opens each of a party's datasets, and tries each runtime on them.</summary>
internal sealed class DataDoctor(DataSettings data, DataOwner owner, FindingList findings, CancellationToken cancellation)
{
    /// <param name="node">The node's name, by which its systemd unit is found.</param>
    public async Task CheckAsync(string node)
    {
        foreach (var (name, spec) in data.Specs)
        {
            string fix = DataSettings.ServicePathOf(spec) is { } file
                ? $"correct {file}; its service must be running."
                : "correct the key data, dataset or trainer; a trainer must be running.";
            await findings.CheckAsync("data", fix, () => OpenAsync(name, spec));
        }

        // A service's file that cannot be read has been reported, and would fail every runtime too.
        if (!data.Specs.Values.Any(IsUnreadableService))
        {
            await CheckRuntimesAsync(node);
        }
    }

    private async Task<Finding> OpenAsync(string name, string spec)
    {
        var alone = data with { Specs = new Dictionary<string, string> { [name] = spec } };
        using var catalog = new DatasetCatalog(alone, owner, ["doctor"]);
        await catalog.OpenAsync(isForOneJob: false, NullLoggerFactory.Instance, cancellation);
        if (data.ServiceOf(spec) is { } service)
        {
            using var connection = await ServiceRelay.ConnectAsync(service, cancellation);
            return Finding.Ok("data", $"{spec} answers at {service.Address}");
        }

        return DataSettings.IsTrainer(spec) || (DataSettings.CodePathOf(spec) ?? Learning.Datasets.PlaceOf(spec)) is not null
            ? Finding.Ok("data", spec)
            : Finding.Warn("data", $"{spec} is synthetic.", "name your own data with the key data.");
    }

    private bool IsUnreadableService(string spec)
    {
        try
        {
            _ = data.ServiceOf(spec);
            return false;
        }
        catch (Exception e) when (e is CliException || Refusals.IsExpected(e))
        {
            return true;
        }
    }

    private async Task CheckRuntimesAsync(string node)
    {
        foreach (var check in data.InEachRuntime().SelectMany(runtime => new RuntimeDoctor(runtime, owner, cancellation).Checks()))
        {
            await findings.CheckAsync(RuntimeDoctor.Name, "see \"Prepare a site to run code\" in the manual.", check);
        }

        var runtimes = data.InEachRuntime().Select(runtime => runtime.Code).Where(UnitCheck.Concerns);
        if (runtimes.ToArray() is [_, ..] confined && UnitCheck.Of(node, confined) is { } unit)
        {
            findings.Add(unit);
        }
    }
}
