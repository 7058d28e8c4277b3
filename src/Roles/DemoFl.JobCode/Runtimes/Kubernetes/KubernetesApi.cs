using System.Net;
using System.Net.Http.Headers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace DemoFl.JobCode;

/// <summary>A request has not reached the API server, or the server cannot answer it now.</summary>
internal sealed class ApiUnavailableException(string message) : IOException(message);

/// <summary>The four requests that a node makes in its own namespace. The chart's Role allows exactly these.</summary>
internal sealed class KubernetesApi : IDisposable
{
    private readonly NodePod _node;
    private readonly string _jobs;
    private readonly string _pods;
    private readonly HttpClient _client;

    /// <exception cref="CodeException">The node has no pod, or no token.</exception>
    public KubernetesApi(NodePod? node)
    {
        const string Remedy = "install the node with the Helm chart, and give the chart this runtime";
        _node = node ?? throw new CodeException(RemoteRuntime.Told, $"the node runs outside Kubernetes; {Remedy}");
        var trust = new X509ChainPolicy { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck };
        try
        {
            string space = Uri.EscapeDataString(File.ReadAllText(Path.Combine(node.Account, "namespace")).Trim());
            _jobs = $"apis/batch/v1/namespaces/{space}/jobs";
            _pods = $"api/v1/namespaces/{space}/pods";
            trust.CustomTrustStore.ImportFromPemFile(Path.Combine(node.Account, "ca.crt"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            throw new CodeException(RemoteRuntime.Told, $"the node's pod has no service account in {node.Account}; {Remedy}");
        }

        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            SslOptions = { CertificateChainPolicy = trust },
        };
        var address = new UriBuilder(Uri.UriSchemeHttps, node.ApiHost, node.ApiPort).Uri;
        _client = new HttpClient(handler) { BaseAddress = address, Timeout = 2 * RemoteRelay.Patience };
    }

    public async Task CreateAsync(KubeJob job)
    {
        using var content = JsonContent.Create(job, KubeJson.Default.KubeJob);
        await SendAsync(HttpMethod.Post, $"{_jobs}?fieldValidation=Strict", KubeJson.Default.KubeJob, content);
    }

    /// <summary>Null if there is none of that name.</summary>
    public Task<KubeJob?> FindJobAsync(string name) => SendAsync(HttpMethod.Get, $"{_jobs}/{name}", KubeJson.Default.KubeJob);

    /// <summary>Deletes their pods too.</summary>
    public Task DeleteJobsAsync(string label) =>
        SendAsync(
            HttpMethod.Delete,
            $"{_jobs}?propagationPolicy=Background&labelSelector={Uri.EscapeDataString(label)}",
            KubeJson.Default.KubeRefusal
        );

    public Task<KubePod[]> PodsAsync(string label) => ListAsync($"labelSelector={Uri.EscapeDataString(label)}");

    /// <exception cref="CodeException">It is not the chart's.</exception>
    public async Task<KubePod> OwnPodAsync()
    {
        var found = await ListAsync($"fieldSelector={Uri.EscapeDataString($"metadata.name={_node.Name}")}");
        return found is [var own] && own.Spec.Containers.Any(container => container.Name == JobManifest.NodeContainer)
            ? own
            : throw new CodeException(
                RemoteRuntime.Told,
                $"there is no pod {_node.Name} with a container {JobManifest.NodeContainer}; install the node with the Helm chart"
            );
    }

    public void Dispose() => _client.Dispose();

    private static async Task<string> CauseOfAsync(HttpResponseMessage response)
    {
        try
        {
            var refusal = await response.Content.ReadFromJsonAsync(KubeJson.Default.KubeRefusal);
            return refusal?.Message?.ReplaceLineEndings(" ") ?? $"{response.StatusCode}";
        }
        catch (JsonException)
        {
            return $"{response.StatusCode}";
        }
    }

    private async Task<KubePod[]> ListAsync(string query) =>
        (await SendAsync(HttpMethod.Get, $"{_pods}?{query}", KubeJson.Default.KubePodList))?.Items ?? [];

    /// <exception cref="CodeException">The API server refuses the request.</exception>
    /// <exception cref="ApiUnavailableException">It gives no answer.</exception>
    private async Task<T?> SendAsync<T>(HttpMethod method, string path, JsonTypeInfo<T> type, HttpContent? content = null)
        where T : class
    {
        // The kubelet replaces the token every hour.
        string token = await File.ReadAllTextAsync(Path.Combine(_node.Account, "token"));
        using var request = new HttpRequestMessage(method, path) { Content = content };
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token.Trim());
        try
        {
            using var response = await _client.SendAsync(request);
            if (response.IsSuccessStatusCode)
            {
                return await response.Content.ReadFromJsonAsync(type);
            }

            if (response.StatusCode == HttpStatusCode.NotFound && method == HttpMethod.Get)
            {
                return null;
            }

            string cause = await CauseOfAsync(response);
            if (response.StatusCode is HttpStatusCode.TooManyRequests or >= HttpStatusCode.InternalServerError)
            {
                throw new ApiUnavailableException($"the API server is unavailable: {cause}");
            }

            const string Remedy = "check the runtime's keys, and the Role and the quotas of the namespace";
            throw new CodeException(RemoteRuntime.Told, $"the API server refuses: {cause}; {Remedy}");
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException or JsonException)
        {
            string cause = e.GetBaseException().Message.TrimEnd('.');
            throw new ApiUnavailableException($"the API server at {_client.BaseAddress!.Authority} does not answer: {cause}");
        }
    }
}
