namespace DemoFl.Cli.Tests.Deployment;

/// <summary>The rendered chart. <see cref="ApiServerTests"/> applies it, and scripts/release check-deployment runs it.</summary>
[Long]
public sealed class ChartTests(ChartKits kits) : IClassFixture<ChartKits>
{
    internal const string FullServer = $"{ChartKits.Server} --set backup.claim=backups,monitoring.serviceMonitor=true";
    internal const string TrainerSite = $"{ChartKits.Site} --set-file config=trainer.yaml --set trainer.image=mine";

    private static readonly string[] NameService =
    [
        "to kube-system UDP 53",
        "to kube-system TCP 53",
        "to 169.254.20.10/32 UDP 53",
        "to 169.254.20.10/32 TCP 53",
    ];

    [HelmTheory]
    [InlineData("s1", FullServer, "--cluster-port=7071", "--key=/run/demofl-keys/s1.key", "--keep=7")]
    [InlineData("north", ChartKits.Site, "--data=/data/data.csv", "--policy=/etc/demofl/policy.yaml")]
    [InlineData("auditor", ChartKits.Spare, "--name=auditor")]
    [InlineData("auditor", $"{ChartKits.Spare} --set container.args[0]=--log=debug", "--log=debug", "--keys=/var/lib/demofl")]
    [InlineData(
        "north",
        TrainerSite,
        "--dataset=a=/data/a.csv,mapping=/data/m.yaml",
        "--dataset=b=trainer:unix:/run/trainer/t.sock",
        "--dataset=c=mnist:/m"
    )]
    public async Task Chart_EachRole_PassesLintAndRunsCommandsOfTheProgram(string name, string options, params string[] expected)
    {
        await kits.HelmAsync("lint --strict --kube-version=1.29.0", name, options).SucceededAsync();
        var objects = Overlay.Parse(await kits.RenderAsync(name, options));

        var pods = objects.Select(o => (o["spec"]?["jobTemplate"] ?? o)["spec"]?["template"]?["spec"]).OfType<JsonNode>();
        var containers = pods.SelectMany(pod => Items(pod, "initContainers").Concat(Items(pod, "containers")));
        string[][] lines = [.. containers.Where(c => c["args"] is not null).Select(c => Items(c, "args").Select(a => $"{a}").ToArray())];
        Assert.All(lines, line => Assert.Empty(CommandLine.Parse(line).Errors.Select(e => e.Message)));
        Assert.Empty(expected.Except(lines.SelectMany(line => line)));
    }

    [HelmTheory]
    [InlineData("s1", FullServer)]
    [InlineData("north", TrainerSite)]
    public async Task Chart_OnOpenShift_FixesNoUserAndReachesItsNameService(string name, string options)
    {
        string rendered = await kits.RenderAsync(name, $"{options} --api-versions security.openshift.io/v1");
        var policy = Assert.Single(Overlay.Parse(rendered), o => $"{o["kind"]}" == "NetworkPolicy")["spec"]!;

        Assert.DoesNotMatch("runAsUser:|runAsGroup:|fsGroup:", rendered);
        Assert.Contains("runAsNonRoot: true", rendered, StringComparison.Ordinal);
        Assert.Contains("to openshift-dns UDP 5353", Connections(policy, "egress", "to"));
    }

    [HelmTheory]
    [InlineData("s1", ChartKits.Server, true)]
    [InlineData("north", ChartKits.Site, false)]
    public async Task Notes_EachRole_NameTheStepsThatTheChartCannotTake(string name, string options, bool isInCluster)
    {
        string notes = await kits.HelmAsync($"install --dry-run=client {name}", name, options).SucceededAsync();

        Assert.Contains($"delete pod {name}-0", notes, StringComparison.Ordinal);
        Assert.Equal(isInCluster, notes.Contains($"rollout status statefulset/{name}", StringComparison.Ordinal));
    }

