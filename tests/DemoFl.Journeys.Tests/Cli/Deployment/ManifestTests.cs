using System.Text.RegularExpressions;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>What deploy/kubernetes comes to, as far as a machine without a cluster can tell.</summary>
[Long]
public sealed partial class ManifestTests
{
    /// <summary>Made by whoever deploys; docs/operate/overlays.md says how.</summary>
    private static readonly string[] MadeByHand = ["demofl-server-keys", "demofl-node-keys", "demofl-trust", "demofl-data", "demofl-institution-keys", "demofl-peers", "demofl-servers"];

    [KustomizeTheory]
    [InlineData("local")]
    [InlineData("production")]
    [InlineData("servers")]
    [InlineData("institution")]
    public async Task Overlay_EveryReference_LeadsSomewhere(string name)
    {
        var overlay = await Overlay.RenderAsync(name);
        foreach (var service in overlay.OfKind("Service"))
        {
            var ports = PodsOf(overlay, service["spec"]!["selector"]!).SelectMany(p => Ports(p)).ToArray();
            Assert.All(Items(service["spec"]!, "ports"), p => Assert.Contains(p.Text("targetPort"), ports));
        }

        foreach (var policy in overlay.OfKind("NetworkPolicy"))
        {
            var own = PodsOf(overlay, policy["spec"]!["podSelector"]!["matchLabels"]!);
            Assert.All(Items(policy["spec"]!, "ingress"), rule => RequirePorts(rule, own));
            foreach (var rule in Items(policy["spec"]!, "egress").Concat(Items(policy["spec"]!, "ingress")))
            {
                var others = Items(rule, "to").Concat(Items(rule, "from")).Where(o => o["podSelector"] is not null)
                    .SelectMany(o => PodsOf(overlay, o["podSelector"]!["matchLabels"]!)).ToArray();
                if (rule["to"] is not null && others.Length > 0)
                {
                    RequirePorts(rule, others);
                }
            }
        }

        foreach (var budget in overlay.OfKind("PodDisruptionBudget"))
        {
            PodsOf(overlay, budget["spec"]!["selector"]!["matchLabels"]!);
        }

        foreach (var monitor in overlay.OfKind("PodMonitor"))
        {
            var ports = PodsOf(overlay, monitor["spec"]!["selector"]!["matchLabels"]!).SelectMany(p => Ports(p)).ToArray();
            Assert.All(Items(monitor["spec"]!, "podMetricsEndpoints"), e => Assert.Contains(e.Text("port"), ports));
        }

        foreach (var monitor in overlay.OfKind("ServiceMonitor"))
        {
            var service = Assert.Single(overlay.OfKind("Service"), s => Matches(monitor["spec"]!["selector"]!["matchLabels"]!, s["metadata"]!["labels"]));
            Assert.All(Items(monitor["spec"]!, "endpoints"), e => Assert.Contains(Items(service["spec"]!, "ports"), p => p.Text("name") == e.Text("port")));
        }

        foreach (var binding in overlay.OfKind("RoleBinding"))
        {
            overlay.Named(binding["roleRef"]!.AsObject().Text("kind"), binding["roleRef"]!.AsObject().Text("name"));
            Assert.All(Items(binding, "subjects"), s => overlay.Named(s.Text("kind"), s.Text("name")));
        }

        foreach (var set in overlay.OfKind("StatefulSet"))
        {
            overlay.Named("Service", set["spec"]!.AsObject().Text("serviceName"));
            Assert.True(Matches(set["spec"]!["selector"]!["matchLabels"]!, set["spec"]!["template"]!["metadata"]!["labels"]));
            RequireVolumes(overlay, set);
        }
    }

    /// <summary>What the namespace enforces ("restricted"), and beyond that no token and a read-only root file system.</summary>
    [KustomizeTheory]
    [InlineData("local")]
    [InlineData("production")]
    [InlineData("servers")]
    [InlineData("institution")]
    public async Task Overlay_EveryPod_IsRestricted(string name)
    {
        var overlay = await Overlay.RenderAsync(name);
        Assert.Equal("restricted", Assert.Single(overlay.OfKind("Namespace"))["metadata"]!["labels"]!["pod-security.kubernetes.io/enforce"]!.GetValue<string>());
        foreach (var (owner, template) in overlay.Pods)
        {
            var spec = template["spec"]!;
            Assert.Equal(owner == "demofl-chaos", spec["automountServiceAccountToken"]!.GetValue<bool>());
            Assert.True(spec["securityContext"]!["runAsNonRoot"]!.GetValue<bool>());
            Assert.Equal("RuntimeDefault", spec["securityContext"]!["seccompProfile"]!["type"]!.GetValue<string>());
            foreach (var container in Containers(spec))
            {
                Assert.Equal(
                    """{"allowPrivilegeEscalation":false,"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true}""", container["securityContext"]!.ToJsonString());
                Assert.NotNull(container["resources"]!["limits"]!["memory"]);
            }

            // SQLite and large models need a writable temporary folder, and one in memory would count against the limit.
            foreach (var container in Items(spec, "containers").Where(_ => owner != "demofl-chaos"))
            {
                var mount = Assert.Single(Items(container, "volumeMounts"), m => m.Text("mountPath") == "/tmp" && m["readOnly"] is null);
                var volume = Assert.Single(Items(spec, "volumes"), v => v.Text("name") == mount.Text("name"));
                Assert.Equal("{}", volume["emptyDir"]?.ToJsonString());
            }
        }
    }

