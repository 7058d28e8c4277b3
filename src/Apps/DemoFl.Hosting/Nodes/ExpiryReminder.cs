using DemoFl.Identity;

namespace DemoFl.Hosting.Nodes;

/// <summary>Warns a node's owner of certificates that expire: monthly at first, and daily in the last two weeks.</summary>
internal sealed class ExpiryReminder(Func<IEnumerable<CertificateExpiry>> expiries, TimeProvider clock)
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);

    private readonly Dictionary<CertificateExpiry, DateTimeOffset> _told = [];

    /// <summary>Looks now, and then daily until the result is disposed.</summary>
    public ITimer Start()
    {
        Look();
        return clock.CreateTimer(_ => Look(), null, Day, Day);
    }

    private void Look()
    {
        var now = clock.GetUtcNow();
        foreach (var expiry in expiries().Distinct().Where(expiry => expiry.IsDue(now)))
        {
            if (expiry.End - now <= CertificateExpiry.LeafNotice || now - _told.GetValueOrDefault(expiry) >= Month)
            {
                _told[expiry] = now;
                DiagnosticSink.ReportAgain(ServerCodes.CertificateExpires.Of(expiry.Subject, expiry.Warning(now)).ForOwner());
            }
        }
    }
}
