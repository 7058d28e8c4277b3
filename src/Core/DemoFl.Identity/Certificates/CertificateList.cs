using System.Formats.Asn1;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace DemoFl.Identity;

/// <summary>
/// A leaf certificate followed by its intermediate CA certificates, as concatenated DER, which is self-delimiting. A list of one is
/// therefore a plain DER certificate.
/// </summary>
internal sealed class CertificateList : IDisposable
{
    private readonly X509Certificate2[] _all;

    private CertificateList(X509Certificate2[] all) => _all = all;

    /// <summary>The leaf certificate.</summary>
    public X509Certificate2 First => _all[0];

    /// <summary>The intermediate CA certificates.</summary>
    public X509Certificate2[] Others => _all[1..];

    /// <summary>Parses an untrusted list; null if it is malformed, empty or too large.</summary>
    public static CertificateList? Read(ReadOnlySpan<byte> encoded, int maxSize)
    {
        if (encoded.IsEmpty || encoded.Length > maxSize)
        {
            return null;
        }

        var found = new List<X509Certificate2>();
        try
        {
            while (!encoded.IsEmpty)
            {
                AsnDecoder.ReadSequence(encoded, AsnEncodingRules.DER, out _, out _, out int size);
                found.Add(X509CertificateLoader.LoadCertificate(encoded[..size]));
                if (!found[^1].RawDataMemory.Span.SequenceEqual(encoded[..size]))
                {
                    throw new CryptographicException("The certificate is not canonical DER.");
                }

                encoded = encoded[size..];
            }

            return new CertificateList([.. found]);
        }
        catch (Exception e) when (e is CryptographicException or AsnContentException)
        {
            found.ForEach(one => one.Dispose());
            return null;
        }
    }

    public void Dispose() => Array.ForEach(_all, one => one.Dispose());
}
