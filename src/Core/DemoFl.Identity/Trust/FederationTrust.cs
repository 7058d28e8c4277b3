using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>
/// Trusts the nodes whose certificates the federation's authority signed. Vouches for keys, provided that the server does not hold the
/// authority's private key. Nothing is fetched from the network, and only a signed roster revokes (<see cref="RosterTrust.Authority"/>).
/// </summary>
/// <remarks>
/// A node's certificate must be of exactly this authority or of one below it whose certificate came along, be valid at the time, be for client
/// authentication alone, carry exactly the URI urn:demofl:node:NAME of the claimed name, and hold the claimed key. What this machine happens to
/// have installed counts for nothing: all nodes must judge alike.
/// </remarks>
internal sealed class FederationTrust : ITrustPolicy
{
    /// <summary>The largest certificate that is looked at, with those of the authorities below the federation's, in bytes of DER.</summary>
    public const int MaxCertificateSize = 8 * 1024;

    private const string AlternativeNameOid = "2.5.29.17";

    private readonly Func<TrustedAuthorities> _current;

    /// <param name="authorities">The authority's certificate; of several each counts. Their private keys, if present, are not kept.</param>
    /// <exception cref="ArgumentException">None of the certificates is an authority's.</exception>
    public FederationTrust(X509Certificate2Collection authorities)
    {
        var known = new TrustedAuthorities(authorities);
        _current = () => known;
    }

    private FederationTrust(Func<TrustedAuthorities> current) => _current = current;

    /// <summary>True.</summary>
    public bool VouchesForKeys => true;

    /// <summary>The last expiry among the CA certificates.</summary>
    public DateTimeOffset AuthorityEnd => Authorities.EndOf([])!.Value;

    private TrustedAuthorities Authorities => _current();

    /// <summary>Trusts the authorities of a file as it is at each moment, give or take two seconds: one is replaced while servers and nodes run.</summary>
    /// <param name="path">The file, with one certificate or several.</param>
    /// <param name="complain">Told when it has changed and is no good; what it was before holds then.</param>
    /// <exception cref="IdentityFileException">The file is missing, too large or malformed.</exception>
    /// <exception cref="ArgumentException">None of its certificates is an authority's.</exception>
    public static FederationTrust Follow(string path, Action<string> complain) => new(TrustedAuthorities.Follow(path, complain));

    /// <inheritdoc/>
    public TrustDecision Judge(IdentityClaim claim, DateTimeOffset now)
    {
        if (ClaimForm.Refusal(claim) is { } malformed)
        {
            return malformed;
        }

        using CertificateList? certificates = CertificateList.Read(claim.Certificate.Span, MaxCertificateSize);
        if (certificates is null)
        {
            return new TrustDecision.Refused(claim.Certificate.IsEmpty
                ? $"'{claim.Name}' shows no certificate. Have the federation CA issue one."
                : $"The certificate of '{claim.Name}' is not a DER certificate of at most {MaxCertificateSize} bytes.");
        }

        X509Certificate2 certificate = certificates.First;
        return Decide($"'{claim.Name}'", () =>
            !CertificateProfile.IsOnlyFor(certificate, CertificateProfile.ClientAuthentication)
                ? "is not a node's: its extended key usage must be client authentication alone"
            : !HasNodeName(certificate, claim.Name)
                ? $"is for another name: its subject alternative name must be exactly {CertificateProfile.NodeUrn(claim.Name)}"
            : !certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(claim.PublicKey.Span)
                ? "is for another key than the claimed one"
            : ChainComplaint(certificate, certificates.Others, now, isExact: true));
    }

