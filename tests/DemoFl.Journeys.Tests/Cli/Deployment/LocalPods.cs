using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>
/// The pods of an overlay as plain processes: commands, arguments and environment are those of the manifests, volumes are folders of a test's own, and ports are
/// free ones of this machine.
/// </summary>
/// <param name="overlay">With the pods.</param>
/// <param name="volumes">The folder that has one for each volume.</param>
internal sealed partial class LocalPods(Overlay overlay, string volumes) : IDisposable
{
    private readonly List<Started> _running = [];

    /// <summary>Where nodes find the server, once it listens.</summary>
    public Uri? Server { get; set; }

    /// <summary>Starts every pod of a set, after its init containers have done their work. Those that stay beside a pod are started, too, if there is but one.</summary>
    public async Task<Started[]> StartAsync(string set)
    {
        var spec = overlay.Named("StatefulSet", set)["spec"]!;
        var pods = new List<Started>();
        for (int index = 0; index < spec["replicas"]!.GetValue<int>(); index++)
        {
            var pod = spec["template"]!["spec"]!;
            foreach (var container in pod["initContainers"]?.AsArray() ?? [])
            {
                string[] arguments = ArgumentsOf(pod, container!, $"{set}-{index}", index);
                if (container!["restartPolicy"] is null)
                {
                    await Demofl.RunAsync(arguments).SucceededAsync();
                }
                else if (spec["replicas"]!.GetValue<int>() == 1)
                {
                    _running.Add(Demofl.StartProcess(arguments));
                }
            }

            pods.Add(Demofl.StartProcess(ArgumentsOf(pod, Assert.Single(pod["containers"]!.AsArray())!, $"{set}-{index}", index)));
            _running.Add(pods[^1]);
        }

        return [.. pods];
    }

    /// <summary>Says to the stand-in of kubectl what commands in the pod of the server find there.</summary>
    public void Describe(string set)
    {
        string name = $"{set}-0";
        var pod = overlay.Named("StatefulSet", set)["spec"]!["template"]!["spec"]!;
        var container = pod["containers"]!.AsArray().Single()!;
        var places = Mounts(pod, container, name).Select(m => $"s#^{m.Path}#{m.Folder}#").Append($"s#^https*://localhost:7070$#{Server}#");
        string folder = Mounts(pod, container, name).Single(m => m.Path == container["workingDir"]!.GetValue<string>()).Folder;
        File.WriteAllText(Path.Combine(volumes, $"{name}.pod"), $"folder='{folder}'\naddress='{Server}'\nplaces='{string.Join(';', places)}'\n");
    }

    /// <summary>The folder that stands for a Secret, a ConfigMap or a claim.</summary>
    public string VolumeOf(string source) => Directory.CreateDirectory(Path.Combine(volumes, source)).FullName;

    public void Dispose() => _running.ForEach(p => p.Dispose());

    private string[] ArgumentsOf(JsonNode pod, JsonNode container, string name, int index)
    {
        var environment = (container["env"]?.AsArray() ?? []).ToDictionary(e => e!["name"]!.GetValue<string>(), e => ValueOf(e!, name, index));
        var mounts = Mounts(pod, container, name);
        return [.. container["args"]!.AsArray().Select(a => a!.GetValue<string>())
            .Select(a => Variable().Replace(a, v => environment[v.Groups[1].Value]))
            .Select(a => Port().Replace(a, "$1=0"))
            .Select(a => mounts.Where(m => a.Contains(m.Path, StringComparison.Ordinal)).Select(m => a.Replace(m.Path, m.Folder, StringComparison.Ordinal)).FirstOrDefault(a))];
    }

    /// <summary>Longest first. This machine's /tmp, which holds the other volumes, stands for the pod's.</summary>
    private (string Path, string Folder)[] Mounts(JsonNode pod, JsonNode container, string name) =>
    [
        .. container["volumeMounts"]!.AsArray()
            .Select(m => (Path: m!["mountPath"]!.GetValue<string>(), Folder: FolderOf(pod, m["name"]!.GetValue<string>(), name)))
            .Where(m => m.Path != "/tmp")
            .OrderByDescending(m => m.Path.Length),
    ];

    private string ValueOf(JsonNode variable, string pod, int index) => variable["valueFrom"]?["fieldRef"]?["fieldPath"]?.GetValue<string>() switch
    {
        null when variable["name"]!.GetValue<string>() == "DEMOFL_SERVER" =>
            new UriBuilder(variable["value"]!.GetValue<string>()) { Host = "localhost", Port = Server!.Port }.Uri.ToString(),
        null => variable["value"]!.GetValue<string>(),
        "metadata.name" => pod,
        "metadata.labels['apps.kubernetes.io/pod-index']" => $"{index}",
        var other => throw new ArgumentException($"No pod has {other} here."),
    };

    private string FolderOf(JsonNode pod, string volume, string name)
    {
        var source = pod["volumes"]?.AsArray().SingleOrDefault(v => v!["name"]!.GetValue<string>() == volume);
        if ((source?["secret"]?["secretName"] ?? source?["persistentVolumeClaim"]?["claimName"])?.GetValue<string>() is { } made)
        {
            return VolumeOf(made);
        }

        if (source?["configMap"]?["name"]?.GetValue<string>() is not { } map)
        {
            return VolumeOf($"{name}-{volume}");
        }

        var content = overlay.OfKind("ConfigMap").SingleOrDefault(c => Overlay.NameOf(c) == map)?["data"]?.AsObject();
        foreach (var (file, text) in content ?? [])
        {
            File.WriteAllText(Path.Combine(VolumeOf(map), file), text!.GetValue<string>());
        }

        return VolumeOf(map);
    }

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Variable();

    [GeneratedRegex("^(--port|--http-port|--metrics-port)=[0-9.:]+$")]
    private static partial Regex Port();
}