    /// <summary>No test has a network plugin that enforces policies, so each role's connections are listed here.</summary>
    [HelmTheory]
    [InlineData(
        "s1",
        ChartKits.Server,
        "from monitoring TCP http; from any TCP grpc; from any TCP servers; to any TCP 7071; to any TCP 7443; to demofl-server TCP 7071"
    )]
    [InlineData("auditor", ChartKits.Spare, "from monitoring TCP metrics; to any TCP 443; to any TCP 7070; to demofl-server TCP 7070")]
    [InlineData(
        "north",
        $"{ChartKits.Site} --set network.servers[0].ipBlock.cidr=192.0.2.0/24,network.egress[0].ports[0].port=5432",
        "from monitoring TCP metrics; to 192.0.2.0/24 TCP 443; to 192.0.2.0/24 TCP 7070; to demofl-server TCP 7070; to any TCP 5432"
    )]
    public async Task NetworkPolicy_EachRole_AllowsExactlyItsConnections(string name, string options, string needed)
    {
        var objects = Overlay.Parse(await kits.RenderAsync(name, options));
        var policy = Assert.Single(objects, o => $"{o["kind"]}" == "NetworkPolicy")["spec"]!;
        var pod = Assert.Single(objects, o => $"{o["kind"]}" == "StatefulSet")["spec"]!["template"]!;

        Assert.True(JsonNode.DeepEquals(pod["metadata"]!["labels"], policy["podSelector"]!["matchLabels"]));
        Assert.Equal("""["Ingress","Egress"]""", policy["policyTypes"]!.ToJsonString());
        var allowed = Connections(policy, "ingress", "from").Union(Connections(policy, "egress", "to"));
        Assert.Equal(needed.Split("; ").Concat(NameService).Order(), allowed.Order());
    }

    [HelmTheory]
    [InlineData("north", "--set config=node.yaml", "not --set")]
    [InlineData("north", $"{ChartKits.Spare},policy=policy.yaml", "no volume for it")]
    [InlineData("north", $"{ChartKits.Spare} --set data.emptyDir.medium=Memory", "names a policy")]
    [InlineData("north", $"{ChartKits.Site} --set trainer.image=mine", "does not use the trainer")]
    [InlineData("north", $"{ChartKits.Site} --set env[0].name=HTTPS_PROXY", "would block the proxy")]
    [InlineData("north", $"{ChartKits.Site} --set gpus=1", "Only a trainer")]
    [InlineData("north", $"{ChartKits.Site} --set backup.claim=backups", "Only a server")]
    [InlineData("north", $"{ChartKits.Site} --set folder=runs/restored", "Only a server")]
    [InlineData("s1", $"{ChartKits.Server},files.key=keys/s1.key", "holds a private key")]
    [InlineData("s1", $"{ChartKits.Server} --set backup.clam=backups", "clam")]
    [InlineData("s1", $"{ChartKits.Server} --set folder=/var/lib/demofl/runs/restored", "without that prefix")]
    [InlineData("s1", $"{ChartKits.Server},certificate=ca.crt", "certificate is missing")]
    [InlineData("s1", $@"{ChartKits.Server},files.tls\.crt=ca.crt", "would replace the kit's file")]
    [InlineData("north", $"{ChartKits.Site} --set-file policy=keys/north.key", "holds a private key")]
    [InlineData("north", $"{ChartKits.Site} --set container.env[0].name=HTTPS_PROXY", "would block the proxy")]
    public async Task Chart_ValuesThatCannotWork_AreRefused(string name, string options, string cause)
    {
        var (exitCode, _, error) = await kits.HelmAsync($"template {name}", name, options);
        Assert.Equal(1, exitCode);
        Assert.Contains(cause, error, StringComparison.Ordinal);
    }

    [HelmTheory]
    [InlineData("config", "name: north\ndata: [a", "not valid YAML")]
    [InlineData("config", "name: north\nstay: true", "does not use the data volume")]
    [InlineData("config", "name: north\n'data': a.csv", "cannot replace `data`")]
    [InlineData("config", "name: north\ndata: a.csv\ntoken: abc", "would expose")]
    [InlineData("config", "name: north\ndata: a.csv\nproxy: http://me:word@proxy.example:3128", "would expose")]
    [InlineData("config", "name: north\ndata: a.csv\non-request: mail.sh", "lacks mail.sh")]
    [InlineData("config", "name: north\ndata: a.csv\nfederation-key: nodes.crt", "lacks nodes.crt")]
    [InlineData("roster", "#: demofl-roster 1\n#: address hub https://localhost:7070", "no other pod can reach")]
    public Task Chart_FilesThatCannotWork_AreRefused(string value, string text, string cause)
    {
        kits.Folder.Write("north/edited", text);
        string options = $"{ChartKits.Site} --set-file {value}=edited --set network.egress[0].ports[0].port=3128";
        return Chart_ValuesThatCannotWork_AreRefused("north", options, cause);
    }

