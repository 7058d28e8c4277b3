namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Checks that schemas cannot make: immutable fields, Pod Security admission and cross-field validation.</summary>
[Long]
public sealed class ApiServerTests(ChartKits kits) : IClassFixture<ChartKits>
{
    private const string Overlays = "deploy/kubernetes/overlays";
    private const string Server = "-n demofl get statefulset demofl-server -o jsonpath={.metadata.uid},{.spec.replicas}";

    [ApiServerFact]
    public async Task Apply_TheChartEveryOverlayAndTheStepsBetweenThem_IsAccepted()
    {
        using var api = new ApiServer();
        await api.ReadyAsync();
        await api.KubectlAsync("create -f -", Definition("ServiceMonitor") + "\n---\n" + Definition("PodMonitor")).SucceededAsync();

        var names = Directory.GetDirectories(Path.Combine(Repository.Root, Overlays)).Select(Path.GetFileName);
        foreach (string? name in names.Where(name => name is not ("production" or "servers")))
        {
            await api.KubectlAsync($"apply -k {Overlays}/{name}").SucceededAsync();
        }

        await api.KubectlAsync("wait --for=condition=Established crd --all").SucceededAsync();

        // Earlier releases' production overlay had the base's immutable fields. The upgrade guide leads from there.
        await api.KubectlAsync($"-n demofl apply -f {Overlays}/production/namespace.yaml -f {Overlays}/../base/server.yaml")
            .SucceededAsync();
        foreach (string line in Guide.Block("delete service,statefulset").Split('\n', StringSplitOptions.RemoveEmptyEntries))
        {
            await api.KubectlAsync(line["kubectl ".Length..]).SucceededAsync();
        }

        string[] before = (await api.KubectlAsync(Server).SucceededAsync()).Split(',');
        await api.KubectlAsync($"apply -k {Overlays}/servers").SucceededAsync();
        Assert.Equal(("1", $"{before[0]},3"), (before[1], await api.KubectlAsync(Server).SucceededAsync()));

        await ApplyChartAsync(api);
        await KeepRestoredFolderAsync(api);
    }

    private async Task ApplyChartAsync(ApiServer api)
    {
        // This namespace warns of a pod that is not restricted.
        string[] roles =
        [
            await kits.RenderAsync("s1", ChartTests.FullServer),
            await kits.RenderAsync("north", ChartTests.TrainerSite),
            await kits.RenderAsync("auditor", ChartKits.Spare),
        ];
        await api.KubectlAsync("-n demofl apply -f -", string.Join('\n', roles)).SucceededAsync();

        string commands = Guide.Block("helm install").Replace("north", "east", StringComparison.Ordinal);
        Assert.Equal(3, commands.TrimEnd().Split('\n').Count(line => !line.EndsWith('\\')));
        File.Copy(kits.Folder["kits", "east.kit"], kits.Folder["east", "east.kit"]);
        await api.TypeAsync(kits.Folder["east"], commands);
        string secret = await api.KubectlAsync("-n east get statefulset east -o jsonpath={..secretName}").SucceededAsync();
        string key = await api.KubectlAsync($@"-n east get secret {secret} -o jsonpath={{.data.east\.key}}").SucceededAsync();
        Assert.Equal(File.ReadAllBytes(kits.Folder["east", "keys", "east.key"]), Convert.FromBase64String(key));
    }

    private async Task KeepRestoredFolderAsync(ApiServer api)
    {
        const string Commands = """
            apply() {
              helm upgrade --install s1 "$CHART" -n east \
                --set-file config=server.yaml,certificate=s1-tls.crt,roster=roster.txt,ca=ca.crt "$@" >&2
              kubectl -n east get statefulset s1 -o 'jsonpath={..args}' | grep -o 'runs/[a-z]*'
            }
            apply --set folder=runs/restored
            apply
            helm uninstall s1 -n east >&2
            apply
            apply --set folder=runs/server
            """;
        string folders = await api.TypeAsync(kits.Folder["s1"], Commands);
        Assert.Equal("runs/restored\nruns/restored\nruns/restored\nruns/server", folders.TrimEnd());
    }

    /// <summary>Registers a kind of the Prometheus operator. <see cref="ManifestTypeTests"/> checks its fields.</summary>
    private static string Definition(string kind) =>
        $$"""
            apiVersion: apiextensions.k8s.io/v1
            kind: CustomResourceDefinition
            metadata: { name: {{kind.ToLowerInvariant()}}s.monitoring.coreos.com }
            spec:
              group: monitoring.coreos.com
              scope: Namespaced
              names: { kind: {{kind}}, plural: {{kind.ToLowerInvariant()}}s }
              versions:
                - name: v1
                  served: true
                  storage: true
                  schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
            """;
}