    [KustomizeTheory]
    [InlineData("local")]
    [InlineData("production")]
    [InlineData("servers")]
    [InlineData("institution")]
    public async Task Overlay_EveryCommandLine_IsOneOfTheProgram(string name)
    {
        var overlay = await Overlay.RenderAsync(name);
        int lines = 0;
        foreach (var container in overlay.Pods.SelectMany(p => Containers(p.Template["spec"]!)).Where(c => c.Text("image").StartsWith("demofl:", StringComparison.Ordinal)))
        {
            string[] known = [.. Items(container, "env").Select(e => e.Text("name"))];
            string[] arguments = [.. container["args"]!.AsArray().Select(a => a!.GetValue<string>())];
            Assert.All(arguments.SelectMany(a => Variable().Matches(a)), v => Assert.Contains(v.Groups[1].Value, known));
            string[] filled = [.. arguments.Select(a => Variable().Replace(a, v => v.Groups[1].Value switch { "DEMOFL_SERVER" => "https://x", "POD_INDEX" => "0", _ => "x" }))];
            Assert.Empty(CommandLine.Parse(filled).Errors.Select(e => e.Message));
            lines++;
        }

        Assert.Equal(name is "production" or "servers" ? 6 : 2, lines);
    }

    /// <summary>Nodes are given each server by the name that its pod has, also before it is ready.</summary>
    [KustomizeFact]
    public async Task Servers_EveryPod_IsNamedToTheNodes()
    {
        var overlay = await Overlay.RenderAsync("servers");
        var (set, service) = (overlay.Named("StatefulSet", "demofl-server")["spec"]!, overlay.Named("Service", "demofl-server")["spec"]!);
        Assert.Equal(("None", true), (service["clusterIP"]!.GetValue<string>(), service["publishNotReadyAddresses"]!.GetValue<bool>()));
        Assert.Equal(1, overlay.Named("PodDisruptionBudget", "demofl-server")["spec"]!["maxUnavailable"]!.GetValue<int>());
        var node = Assert.Single(Containers(overlay.Named("StatefulSet", "demofl-node")["spec"]!["template"]!["spec"]!), c => c.Text("name") == "node");
        Assert.Equal(
            Enumerable.Range(0, set["replicas"]!.GetValue<int>()).Select(i => $"https://demofl-server-{i}.demofl-server:7070"),
            Assert.Single(Items(node, "env"), e => e.Text("name") == "DEMOFL_SERVER").Text("value").Split(','));
    }

    private static void RequireVolumes(Overlay overlay, JsonObject set)
    {
        var spec = set["spec"]!["template"]!["spec"]!;
        string[] claimed = [.. Items(set["spec"]!, "volumeClaimTemplates").Select(Overlay.NameOf)];
        string[] volumes = [.. Items(spec, "volumes").Select(v => v.Text("name")), .. claimed];
        Assert.Equal(volumes.Order(), Containers(spec).SelectMany(c => Items(c, "volumeMounts")).Select(m => m.Text("name")).Distinct().Order());
        foreach (var volume in Items(spec, "volumes"))
        {
            string? source = (volume["configMap"]?["name"] ?? volume["secret"]?["secretName"] ?? volume["persistentVolumeClaim"]?["claimName"])?.GetValue<string>();
            Assert.True(source is null || MadeByHand.Contains(source) || overlay.OfKind("ConfigMap").Any(c => Overlay.NameOf(c) == source), source);
        }

        foreach (var container in Containers(spec))
        {
            string[] mounts = [.. Items(container, "volumeMounts").Select(m => m.Text("mountPath"))];
            var paths = container["args"]!.AsArray().SelectMany(a => AbsolutePath().Matches(a!.GetValue<string>()).Select(m => m.Value));
            Assert.All(paths, path => Assert.Contains(mounts, m => path == m || path.StartsWith(m + "/", StringComparison.Ordinal)));
            string[] ports = Ports(spec);
            Assert.All(
                new[] { "startupProbe", "livenessProbe", "readinessProbe" }.Select(p => container[p]).OfType<JsonObject>(),
                probe => Assert.Contains(probe["httpGet"]!.AsObject().Text("port"), ports));
        }
    }

    private static void RequirePorts(JsonObject rule, JsonNode[] pods) => Assert.All(
        Items(rule, "ports").Where(p => p["port"]!.GetValueKind() == System.Text.Json.JsonValueKind.String), p => Assert.All(pods, pod => Assert.Contains(p.Text("port"), Ports(pod))));

    /// <summary>The specifications of the pods that have these labels; there are some.</summary>
    private static JsonNode[] PodsOf(Overlay overlay, JsonNode labels)
    {
        JsonNode[] found = [.. overlay.Pods.Where(p => Matches(labels, p.Template["metadata"]!["labels"])).Select(p => p.Template["spec"]!)];
        Assert.True(found.Length > 0, $"No pod has {labels.ToJsonString()}.");
        return found;
    }

    private static bool Matches(JsonNode selector, JsonNode? labels) => selector.AsObject().All(s => JsonNode.DeepEquals(s.Value, labels?[s.Key]));

    private static string[] Ports(JsonNode pod) => [.. Containers(pod).SelectMany(c => Items(c, "ports")).Select(p => p.Text("name"))];

    private static IEnumerable<JsonObject> Containers(JsonNode pod) => Items(pod, "initContainers").Concat(Items(pod, "containers"));

    private static IEnumerable<JsonObject> Items(JsonNode node, string list) => node[list]?.AsArray().Select(i => i!.AsObject()) ?? [];

    [GeneratedRegex(@"\$\((\w+)\)")]
    private static partial Regex Variable();

    [GeneratedRegex(@"(?<=^|=|:)/[\w./-]+(?!/)")]
    private static partial Regex AbsolutePath();
}
