using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using DemoFl.Storage;

namespace DemoFl.Identity;

/// <summary>
/// A set of trusted certificate authorities (CAs), with offline chain building: intermediates must be presented by the peer or be in the
/// same file. Revocation is not checked. Immutable and thread-safe.
/// </summary>
internal sealed class TrustedAuthorities
{
    /// <summary>The status flags of a chain that ends at a directly trusted intermediate CA.</summary>
    private const X509ChainStatusFlags EndsEarly = X509ChainStatusFlags.PartialChain | X509ChainStatusFlags.UntrustedRoot;

    // Bytes and not certificate objects: nothing to dispose, nothing shared between threads, and no private key kept by accident.
    private readonly byte[][]? _named;
    private readonly (string Subject, DateTimeOffset End)[] _ends = [];

    /// <param name="certificates">Root or intermediate CA certificates; null for the system store.</param>
    /// <exception cref="ArgumentException">None of the certificates is a CA certificate.</exception>
    public TrustedAuthorities(X509Certificate2Collection? certificates)
    {
        if (certificates is null)
        {
            return;
        }

        X509Certificate2[] authorities = [.. certificates.Where(CertificateProfile.IsAuthority)];
        _named =
            authorities.Length > 0
                ? [.. authorities.Select(authority => authority.RawData)]
                : throw new ArgumentException(
                    "This certificate may not sign others. Use the federation's CA certificate, not a node's or a server's.",
                    nameof(certificates)
                ).DueToInput();
        _ends = [.. authorities.Select(authority => (authority.Subject, new DateTimeOffset(authority.NotAfter)))];
        Name = CertificateProfile.NameOf(authorities[0]);
        IssuesOnlyEndCertificates = authorities.All(CertificateProfile.IssuesOnlyEndCertificates);
    }

    /// <summary>Provides the CAs of a file, reloaded when it changes.</summary>
    /// <inheritdoc cref="FederationTrust.Follow"/>
    public static Func<TrustedAuthorities> Follow(string path, Action<string> complain)
    {
        var file = new FollowedFile<TrustedAuthorities>(path, Newer, complain, Of);
        return () => file.Current;
    }

    /// <summary>The first CA's name, or null for the system store.</summary>
    public string? Name { get; }

    private bool IssuesOnlyEndCertificates { get; }

    /// <summary>Builds the chain from a certificate to a trusted CA.</summary>
    /// <param name="certificate">The leaf, whose own validity period the caller has checked.</param>
    /// <param name="shown">The accompanying certificates, in any order. Unneeded ones are ignored.</param>
    /// <param name="purpose">The required extended key usage.</param>
    /// <param name="now">The time at which the CA certificates must be valid.</param>
    /// <exception cref="CryptographicException">The certificate is malformed.</exception>
    public CertificationPath PathFrom(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown, Oid purpose, DateTimeOffset now)
    {
        using var chain = new X509Chain();
        chain.ChainPolicy.RevocationMode = X509RevocationMode.NoCheck;
        chain.ChainPolicy.DisableCertificateDownloads = true;
        chain.ChainPolicy.VerificationTime = now.UtcDateTime;
        chain.ChainPolicy.ApplicationPolicy.Add(purpose);
        chain.ChainPolicy.ExtraStore.AddRange(shown.ToArray());
        X509Certificate2[] named = [.. (_named ?? []).Select(X509CertificateLoader.LoadCertificate)];
        if (_named is not null)
        {
            chain.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
            chain.ChainPolicy.CustomTrustStore.AddRange(named.Where(CertificateProfile.IsRoot).ToArray());
            chain.ChainPolicy.ExtraStore.AddRange(named.Where(authority => !CertificateProfile.IsRoot(authority)).ToArray());
        }

        chain.Build(certificate);
        X509Certificate2[] steps = [.. chain.ChainElements.Select(element => element.Certificate)];
        try
        {
            return new CertificationPath([.. steps.Skip(1).Select(step => step.RawData)], FaultOf(chain, steps, now));
        }
        finally
        {
            Array.ForEach([.. steps, .. named], one => one.Dispose());
        }
    }

    /// <summary>The last expiry among the CAs with these subjects, or among all if none has one. Null for the system store.</summary>
    public DateTimeOffset? EndOf(IReadOnlyCollection<string> issuers)
    {
        var used = Array.FindAll(_ends, authority => issuers.Contains(authority.Subject));
        return (used is [] ? _ends : used).Max(authority => (DateTimeOffset?)authority.End);
    }

    /// <summary>Whether this is one of the configured CA certificates.</summary>
    public bool Has(byte[] certificate) => _named?.Any(one => one.AsSpan().SequenceEqual(certificate)) == true;

    private ChainFault? FaultOf(X509Chain chain, X509Certificate2[] steps, DateTimeOffset now)
    {
        var flags = chain.ChainStatus.Aggregate(X509ChainStatusFlags.NoError, (all, one) => all | one.Status);
        bool meetsNamed = steps.Skip(1).Any(step => Has(step.RawData));
        if (flags == X509ChainStatusFlags.NoError || (meetsNamed && (flags & ~EndsEarly) == 0))
        {
            return null;
        }

        if (steps.Skip(1).FirstOrDefault(step => now < step.NotBefore || now > step.NotAfter) is { } old)
        {
            return new ChainFault.OutOfTime(CertificateProfile.NameOf(old), old.NotBefore, old.NotAfter);
        }

        if ((flags & ~EndsEarly) != 0 || steps.Length == 0)
        {
            return new ChainFault.Unfit($"{flags & ~EndsEarly}");
        }

        var top = steps[^1];
        if (CertificateProfile.IsRoot(top))
        {
            return new ChainFault.UnknownAuthority(CertificateProfile.NameOf(top));
        }

        if (steps.Length > 1 || IssuesOnlyEndCertificates)
        {
            return new ChainFault.UnknownAuthority(CertificateProfile.IssuerOf(top));
        }

        return new ChainFault.MissingIssuer(CertificateProfile.IssuerOf(top));
    }

    private static TrustedAuthorities Of(string path)
    {
        X509Certificate2Collection all = PemFiles.LoadCertificates(path);
        try
        {
            return new TrustedAuthorities(all);
        }
        finally
        {
            foreach (X509Certificate2 one in all)
            {
                one.Dispose();
            }
        }
    }

    private static TrustedAuthorities Newer(string path)
    {
        try
        {
            return Of(path);
        }
        catch (ArgumentException e)
        {
            throw new IdentityFileException(path, "has no certificate that may sign others.", e);
        }
    }
}
