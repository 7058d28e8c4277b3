namespace DemoFl.Identity;

/// <summary>The end of a certificate's validity, and the warning that precedes it.</summary>
/// <param name="Subject">The certificate, as the subject of a sentence.</param>
/// <param name="End">Its last valid moment.</param>
/// <param name="Notice">The time before the end from which a warning is due.</param>
/// <param name="Fix">The remedy, as a clause with a full stop.</param>
internal sealed record CertificateExpiry(string Subject, DateTimeOffset End, TimeSpan Notice, string Fix)
{
    public static readonly TimeSpan LeafNotice = TimeSpan.FromDays(14);

    /// <summary>Every member has to install a renewed CA certificate, which takes longer.</summary>
    public static readonly TimeSpan AuthorityNotice = TimeSpan.FromDays(365);

    public static CertificateExpiry OfServer(string server, DateTimeOffset end) =>
        new($"the TLS certificate of {server}", end, LeafNotice, "install a newly issued kit on that server, or replace its --tls-cert.");

    public static CertificateExpiry OfClient(string client, DateTimeOffset end) =>
        new($"the certificate of {client}", end, LeafNotice, "have its CA issue a new one, and replace the file.");

    public static CertificateExpiry OfAuthority(string holder, DateTimeOffset end) =>
        new($"the CA certificate at {holder}", end, AuthorityNotice, "install a newly issued kit, or replace the CA's file.");

    public bool IsDue(DateTimeOffset now) => End - now <= Notice;

    public string Detail(DateTimeOffset now) => $"{Subject} {(now > End ? "expired" : "expires")} at {End:u}";

    public string Warning(DateTimeOffset now) => $"{Detail(now)}; {Fix}";
}
