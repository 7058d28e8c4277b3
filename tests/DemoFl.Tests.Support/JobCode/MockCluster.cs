using System.Collections.Concurrent;
using System.Net;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace DemoFl.JobCode.Tests;

/// <summary>An API server on loopback, for a node in the namespace north. It runs each Job as a <see cref="MockPod"/>.</summary>
/// <param name="folder">The node's files. Its folder <c>patients</c> stands for a volume claim.</param>
internal sealed class MockCluster(string folder) : IAsyncDisposable
{
    public const string Image = "registry.example/study@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private const string Token = "the-token";

    private readonly ConcurrentDictionary<string, MockPod> _pods = new();
    private WebApplication? _server;

    /// <summary>All manifests so far.</summary>
    public ConcurrentQueue<JsonNode> Created { get; } = new();

    /// <summary>Those of the Jobs that have not been deleted.</summary>
    public ICollection<MockPod> Pods => _pods.Values;

    public bool EnforcesPolicy { get; set; } = true;

    /// <summary>A file that a webhook adds to each pod, or null.</summary>
    public string? Injected { get; set; }

    /// <summary>The reason for which new pods wait until a test starts them, or null.</summary>
    public string? Waiting { get; set; }

    /// <summary>The reason for which the kubelet reports the pods' containers as ended, or null.</summary>
    public string? Terminated { get; set; }

    /// <summary>The message with which new Jobs are refused, or null.</summary>
    public string? Refusal { get; set; }

    /// <summary>Has all bytes between the node and its pods, if the policy is enforced.</summary>
    public string Wire => Path.Combine(folder, "wire");

    /// <summary>Returns the node's surroundings, in which every address is this mock's.</summary>
    public async Task<NodePod> StartAsync()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var request = new CertificateRequest("CN=api", key, HashAlgorithmName.SHA256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        request.CertificateExtensions.Add(names.Build());
        var now = TimeProvider.System.GetUtcNow();
        var certificate = request.CreateSelfSigned(now.AddDays(-1), now.AddDays(1));
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, port => port.UseHttps(certificate)));
        _server = builder.Build();
        _server.Run(AnswerAsync);
        await _server.StartAsync();
        await File.WriteAllTextAsync(Wire, "");
        return NodeIn(Path.Combine(folder, "account"), new Uri(_server.Urls.Single()).Port, certificate.ExportCertificatePem(), Token);
    }

    /// <summary>Writes a service account's files. The node knows no name server, and listens on any free port.</summary>
    public static NodePod NodeIn(string account, int port, string certificate, string token)
    {
        Directory.CreateDirectory(account);
        File.WriteAllText(Path.Combine(account, "ca.crt"), certificate);
        File.WriteAllText(Path.Combine(account, "token"), token);
        File.WriteAllText(Path.Combine(account, "namespace"), "north");
        return new NodePod("north-0", "127.0.0.1", port)
        {
            Account = account,
            Resolver = Path.Combine(account, "resolv.conf"),
            Ports = [0],
        };
    }

    public void Delete(string label)
    {
        string[] parts = label.Split('=');
        foreach (var (name, pod) in _pods.Where(pod => $"{pod.Value.Job["metadata"]!["labels"]![parts[0]]}" == parts[1]))
        {
            _pods.TryRemove(name, out _);
            pod.Dispose();
        }
    }

    public void Add(JsonNode job)
    {
        var pod = new MockPod(job, folder) { Wire = EnforcesPolicy ? Wire : null, Injected = Injected };
        _pods[$"{job["metadata"]!["name"]}"] = pod;
        Created.Enqueue(job);
        if (Waiting is null)
        {
            pod.Start();
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _server!.DisposeAsync();
        foreach (var pod in Pods)
        {
            pod.Dispose();
        }
    }

    private async Task AnswerAsync(HttpContext context)
    {
        var request = context.Request;
        var body = request.Method == "POST" ? await JsonNode.ParseAsync(request.Body) : null;
        var (status, json) = request.Headers.Authorization == $"Bearer {Token}" ? Answer(request, body) : (401, "{}");
        context.Response.StatusCode = status;
        context.Response.ContentType = "application/json";
        await context.Response.WriteAsync(json);
    }

    private (int Status, string Json) Answer(HttpRequest request, JsonNode? body)
    {
        switch (request.Method, request.Path.Value!.Split("/namespaces/north/")[1].Split('/'))
        {
            case ("POST", ["jobs"]) when Refusal is not null:
                return (403, new JsonObject { ["message"] = Refusal }.ToJsonString());
            case ("POST", ["jobs"]):
                Add(body!);
                return (201, body!.ToJsonString());
            case ("GET", ["jobs", var name]) when _pods.TryGetValue(name, out var pod):
                return (200, pod.Job.ToJsonString());
            case ("DELETE", ["jobs"]) when request.Query["propagationPolicy"] == "Background":
                Delete(request.Query["labelSelector"]!);
                return (200, "{}");
            case ("GET", ["pods"]) when request.Query.ContainsKey("labelSelector") && _pods.IsEmpty:
                return (200, """{"items": []}""");
            case ("GET", ["pods"]):
                return (200, $$"""{"items": [{{(request.Query["fieldSelector"] == "metadata.name=north-0" ? OwnPod() : CodePod())}}]}""");
            default:
                return (404, "{}");
        }
    }

    private string State =>
        Terminated is null
            ? $$"""{ "waiting": { "reason": "{{Waiting}}" } }"""
            : $$"""{ "terminated": { "reason": "{{Terminated}}", "exitCode": 137 } }""";

    private string CodePod() =>
        $$"""
            { "metadata": {}, "spec": { "containers": [] },
              "status": { "containerStatuses": [{ "state": {{State}} }] } }
            """;

    private string OwnPod() =>
        $$"""
            { "metadata": { "labels": { "app.kubernetes.io/instance": "north" } },
              "spec": {
                "containers": [{ "name": "node", "image": "demofl",
                                 "volumeMounts": [{ "name": "data", "mountPath": "{{folder}}/patients" }] }],
                "volumes": [{ "name": "data", "persistentVolumeClaim": { "claimName": "patients" } }] },
              "status": { "podIP": "127.0.0.1" } }
            """;
}
