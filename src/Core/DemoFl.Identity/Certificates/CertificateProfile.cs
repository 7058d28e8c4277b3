using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>What DemoFl puts into certificates and expects in them (RFC 5280), in one place for issuing and for judging.</summary>
internal static class CertificateProfile
{
    /// <summary>Certificates are valid from this long before they are issued, for clocks that run behind.</summary>
    public static readonly TimeSpan ClockSkew = TimeSpan.FromMinutes(5);

    public static readonly Oid ClientAuthentication = new("1.3.6.1.5.5.7.3.2");
    public static readonly Oid ServerAuthentication = new("1.3.6.1.5.5.7.3.1");

    /// <summary>A subject or an issuer with this common name and nothing else.</summary>
    public static X500DistinguishedName CommonName(string name)
    {
        var builder = new X500DistinguishedNameBuilder();
        builder.AddCommonName(name);
        return builder.Build();
    }

    /// <summary>The subject alternative name of a node: exactly one URI, urn:demofl:node:NAME.</summary>
    public static X509Extension NodeAlternativeName(string name)
    {
        var names = new SubjectAlternativeNameBuilder();
        names.AddUri(new Uri(NodeUrn(name)));
        return names.Build();
    }

    public static string NodeUrn(string name) => $"urn:demofl:node:{name}";

    /// <summary>Whether the certificate is for this one purpose and no other.</summary>
    public static bool IsOnlyFor(X509Certificate2 certificate, Oid purpose)
    {
        X509EnhancedKeyUsageExtension[] usages = [.. certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()];
        return usages.Length == 1
            && usages[0].EnhancedKeyUsages.Count == 1
            && usages[0].EnhancedKeyUsages[0].Value == purpose.Value;
    }

    /// <summary>Whether the certificate is good for a purpose, perhaps among others; one that names none is good for all.</summary>
    public static bool IsFor(X509Certificate2 certificate, Oid purpose) => certificate.Extensions.OfType<X509EnhancedKeyUsageExtension>()
        .All(usage => usage.EnhancedKeyUsages.Cast<Oid>().Any(one => one.Value == purpose.Value));

    /// <summary>Whether the certificate may sign other certificates.</summary>
    public static bool IsAuthority(X509Certificate2 certificate) =>
        certificate.Extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints.CertificateAuthority);

    /// <summary>Whether it names itself as its issuer: nothing is above it.</summary>
    public static bool IsRoot(X509Certificate2 certificate) => certificate.SubjectName.RawData.AsSpan().SequenceEqual(certificate.IssuerName.RawData);

    /// <summary>Whether no further authority may stand between this one and the certificates of nodes and servers.</summary>
    public static bool IssuesOnlyEndCertificates(X509Certificate2 authority) =>
        authority.Extensions.OfType<X509BasicConstraintsExtension>().Any(constraints => constraints is { HasPathLengthConstraint: true, PathLengthConstraint: 0 });

    /// <summary>For whom it is, as people read it: what others wrote into it can neither break a line nor fill a page.</summary>
    public static string NameOf(X509Certificate2 certificate) => Shown(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false));

    /// <summary>Likewise who issued it.</summary>
    public static string IssuerOf(X509Certificate2 certificate) => Shown(certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: true));

    /// <summary>Somebody's text, bounded and on one line.</summary>
    public static string Shown(string name)
    {
        string plain = string.Concat(name.Take(FederationAuthority.MaxNameLength).Select(one => char.IsLetterOrDigit(one) || one is >= ' ' and <= '~' ? one : '?'));
        return plain.Length > 0 ? plain : "without a name";
    }
}
