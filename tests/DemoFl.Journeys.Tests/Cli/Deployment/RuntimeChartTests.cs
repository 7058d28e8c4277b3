using DemoFl.JobCode;
using DemoFl.JobCode.Tests;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>The chart's part in running a job's code in pods, and the node's requests under a real API server.</summary>
[Long]
public sealed class RuntimeChartTests(ChartKits kits) : IClassFixture<ChartKits>
{
    private const string InPods = $"{{python: python3, image: '{MockCluster.Image}', engine: kubernetes}}";
    private const string WithFolder = $"{{python: python3, image: '{MockCluster.Image}', engine: kubernetes, folders: [/weights]}}";

    [HelmTheory]
    [InlineData("runtimes: {a: {python: python3}}", "", "cannot start in a restricted pod")]
    [InlineData("", "runtimes: {a: {python: python3, image: a, engine: podman}}", "cannot start in a restricted pod")]
    [InlineData("runtimes: {a: {python: python3, image: 'study:1', kubernetes: {gpus: 1}}}", "", "not pinned by its digest")]
    [InlineData("runtimes: {a: {engine: kubernetes}}", "", "has no interpreter")]
    [InlineData("runtimes: {a: {memory: 32Gi}}", "", "/runtimes/a/memory")]
    [InlineData("runtimes: {a: {memroy: 1G}}", "", "memroy")]
    [InlineData("runtimes: {a: {kubernetes: {node-selector: {pool: gpu}}}}", "", "node-selector")]
    [InlineData("runtimes: {a: python3}", "", "is no mapping")]
    [InlineData($"runtimes: {{a: {InPods}}}", $"runtimes: {{b: {InPods}}}", "Leave one of them out")]
    [InlineData($"runtimes: {{default: {InPods}}}", "code-python: python3", "both describe the default runtime")]
    [InlineData($"runtimes: {{a: {InPods}}}\npod: {{hostNetwork: true}}", "", "needs the chart's network")]
    [InlineData("network: {apiServer: [{ipBlock: {cidr: 192.0.2.1/32}}]}", "", "Only a node that starts pods")]
    [InlineData($"runtimes: {{a: {WithFolder}}}", "", "/weights lies on no volume claim")]
    [InlineData($"runtimes: {{a: {InPods}}}", "dataset: {scans: 'code:/scans'}", "/scans lies on no volume claim")]
    public async Task Chart_RuntimeThatCannotWork_IsRefused(string values, string config, string cause)
    {
        var (exitCode, _, error) = await kits.HelmAsync("template north", "north", OptionsOf(values, config));
        Assert.Equal(1, exitCode);
        Assert.Contains(cause, error, StringComparison.Ordinal);
    }

    [HelmTheory]
    [InlineData("code-python: python3", true, false)]
    [InlineData("code-python: python3\nsandbox: none", false, false)]
    [InlineData($"runtimes: {{a: {InPods}}}", false, true)]
    public async Task Install_SiteThatTakesCode_WarnsOfASandboxAndHasATokenOnlyForPods(string config, bool warns, bool hasToken)
    {
        string output = await kits.HelmAsync("install --dry-run=client north", "north", OptionsOf("", config)).SucceededAsync();

        Assert.Equal(warns, output.Contains("WARNING", StringComparison.Ordinal));
        Assert.Equal(hasToken, output.Contains("serviceAccountToken:", StringComparison.Ordinal));
        Assert.Equal(hasToken, output.Contains("kind: Role", StringComparison.Ordinal));
    }

    [HelmTheory]
    [InlineData("dataset: {scans: 'code:scans'}")]
    [InlineData("dataset: {scans: 'code:/weights/scans'}")]
    public async Task Chart_PathsOnClaims_AreAccepted(string config)
    {
        const string Values = $$$"""
            runtimes: {a: {{{WithFolder}}} }
            pod: {volumes: [{name: more, persistentVolumeClaim: {claimName: weights}}]}
            container: {volumeMounts: [{name: more, mountPath: /weights}]}
            """;

        Assert.Contains("resource-policy: keep", await kits.RenderAsync("north", OptionsOf(Values, config)), StringComparison.Ordinal);
    }

