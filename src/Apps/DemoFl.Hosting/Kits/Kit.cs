using System.Security.Cryptography.X509Certificates;
using System.Text;
using DemoFl.Identity;

namespace DemoFl.Hosting.Kits;

/// <summary>
/// The organiser's signed reply to a request: the file <c>NAME.kit</c>. It holds no secret, and no path, option or command:
/// <see cref="KitTemplates"/> writes those at the participant, so an organiser cannot weaken a node or run a program there.
/// </summary>
/// <param name="Format">The file's version.</param>
/// <param name="Name">The participant, as the roster lists it.</param>
/// <param name="Roster">The text of the signed roster, which names the organiser's key.</param>
/// <param name="Authority">The CA certificate, DER.</param>
/// <param name="Certificate">A server's TLS certificate, DER; otherwise empty.</param>
/// <param name="Signature">The organiser's signature of the other values.</param>
internal sealed record Kit(int Format, string Name, string Roster, byte[] Authority, byte[] Certificate, byte[] Signature)
{
    private const string Domain = "kit";

    public static Kit Sign(string name, SignedRoster roster, X509Certificate2 authority, byte[] certificate, IdentityKey organiser)
    {
        var kit = new Kit(KitFormat.Version, name, roster.Text, authority.RawData, certificate, []);
        return kit with { Signature = organiser.Sign(Domain, kit.Statement()) };
    }

    /// <summary>Loads a kit and verifies it by the key in its own roster. The caller decides whether that organiser counts.</summary>
    /// <exception cref="CliException">The file is missing, malformed or changed.</exception>
    public static Kit Load(string path) => KitFormat.Load<Kit>(path, "kit", kit => kit.IsValid());

    /// <summary>The encoded key of the certificate; empty without one.</summary>
    public byte[] TlsKey()
    {
        using var certificate = Certificate.Length == 0 ? null : X509CertificateLoader.LoadCertificate(Certificate);
        return certificate?.PublicKey.ExportSubjectPublicKeyInfo() ?? [];
    }

    public IEnumerable<CertificateExpiry> Expiries()
    {
        if (CertificateExpiry.EndOf(Authority) is { } authority)
        {
            yield return CertificateExpiry.OfAuthority(Name, authority);
        }

        if (CertificateExpiry.EndOf(Certificate) is { } own)
        {
            yield return CertificateExpiry.OfServer(Name, own);
        }
    }

    private bool IsValid()
    {
        using var authority = X509CertificateLoader.LoadCertificate(Authority);
        bool isWellFormed = Format == KitFormat.Version && TlsKey().Length is 0 or IdentityPublicKey.Size;
        if (!isWellFormed || !NodeName.IsValid(Name))
        {
            return false;
        }

        var organiser = SignedRoster.Parse(Roster).Organiser;
        return Identity.Signature.Verify(organiser.Span, Domain, Statement(), Signature);
    }

    private byte[] Statement() =>
        Encoding.UTF8.GetBytes($"{Format}\n{Name}\n{Convert.ToBase64String(Authority)}\n{Convert.ToBase64String(Certificate)}\n{Roster}");
}