    /// <summary>Judges the TLS certificate of a client: any that the federation's authority issued to a node.</summary>
    /// <param name="certificate">The certificate that the client presented, or null for none.</param>
    /// <param name="shown">What came with it, in any order.</param>
    /// <param name="now">The time at which the certificate must be valid.</param>
    public TrustDecision JudgeClient(X509Certificate2? certificate, IEnumerable<X509Certificate2> shown, DateTimeOffset now) => certificate is null
        ? new TrustDecision.Refused("The client shows no certificate.")
        : Decide("the client", () =>
            !CertificateProfile.IsOnlyFor(certificate, CertificateProfile.ClientAuthentication)
                ? "is not a node's: its extended key usage must be client authentication alone"
            : ChainComplaint(certificate, [.. shown], now, isExact: false));

    private static TrustDecision Decide(string owner, Func<Complaint?> complaintOf)
    {
        Complaint? complaint;
        try
        {
            complaint = complaintOf();
        }
        catch (CryptographicException)
        {
            // The platform decodes a certificate piece by piece as it is asked, so damage shows up late.
            complaint = "is malformed";
        }

        return complaint is null
            ? new TrustDecision.Trusted("certified by the federation CA")
            : new TrustDecision.Refused($"The certificate of {owner} {complaint.Text}.") { Passes = complaint.Passes };
    }

    private static bool HasNodeName(X509Certificate2 certificate, string name)
    {
        X509Extension[] names = [.. certificate.Extensions.Where(extension => extension.Oid?.Value == AlternativeNameOid)];
        // One encoding is possible under DER, so comparing bytes is exact and needs no parser.
        return names.Length == 1 && names[0].RawData.AsSpan().SequenceEqual(CertificateProfile.NodeAlternativeName(name).RawData);
    }

    /// <param name="certificate">A node's.</param>
    /// <param name="shown">What came with it.</param>
    /// <param name="now">The time of the judgement.</param>
    /// <param name="isExact">Refuse what came along and leads nowhere: a claim is passed on, and nobody is to add to it.</param>
    private Complaint? ChainComplaint(X509Certificate2 certificate, X509Certificate2[] shown, DateTimeOffset now, bool isExact)
    {
        if (CertificateProfile.IsAuthority(certificate))
        {
            return "is a CA certificate";
        }

        if (now < certificate.NotBefore)
        {
            return new Complaint($"is not valid before {certificate.NotBefore.ToUniversalTime():u}. Check the clocks", Passes: true);
        }

        if (now > certificate.NotAfter)
        {
            return new Complaint($"expired at {certificate.NotAfter.ToUniversalTime():u}. Have the federation CA issue a new one", Passes: true);
        }

        CertificationPath path = Authorities.PathFrom(certificate, shown, CertificateProfile.ClientAuthentication, now);
        return path.Fault is not null ? Describe(path.Fault)
            : isExact && (shown.Length > path.Above.Count || shown.Zip(path.Above).Any(pair => !pair.First.RawDataMemory.Span.SequenceEqual(pair.Second)))
                ? "came with others that do not lead to the federation CA"
            : path.Above.Any(step => !Authorities.Has(step) && !shown.Any(one => one.RawDataMemory.Span.SequenceEqual(step)))
                ? "came without its intermediate CA certificates. Append them to the certificate file"
            : null;
    }

    private Complaint Describe(ChainFault fault) => fault switch
    {
        ChainFault.OutOfTime old => new Complaint(
            $"was issued by the CA '{old.Authority}', whose own certificate is valid from {old.NotBefore.ToUniversalTime():u} to "
            + $"{old.NotAfter.ToUniversalTime():u}. Have the federation CA issue a new one", Passes: true),
        ChainFault.UnknownAuthority unknown =>
            $"was issued by the CA '{unknown.Name}', not by the federation CA '{Authorities.Name}'. Have that one issue it",
        ChainFault.MissingIssuer missing => $"came without that of its issuer '{missing.Name}', which is not the federation CA '{Authorities.Name}'. "
            + "Append the issuer's certificate to the node's certificate file, or have the federation CA issue one",
        ChainFault.Unfit unfit => $"fails validation against the federation CA ({unfit.Reason}). Have it issue a new one",
        _ => throw new ArgumentOutOfRangeException(nameof(fault)),
    };
}
