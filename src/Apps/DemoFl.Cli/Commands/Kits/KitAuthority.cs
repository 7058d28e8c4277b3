using System.Security.Cryptography.X509Certificates;
using DemoFl.Hosting.Kits;
using DemoFl.Identity;

namespace DemoFl.Cli.Commands;

/// <summary>Renews the CA certificate in the organiser's folder.</summary>
internal static class KitAuthority
{
    /// <summary>The note of a dry run that finds the CA in its last year, or null.</summary>
    public static Diagnostic? Forecast(AuthorityFolder folder, DateTimeOffset now)
    {
        using var present = File.Exists(folder.CertificatePath) ? PemFiles.LoadCertificate(folder.CertificatePath) : null;
        return present is not null && IsDue(present, now) && FederationAuthority.CanRenew(present)
            ? SetupCodes.AuthorityRenewalDue.Of(
                $"The CA certificate is valid until {present.NotAfter.ToUniversalTime():u}. Issuing the kits will renew it."
            )
            : null;
    }

    /// <summary>Renews the certificate in its last year, or on request. Returns a diagnostic for the organiser, or null.</summary>
    public static Diagnostic? Renew(AuthorityFolder folder, bool isRequested, DateTimeOffset now)
    {
        using var present = folder.Load();
        if (!isRequested && !IsDue(present, now))
        {
            return null;
        }

        DateTimeOffset end = present.NotAfter;
        if (!FederationAuthority.CanRenew(present))
        {
            return SetupCodes.AuthorityNotRenewable.Of(
                $"The CA certificate is valid until {end:u}, and only its issuer can renew it. Replace {folder.CertificatePath}."
            );
        }

        var usualEnd = now + Lifetime.OfAuthority(null);
        using var renewed = FederationAuthority.Renew(present, usualEnd > end ? usualEnd : end);
        var bundle = PemFiles.LoadCertificates(folder.CertificatePath);
        bundle[0] = renewed;
        KitFormat.SaveText(folder.CertificatePath, bundle.ExportCertificatePems() + "\n");
        return SetupCodes.AuthorityRenewed.Of(
            $"The CA certificate is renewed until {renewed.NotAfter.ToUniversalTime():u}. Send everyone their new kit, to install in "
                + $"any order: the previous certificate is valid only until {end:u}."
        );
    }

    private static bool IsDue(X509Certificate2 authority, DateTimeOffset now) =>
        authority.NotAfter - now <= CertificateExpiry.AuthorityNotice;
}
