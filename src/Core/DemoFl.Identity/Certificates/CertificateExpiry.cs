namespace DemoFl.Identity;

/// <summary>The end of a certificate's validity, and the warning that precedes it.</summary>
/// <param name="Subject">The certificate, as the subject of a sentence.</param>
/// <param name="End">Its last valid moment.</param>
/// <param name="Notice">The time before the end from which a warning is due.</param>
/// <param name="Fix">The remedy, as a clause with a full stop.</param>
internal sealed record CertificateExpiry(string Subject, DateTimeOffset End, TimeSpan Notice, string Fix)
{
    /// <summary>The notice for a server's or a client's certificate.</summary>
    public static readonly TimeSpan LeafNotice = TimeSpan.FromDays(14);

    /// <summary>Every member has to install a renewed CA certificate, which takes longer.</summary>
    public static readonly TimeSpan AuthorityNotice = TimeSpan.FromDays(365);

    /// <summary>The expiry of a server's TLS certificate.</summary>
    public static CertificateExpiry OfServer(string server, DateTimeOffset end) =>
        new($"the TLS certificate of {server}", end, LeafNotice, "install a newly issued kit on that server, or replace its --tls-cert.");

    /// <summary>The expiry of a node's or a person's certificate.</summary>
    public static CertificateExpiry OfClient(string client, DateTimeOffset end) =>
        new($"the certificate of {client}", end, LeafNotice, "have its CA issue a new one, and replace the file.");

    /// <summary>The expiry of the CA certificate that a member has installed.</summary>
    public static CertificateExpiry OfAuthority(string holder, DateTimeOffset end) =>
        new($"the CA certificate at {holder}", end, AuthorityNotice, "install a newly issued kit, or replace the CA's file.");

    /// <summary>The earliest expiry in a chain of concatenated DER certificates; null if it is empty or malformed.</summary>
    public static DateTimeOffset? EndOf(ReadOnlySpan<byte> chain)
    {
        using var list = CertificateList.Read(chain, chain.Length);
        return list?.Others.Append(list.First).Min(one => new DateTimeOffset(one.NotAfter));
    }

    /// <summary>Whether the notice has begun.</summary>
    public bool IsDue(DateTimeOffset now) => End - now <= Notice;

    /// <summary>A clause with the subject and the end.</summary>
    public string Detail(DateTimeOffset now) => $"{Subject} {(now > End ? "expired" : "expires")} at {End:u}";

    /// <summary>The detail and the remedy.</summary>
    public string Warning(DateTimeOffset now) => $"{Detail(now)}; {Fix}";
}
