namespace DemoFl.Relay.Tls;

/// <summary>What happens to a server's TLS certificate while it runs.</summary>
internal abstract record CertificateNews
{
    private CertificateNews()
    {
    }

    /// <summary>New connections are shown another certificate from now on; open ones stay.</summary>
    /// <param name="NotAfter">Its end.</param>
    public sealed record Renewed(DateTimeOffset NotAfter) : CertificateNews;

    /// <summary>What lies in the files now cannot be used, so the one before stays in use.</summary>
    /// <param name="Reason">Why, as a sentence or two.</param>
    public sealed record Unusable(string Reason) : CertificateNews;

    /// <summary>The one in use expires soon, or has expired. Said again each day.</summary>
    /// <param name="NotAfter">Its end.</param>
    public sealed record Expiring(DateTimeOffset NotAfter) : CertificateNews;
}
