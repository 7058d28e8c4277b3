using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Relay.Tests.Browser;

/// <summary>A reverse proxy with TLS and otherwise default settings, which serves the owner's page under a path.</summary>
internal sealed class Nginx : IDisposable
{
    public static readonly string Program = Path.Combine(Repository.Root, "artifacts", "nginx", "usr", "sbin", "nginx");

    private readonly TemporaryFolder _folder = new();
    private readonly ReservedPorts _ports = new(1);
    private Started? _process;

    public Uri Origin => new($"https://127.0.0.1:{_ports[0]}");

    public Uri Page => new(Origin, "north/");

    public async Task StartAsync(Uri page)
    {
        using var key = TestTls.Certificate.GetECDsaPrivateKey()!;
        _folder.Write("tls.pem", $"{TestTls.Certificate.ExportCertificatePem()}\n{key.ExportPkcs8PrivateKeyPem()}\n");
        string configuration = $$"""
            daemon off; master_process off; pid pid; error_log stderr notice;
            events {}
            http {
              access_log off;
              client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
              server {
                listen {{Origin.Authority}} ssl;
                ssl_certificate tls.pem; ssl_certificate_key tls.pem;
                if (-f {{_folder["down"]}}) { return 502; }
                location /north/ { proxy_pass {{page}}; }
              }
            }
            """;
        _process = new Started(Started.Command(Program, ["-p", _folder.Path, "-e", "stderr", "-c", _folder.Write("conf", configuration)]));
        await _process.ErrorLineAsync(line => line.Contains("nginx/", StringComparison.Ordinal));
    }

    /// <summary>Answers every request with nginx's own error page.</summary>
    public void Fail() => _folder.Write("down", "");

    public void Recover() => File.Delete(_folder["down"]);

    public void Dispose()
    {
        _process?.Dispose();
        _ports.Dispose();
        _folder.Dispose();
    }
}

[AttributeUsage(AttributeTargets.Method)]
internal sealed class ProxiedBrowserFactAttribute : FactAttribute
{
    public ProxiedBrowserFactAttribute() =>
        Skip = Chromium.Path is not null && File.Exists(Nginx.Program) ? null : "Needs Chromium and nginx: scripts/test-deps --chromium.";
}