    [ApiServerFact]
    public async Task Jobs_OfTheManualsRuntimes_AreRestrictedAndConfinedAndNeedEveryRightOfTheRole()
    {
        using var api = new ApiServer();
        await api.ReadyAsync();
        string values = Guide.Block("engine: kubernetes").Replace("DIGEST", new string('a', 64), StringComparison.Ordinal);
        values += "\npod: {nodeSelector: {zone: ward}, tolerations: [{key: ward, value: north, effect: NoSchedule}]}";
        string chart = await kits.RenderAsync("north", $"-n north {OptionsOf(values, "")}");
        var objects = Overlay.Parse(chart).ToLookup(each => $"{each["kind"]}");
        var node = await InstallAsync(api, chart, objects["StatefulSet"].Single()["spec"]!["template"]!);
        var runtime = RuntimeIn(objects["ConfigMap"].Single(), "imaging");
        var settings = runtime with { Kubernetes = runtime.Kubernetes! with { Node = node } };
        var launch = new RemoteLaunch(settings, new([], kits.Folder.Write("north/rows.csv", ""), "", ""), [], new("", []));

        await using (var allocation = new PodAllocation(launch))
        {
            await allocation.RequestAsync();
            var template = JsonNode.Parse(
                await api.KubectlAsync("-n north get jobs -o jsonpath={.items[0].spec.template}").SucceededAsync()
            )!;
            await CreatePodAsync(api, "code", template);
            RequireConfined(objects["NetworkPolicy"].Single(each => $"{each["metadata"]!["name"]}" == "north-code")["spec"]!, template);

            const string Status =
                """{"status":{"containerStatuses":[{"name":"code","state":{"waiting":{"reason":"ImagePullBackOff"}}}]}}""";
            await api.KubectlAsync($"-n north patch pod code --subresource=status -p {Status}").SucceededAsync();
            var refusal = await Assert.ThrowsAsync<CodeException>(() => Task.Run(allocation.Connect).WaitAsync(Timeouts.Hang));
            Assert.Contains("ImagePullBackOff", refusal.Message, StringComparison.Ordinal);
        }

        Assert.Equal("", await api.KubectlAsync("-n north get jobs -o name").SucceededAsync());
        await RequireBesideItsNodeAsync(api, settings with { Kubernetes = settings.Kubernetes! with { Gpus = null } }, launch.Needs.Data);
        await RequireMinimalAsync(api, objects["Role"].Single(), settings);
    }

    private static async Task RequireBesideItsNodeAsync(ApiServer api, CodeSettings settings, string? data)
    {
        using var client = new KubernetesApi(settings.Kubernetes!.Node);
        await client.CreateAsync(new JobManifest(settings, await client.OwnPodAsync()).For("beside", new(0, 1), [], data));
        var job = JsonNode.Parse(await api.KubectlAsync("-n north get job beside -o json").SucceededAsync())!;
        var node = JsonNode.Parse(await api.KubectlAsync("-n north get pod north-0 -o json").SucceededAsync())!;
        var pod = job["spec"]!["template"]!["spec"]!;
        var term = pod["affinity"]!["podAffinity"]!["requiredDuringSchedulingIgnoredDuringExecution"]![0]!;
        Assert.Equal($"{node["metadata"]!["uid"]}", $"{job["metadata"]!["ownerReferences"]![0]!["uid"]}");
        Assert.Equal($"{node["metadata"]!["labels"]}", $"{term["labelSelector"]!["matchLabels"]}");
        Assert.Equal($"{node["spec"]!["tolerations"]}", $"{pod["tolerations"]}");
        Assert.Equal("ward", $"{pod["nodeSelector"]!["zone"]}");
    }

    private static void RequireConfined(JsonNode policy, JsonNode template)
    {
        var labels = template["metadata"]!["labels"]!;
        Assert.All(policy["podSelector"]!["matchLabels"]!.AsObject(), label => Assert.Equal($"{label.Value}", $"{labels[label.Key]}"));
        Assert.Equal("""["Ingress","Egress"]""", policy["policyTypes"]!.ToJsonString());
        Assert.Null(policy["ingress"]);
        var rule = Assert.Single(policy["egress"]!.AsArray())!;
        Assert.Equal("demofl-node", $"{Assert.Single(rule["to"]!.AsArray())!["podSelector"]!["matchLabels"]!["app.kubernetes.io/name"]}");
        Assert.Equal(new NodePod("", "", 0).Ports.Select(port => $"{port}"), rule["ports"]!.AsArray().Select(port => $"{port!["port"]}"));
        var claims = template["spec"]!["volumes"]!.AsArray().Where(volume => volume!["emptyDir"] is null);
        Assert.Equal("""{"claimName":"patients","readOnly":true}""", Assert.Single(claims)!["persistentVolumeClaim"]!.ToJsonString());
    }

