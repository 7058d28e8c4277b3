using DemoFl.Identity;
using Microsoft.Extensions.Logging;

namespace DemoFl.Relay.Tls;

/// <summary>
/// The certificate that new connections are shown. Looks at its files from time to time and goes over to what is new in them; says when it expires soon.
/// Thread-safe.
/// </summary>
internal sealed class CertificateWatch : IDisposable
{
    /// <summary>From one look at the files to the next.</summary>
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    /// <summary>Before its end a certificate is said to expire soon.</summary>
    public static readonly TimeSpan Notice = CertificateExpiry.LeafNotice;

    private static readonly TimeSpan NoticeEvery = TimeSpan.FromDays(1);

    private readonly Lock _gate = new();
    private readonly ServerSettings _settings;
    private readonly TimeProvider _clock;
    private readonly ILogger _logger;
    private readonly ITimer _looks;
    private volatile ServedCertificate _current;
    private DateTimeOffset _noticed = DateTimeOffset.MinValue;
    private string? _taken;
    private string? _complaint;
    private bool _hasComplained;

    /// <param name="settings">With a certificate.</param>
    /// <param name="clock">For the looks, and for what expires.</param>
    /// <param name="logger">Told what <see cref="ServerSettings.OnCertificate"/> is told.</param>
    public CertificateWatch(ServerSettings settings, TimeProvider clock, ILogger<CertificateWatch> logger)
    {
        (_settings, _clock, _logger) = (settings, clock, logger);
        _current = new ServedCertificate(settings.Chain!);
        _looks = clock.CreateTimer(static watch => ((CertificateWatch)watch!).Look(), this, TimeSpan.Zero, Period);
    }

    public ServedCertificate Current => _current;

    /// <summary>Ends the looks. The certificates are left alone: connections may still use them.</summary>
    public void Dispose() => _looks.Dispose();

    private void Look()
    {
        lock (_gate)
        {
            if (_settings.CertificateFiles is { } files)
            {
                Renew(files);
            }

            var now = _clock.GetUtcNow();
            if (_current.NotAfter - now <= Notice && now - _noticed >= NoticeEvery)
            {
                _noticed = now;
                var end = _current.NotAfter.ToUniversalTime();
                string text = $"The TLS certificate expires at {end:u}; replace its files, and the server takes the new one.";
                _logger.ReportAgain(ServerCodes.CertificateExpires.Of("the TLS certificate of the server", text));
                _settings.OnCertificate?.Invoke(new CertificateNews.Expiring(_current.NotAfter));
            }
        }
    }

    private void Renew(CertificateFiles files)
    {
        string? complaint = Take(files);

        // Certificate and key are two files, replaced one after the other: what is wrong is said when it still is at the next look, and once.
        if (complaint != _complaint)
        {
            (_complaint, _hasComplained) = (complaint, false);
        }
        else if (complaint is not null && !_hasComplained)
        {
            _hasComplained = true;
            string text = $"The TLS certificate in use stays, because the newer one cannot be used: {complaint}";
            _logger.ReportAgain(ServerCodes.CertificateUnusable.Of(text));
            _settings.OnCertificate?.Invoke(new CertificateNews.Unusable(complaint));
        }
    }

    /// <summary>Goes over to what is new in the files. Null, or what is wrong with it.</summary>
    private string? Take(CertificateFiles files)
    {
        try
        {
            string fingerprint = files.Fingerprint();
            if (fingerprint == _taken)
            {
                return null;
            }

            var loaded = files.LoadChain();
            if (loaded.IsSameAs(_current.Own))
            {
                _taken = fingerprint;
                loaded.Dispose();
                return null;
            }

            if (ServedCertificate.Complaint(loaded.Certificate, _clock.GetUtcNow()) is { } complaint)
            {
                loaded.Dispose();
                return $"The certificate in '{files.Certificate}' {complaint}";
            }

            (_current, _taken) = (new ServedCertificate(loaded), fingerprint);
        }
        catch (IdentityFileException e)
        {
            return e.Message;
        }

        _noticed = DateTimeOffset.MinValue;
        Log.CertificateRenewed(_logger, _current.NotAfter.ToUniversalTime());
        _settings.OnCertificate?.Invoke(new CertificateNews.Renewed(_current.NotAfter));
        return null;
    }
}
