namespace DemoFl.Cli.Tests.Deployment;

/// <summary>Installed kits for the chart: the servers s1 to s3 on port 443, three sites and the spare auditor.</summary>
public sealed class ChartKits : IAsyncLifetime, IDisposable
{
    public const string Server = "--set-file config=server.yaml,certificate=s1-tls.crt";
    public const string Spare = "--set-file config=node.yaml";
    public const string Site = $"{Spare},policy=policy.yaml --set data.persistentVolumeClaim.claimName=patients";

    public static readonly string Chart = Path.Combine(Repository.Root, "deploy", "kubernetes");

    internal TemporaryFolder Folder { get; } = new();

    public async ValueTask InitializeAsync()
    {
        string federation = Folder.Write(
            "federation.yaml",
            """
            name: study
            servers: {s1: {host: s1.example, port: 443}, s2: {host: s2.example, port: 443}, s3: {host: s3.example, cluster-port: 7443}}
            sites: [north, east, south]
            spares: [auditor]
            """
        );
        await RequestAsync("server", "s1", "s2", "s3");
        await RequestAsync("site", "north", "east", "south");
        await RequestAsync("spare", "auditor");
        await KitCommand.Create().RunAsync("issue", federation, "--no-publish");
        foreach (string name in new[] { "s1", "north", "auditor" })
        {
            await KitCommand.Create().RunAsync("install", Folder["kits", $"{name}.kit"], "--folder", Folder[name]);
        }

        Folder.Write("north/trainer.yaml", "name: north\ndataset: {a: 'a.csv,mapping=m.yaml', b: 'trainer:unix:t.sock', c: 'mnist:/m'}");
    }

    /// <summary>Runs <c>helm template</c> or <c>helm lint</c> in a participant's folder. Neither contacts a cluster.</summary>
    public Task<(int ExitCode, string Output, string Error)> HelmAsync(string command, string name, string options)
    {
        string[] arguments = [.. command.Split(' '), Chart, "--set-file=roster=roster.txt,ca=ca.crt", .. options.Split(' ')];
        var start = Started.Command(ApiServer.Find("helm")!, arguments, new Dictionary<string, string> { ["KUBECONFIG"] = Folder["none"] });
        start.WorkingDirectory = Folder[name];
        return Started.RunAsync(start);
    }

    public Task<string> RenderAsync(string name, string options) => HelmAsync($"template {name}", name, options).SucceededAsync();

    public ValueTask DisposeAsync()
    {
        Dispose();
        return ValueTask.CompletedTask;
    }

    public void Dispose() => Folder.Dispose();

    private async Task RequestAsync(string kind, params string[] names)
    {
        foreach (string name in names)
        {
            await KitCommand.Create().RunAsync("request", kind, name, "--folder", Folder[name]);
            File.Copy(Folder[name, $"{name}.request"], Folder[$"{name}.request"]);
        }
    }
}

/// <summary>A theory that needs Helm.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class HelmTheoryAttribute : TheoryAttribute
{
    public HelmTheoryAttribute() => Skip = ApiServer.Find("helm") is null ? "Needs helm from `scripts/test-deps --kubernetes`." : null;
}