    /// <summary>Takes each verb from the role in turn, and expects a refusal of one of the node's requests.</summary>
    private static async Task RequireMinimalAsync(ApiServer api, JsonNode role, CodeSettings settings)
    {
        using var client = new KubernetesApi(settings.Kubernetes!.Node);
        foreach (var (index, rule) in role["rules"]!.AsArray().Index())
        {
            string resource = $"{Assert.Single(rule!["resources"]!.AsArray())}";
            foreach (string verb in rule["verbs"]!.AsArray().Select(each => $"{each}"))
            {
                var smaller = role.DeepClone();
                smaller["rules"]![index]!["verbs"] = new JsonArray([.. rule["verbs"]!.AsArray().Select(each => Spoil($"{each}", verb))]);
                await api.KubectlAsync("-n north replace -f -", smaller.ToJsonString()).SucceededAsync();
                string question = $"-n north auth can-i {verb} {resource} --as=system:serviceaccount:north:north";
                using var late = new CancellationTokenSource(Timeouts.Hang);
                while ((await api.KubectlAsync(question)).ExitCode == 0)
                {
                    late.Token.ThrowIfCancellationRequested();
                }

                var refusal = await Assert.ThrowsAsync<CodeException>(() => RequestAllAsync(client, settings));
                Assert.Contains($"cannot {verb} resource \"{resource}\"", refusal.Message, StringComparison.Ordinal);
            }
        }

        // A rule needs a verb.
        static JsonNode Spoil(string verb, string taken) => verb == taken ? "unknown" : verb;
    }

    private static async Task RequestAllAsync(KubernetesApi client, CodeSettings settings)
    {
        string name = $"job-{Guid.NewGuid():N}";
        await client.CreateAsync(new JobManifest(settings, await client.OwnPodAsync()).For(name, new(0, 1), [], data: null));
        await client.FindJobAsync(name);
        await client.DeleteJobsAsync($"{JobManifest.NodeLabel}={settings.Label}");
    }

    /// <summary>No controller runs, so the test makes the pods of the StatefulSet and of a Job.</summary>
    private static Task<string> CreatePodAsync(ApiServer api, string name, JsonNode template)
    {
        var pod = template.DeepClone();
        pod["apiVersion"] = "v1";
        pod["kind"] = "Pod";
        pod["metadata"]!["name"] = name;
        return api.KubectlAsync("-n north create -f -", pod.ToJsonString()).SucceededAsync();
    }

    private async Task<NodePod> InstallAsync(ApiServer api, string chart, JsonNode template)
    {
        const string Restricted = "pod-security.kubernetes.io/enforce=restricted";
        foreach (
            string command in (string[])["create namespace north", $"label namespace north {Restricted}", "-n north create sa default"]
        )
        {
            await api.KubectlAsync(command).SucceededAsync();
        }

        await api.KubectlAsync("-n north create -f -", chart).SucceededAsync();

        // The node's paths are this machine's.
        var mounts = template["spec"]!["containers"]![0]!["volumeMounts"]!.AsArray();
        mounts.Single(mount => $"{mount!["name"]}" == "data")!["mountPath"] = kits.Folder["north"];
        template["spec"]!["volumes"]!.AsArray().Add(JsonNode.Parse("""{"name": "demofl-state", "emptyDir": {}}"""));
        await CreatePodAsync(api, "north-0", template);
        await api.KubectlAsync("""-n north patch pod north-0 --subresource=status -p {"status":{"podIP":"127.0.0.1"}}""").SucceededAsync();
        string token = await api.KubectlAsync("-n north create token north").SucceededAsync();
        return MockCluster.NodeIn(kits.Folder["account"], api.Port, api.Certificate, token);
    }

    /// <summary>Reads a runtime from the pod's configuration, as the node does.</summary>
    private CodeSettings RuntimeIn(JsonNode configMap, string name)
    {
        string config = kits.Folder.Write("north/pod.yaml", $"{configMap["data"]!["config.yaml"]}");
        var node = new NodeCommand();
        var parsed = new ProgramCommand(node.Build()).Read(["node", $"--config={config}", $"--data=code:{kits.Folder["north"]}"]);
        return node.DataOf(parsed).In(name)!.Code;
    }

    private string OptionsOf(string values, string config)
    {
        kits.Folder.Write("north/runtimes.yaml", values);
        kits.Folder.Write("north/code.yaml", $"name: north\ndata: data.csv\n{config}");
        return $"{ChartKits.Site} --set-file config=code.yaml -f runtimes.yaml";
    }
}
