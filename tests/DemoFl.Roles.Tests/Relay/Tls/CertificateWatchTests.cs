using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;
using DemoFl.Relay.Tls;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace DemoFl.Relay.Tests.Tls;

public sealed class CertificateWatchTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly FakeTimeProvider _clock = Some.Clock();
    private readonly List<CertificateNews> _news = [];
    private readonly X509Certificate2 _authority;
    private readonly CertificateFiles _files;
    private readonly IdentityKey _key = IdentityKey.Create();

    public CertificateWatchTests()
    {
        _authority = FederationAuthority.CreateAuthority("owners", TimeSpan.FromDays(1000), _clock.GetUtcNow());
        _files = new CertificateFiles(_folder["tls.crt"], _folder["tls.key"]);
    }

    [Fact]
    public void Current_AfterTheFilesWereReplaced_IsWhatLiesThere()
    {
        Write(days: 100);
        using var watch = Watch();
        var before = watch.Current;
        Look();
        Assert.Same(before, watch.Current);

        var renewed = Write(days: 200);
        Look();
        Assert.Equal(renewed.Thumbprint, watch.Current.Own.Certificate.Thumbprint);
        Assert.NotEqual(before.Binding, watch.Current.Binding);
        Assert.Equal([new CertificateNews.Renewed(renewed.NotAfter)], _news);
    }

    /// <summary>A node that knows only the root asks for it, and the server's operator adds it.</summary>
    [Fact]
    public void Current_AfterItsAuthorityWasAppended_IsShownWithIt()
    {
        using var chain = new IssuedChain(_clock.GetUtcNow());
        using var certificate = chain.Server(days: 100);
        Write(certificate);
        using var watch = Watch();
        Assert.Empty(watch.Current.Context.IntermediateCertificates);

        File.AppendAllText(_files.Certificate, IssuedChain.Pem(chain.Middle));
        Look();
        Assert.Equal([chain.Middle.Thumbprint], watch.Current.Context.IntermediateCertificates.Select(one => one.Thumbprint));
        Assert.IsType<CertificateNews.Renewed>(Assert.Single(_news));
        Assert.False(chain.WasAsked);
    }

    /// <summary>Whoever replaces two files does so one after the other.</summary>
    [Fact]
    public void Current_WhileOnlyOneFileIsReplaced_StaysWithoutAWord()
    {
        Write(days: 100);
        using var watch = Watch();
        string oldKey = File.ReadAllText(_files.Key);
        var renewed = Write(days: 200);
        string newKey = File.ReadAllText(_files.Key);
        File.WriteAllText(_files.Key, oldKey);
        Look();
        Assert.Empty(_news);

        File.WriteAllText(_files.Key, newKey);
        Look();
        Assert.Equal(renewed.Thumbprint, watch.Current.Own.Certificate.Thumbprint);
        Assert.Equal([new CertificateNews.Renewed(renewed.NotAfter)], _news);
    }

    [Fact]
    public void Current_WhereWhatIsNewCannotBeUsed_StaysAndThatIsSaidOnce()
    {
        Write(days: 100);
        using var watch = Watch();
        var before = watch.Current;
        var bad = new (Action Spoil, string Reason)[]
        {
            (() => File.WriteAllText(_files.Certificate, "garbage"), "does not begin with a PEM certificate"),
            (() => File.Delete(_files.Certificate), "does not exist"),
            (() => PemFiles.SaveCertificate(_files.Certificate, _authority), "is not the key of the certificate"),
            (() => Write(days: -1), "expired at"),
            (WriteNodes, "is not a server's"),
        };
        foreach (var (spoil, reason) in bad)
        {
            spoil();
            for (int i = 0; i < 5; i++)
            {
                Look();
            }

            Assert.Contains(reason, Assert.IsType<CertificateNews.Unusable>(Assert.Single(_news)).Reason, StringComparison.Ordinal);
            Assert.Same(before, watch.Current);
            _news.Clear();
        }
    }

    [Slow]
    [Fact]
    public void Look_AtACertificateThatExpiresSoon_SaysSoEachDay()
    {
        var soon = Write(days: 15);
        using var watch = Watch();
        Look();
        Assert.Empty(_news);

        _clock.Advance(TimeSpan.FromDays(1));
        Look();
        Assert.Equal([new CertificateNews.Expiring(soon.NotAfter)], _news);
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.Equal(2, _news.Count);

        // One that lives longer ends it.
        Write(days: 100);
        _clock.Advance(TimeSpan.FromDays(1));
        Assert.IsType<CertificateNews.Renewed>(_news[^1]);
    }

    public void Dispose()
    {
        _authority.Dispose();
        _key.Dispose();
        _folder.Dispose();
    }

    private void Look() => _clock.Advance(CertificateWatch.Period);

    private CertificateWatch Watch()
    {
        var settings = TestServer.Settings(_folder.Path, _key) with { Chain = _files.LoadChain(), CertificateFiles = _files, OnCertificate = _news.Add };
        return new CertificateWatch(settings, _clock, NullLogger<CertificateWatch>.Instance);
    }

    /// <summary>Puts a server's certificate that lives so long into the files.</summary>
    private X509Certificate2 Write(int days)
    {
        var end = _clock.GetUtcNow().AddDays(days);
        var issued = end.AddDays(-Math.Max(days, 1));
        using var authority = FederationAuthority.CreateAuthority("any", TimeSpan.FromDays(500), issued);
        var certificate = FederationAuthority.IssueServer(authority, ["127.0.0.1"], end - issued, issued);
        Write(certificate);
        return certificate;
    }

    private void WriteNodes()
    {
        using var bare = FederationAuthority.IssueNode(_authority, "alice", _key.PublicKey, TimeSpan.FromDays(100), _clock.GetUtcNow());
        using var certificate = _key.Bind(bare);
        Write(certificate);
    }

    private void Write(X509Certificate2 certificate)
    {
        File.Delete(_files.Key);
        PemFiles.SavePrivateKey(_files.Key, certificate);
        PemFiles.SaveCertificate(_files.Certificate, certificate);
    }
}
