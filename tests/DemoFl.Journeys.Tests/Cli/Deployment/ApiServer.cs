using System.Security.Cryptography;

namespace DemoFl.Cli.Tests.Deployment;

/// <summary>A real kube-apiserver with its etcd, on loopback. It validates, defaults and stores objects; nothing runs their pods.</summary>
internal sealed class ApiServer : IDisposable
{
    private static readonly string Installed = Path.Combine(Repository.Root, "artifacts", "kubernetes", "bin");

    private readonly TemporaryFolder _folder = new();
    private readonly ReservedPorts _ports = new(3);
    private readonly Started _etcd;
    private readonly Started _server;

    public ApiServer()
    {
        string clients = $"http://127.0.0.1:{_ports[0]}";
        string peers = $"http://127.0.0.1:{_ports[1]}";
        var token = Guid.NewGuid();
        using var signer = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        string key = _folder.Write("accounts.key", signer.ExportECPrivateKeyPem());
        string users = _folder.Write("users.csv", $"{token},test,test,system:masters\n");
        _folder.Write(
            "kubeconfig",
            $$"""
            apiVersion: v1
            kind: Config
            current-context: test
            contexts: [{ name: test, context: { cluster: test, user: test } }]
            clusters: [{ name: test, cluster: { server: "https://127.0.0.1:{{_ports[2]}}", certificate-authority: apiserver.crt } }]
            users: [{ name: test, user: { token: "{{token}}" } }]
            """
        );
        _etcd = new Started(
            Started.Command(
                Find("etcd")!,
                [
                    $"--data-dir={_folder["etcd"]}",
                    $"--listen-client-urls={clients}",
                    $"--advertise-client-urls={clients}",
                    $"--listen-peer-urls={peers}",
                    $"--initial-advertise-peer-urls={peers}",
                    $"--initial-cluster=default={peers}",
                ]
            )
        );
        _server = new Started(
            Started.Command(
                Find("kube-apiserver")!,
                [
                    $"--etcd-servers={clients}",
                    "--bind-address=127.0.0.1",
                    "--advertise-address=127.0.0.1",
                    "--endpoint-reconciler-type=none",
                    $"--secure-port={_ports[2]}",
                    $"--cert-dir={_folder.Path}",
                    $"--token-auth-file={users}",
                    "--authorization-mode=RBAC",
                    $"--service-account-key-file={key}",
                    $"--service-account-signing-key-file={key}",
                    "--service-account-issuer=https://127.0.0.1",
                    "--service-cluster-ip-range=10.0.0.0/24",
                    "--watch-cache=false",
                ]
            )
        );
    }

    public static bool IsAvailable =>
        OperatingSystem.IsLinux()
        && Programs.IsThere("kubectl")
        && Array.TrueForAll(["etcd", "kube-apiserver", "helm"], p => Find(p) is not null);

    public int Port => _ports[2];

    /// <summary>The server's certificate and that of its CA, as PEM.</summary>
    public string Certificate => File.ReadAllText(_folder["apiserver.crt"]);

    public async Task ReadyAsync()
    {
        await _server.ErrorLineAsync(line => line.Contains("Serving securely", StringComparison.Ordinal));
        using var late = new CancellationTokenSource(Started.Patience);
        using var poll = new PeriodicTimer(TimeSpan.FromMilliseconds(300));
        while (await poll.WaitForNextTickAsync() && (await KubectlAsync("get --raw /readyz")).ExitCode != 0)
        {
            Assert.False(late.IsCancellationRequested, _server.Text);
        }
    }

    /// <summary>Runs kubectl in the repository against this server only. A warning, such as Pod Security's, is an error.</summary>
    public Task<(int ExitCode, string Output, string Error)> KubectlAsync(string arguments, string input = "")
    {
        var start = Started.Command(
            "kubectl",
            [$"--kubeconfig={_folder["kubeconfig"]}", $"--cache-dir={_folder["cache"]}", "--warnings-as-errors", .. arguments.Split(' ')],
            new Dictionary<string, string> { ["KUBECONFIG"] = _folder["kubeconfig"], ["HOME"] = _folder.Path }
        );
        start.WorkingDirectory = Repository.Root;
        return Started.RunAsync(start, input);
    }

    /// <summary>Types commands in a folder, with the real helm and kubectl against this server only.</summary>
    public Task<string> TypeAsync(string folder, string commands)
    {
        var variables = new Dictionary<string, string>
        {
            ["KUBECONFIG"] = _folder["kubeconfig"],
            ["HOME"] = _folder.Path,
            ["PATH"] = $"{Installed}:{Environment.GetEnvironmentVariable("PATH")}",
            ["CHART"] = ChartKits.Chart,
            ["IMAGE"] = "registry.example/demofl:1",
            ["DOTNET"] = Started.Host,
            ["DEMOFL"] = TestedProgram.Path,
        };
        const string Prelude = """unset "${!HELM_@}"; demofl() { "$DOTNET" "$DEMOFL" "$@"; }""";
        var start = Started.Command("bash", ["-euc", $"{Prelude}\n{commands}"], variables);
        start.WorkingDirectory = folder;
        return Started.RunAsync(start).SucceededAsync();
    }

    public void Dispose()
    {
        _server.Dispose();
        _etcd.Dispose();
        _ports.Dispose();
        _folder.Dispose();
    }

    public static string? Find(string program)
    {
        if (File.Exists(Path.Combine(Installed, program)))
        {
            return Path.Combine(Installed, program);
        }

        return Programs.IsThere(program) ? program : null;
    }
}

/// <summary>A test that needs an <see cref="ApiServer"/>.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class ApiServerFactAttribute : FactAttribute
{
    public ApiServerFactAttribute() =>
        Skip = ApiServer.IsAvailable ? null : "Needs kubectl, and kube-apiserver, etcd and helm from `scripts/test-deps --kubernetes`.";
}