    [HelmTheory]
    [InlineData("HTTPS_PROXY", "http://me:hidden@proxy.example:3128/", "{ports: [{port: 5432}]}", "3128")]
    [InlineData("ALL_PROXY", "socks5://proxy.example", "{ports: [{port: 1080, protocol: UDP}]}", "1080")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "http://$(HOST_IP):4317", "{ports: [{port: 4318}]}", "4317")]
    [InlineData("OTEL_EXPORTER_OTLP_TRACES_ENDPOINT", "https://otel.example/v1/traces", "{ports: [{port: 80}]}", "443")]
    [InlineData("HTTPS_PROXY", "proxy.example:3128", "{ports: [{port: 3000, endPort: 3128}]}", "")]
    [InlineData("HTTPS_PROXY", "proxy.example:3128", "{to: [{podSelector: {}}]}", "")]
    [InlineData("HTTPS_PROXY", "$(FROM_SECRET)", "{ports: [{port: 3128}]}", "")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "http://otel:4317", "{ports: [{port: otlp}]}", "")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT", "http://localhost:4317", "", "")]
    public async Task Egress_ToAProxyOrCollector_NeedsARuleForItsPort(string variable, string address, string rule, string missing)
    {
        kits.Folder.Write("auditor/egress.yaml", $"env:\n- name: {variable}\n  value: {address}\nnetwork:\n  egress: [{rule}]");
        var (exitCode, _, error) = await kits.HelmAsync("template auditor", "auditor", $"{ChartKits.Spare} -f egress.yaml");
        Assert.Equal(missing.Length == 0 ? 0 : 1, exitCode);
        Assert.Equal(missing.Length > 0, error.Contains($"[{{port: {missing}}}]", StringComparison.Ordinal));
        Assert.DoesNotContain("hidden", error, StringComparison.Ordinal);
    }

    /// <summary>The doctor and the owner's commands get this file without the pod's arguments.</summary>
    [HelmTheory]
    [InlineData("north", ChartKits.Site, "keys: /var/lib/demofl", "data: /data/data.csv", "stay: true")]
    [InlineData("s1", ChartKits.Server, "key: /run/demofl-keys/s1.key", "tls-cert: /etc/demofl/tls.crt", "service: true")]
    public async Task ConfigFile_InThePod_HasThePodsPathsOnce(string name, string options, params string[] expected)
    {
        var objects = Overlay.Parse(await kits.RenderAsync(name, options));
        var files = Assert.Single(objects, o => $"{o["metadata"]!["name"]}" == $"{name}-kit")["data"]!;
        var byKey = $"{files["config.yaml"]}".Split('\n').ToLookup(line => line.Split(':')[0]);
        Assert.All(expected, line => Assert.Equal(line, Assert.Single(byKey[line.Split(':')[0]])));
    }

    [HelmTheory]
    [InlineData("s1", $"{ChartKits.Server} --set service.type=NodePort", "nodePort: 7071")]
    [InlineData("s1", $"{FullServer},container.image=mine -s templates/backup.yaml", "image: \"mine\"")]
    [InlineData("north", $"{TrainerSite},gpus=2", "nvidia.com/gpu: 2")]
    [InlineData("north", $"{TrainerSite},modelMegabytes=1000", "memory: 9024Mi")]
    [InlineData("north", TrainerSite, "mountPath: /dev/shm")]
    [InlineData("s1", $"{ChartKits.Server} --set modelMegabytes=1000", "storage: 18120Mi")]
    [InlineData("north", "--set-file config=gateway.yaml -s templates/network-policy.yaml", "port: 8443")]
    public async Task Chart_AValue_ReachesEveryObjectThatNeedsIt(string name, string options, string expected)
    {
        kits.Folder.Write("north/gateway.yaml", "name: north\nserver: https://gateway.example:8443");
        Assert.Contains(expected, await kits.RenderAsync(name, options), StringComparison.Ordinal);
    }

    private static IEnumerable<string> Connections(JsonNode policy, string rules, string direction) =>
        from rule in Items(policy, rules)
        from peer in Items(rule, direction).Select(NameOf).DefaultIfEmpty("any")
        from port in Items(rule, "ports").Select(p => $"{p["protocol"] ?? "TCP"} {p["port"]}").DefaultIfEmpty("any")
        select $"{direction} {peer} {port}";

    private static string NameOf(JsonNode peer)
    {
        var selector = peer["podSelector"] ?? peer["namespaceSelector"];
        return $"{peer["ipBlock"]?["cidr"] ?? Assert.Single(selector!["matchLabels"]!.AsObject()).Value}";
    }

    private static IEnumerable<JsonNode> Items(JsonNode node, string list) => node[list]?.AsArray().OfType<JsonNode>() ?? [];
}
