namespace DemoFl.Identity;

/// <summary>The certification path from a certificate towards a trusted CA.</summary>
/// <param name="Above">The issuer certificates in order, as DER.</param>
/// <param name="Fault">The reason why the path does not reach a trusted CA, or null.</param>
internal sealed record CertificationPath(IReadOnlyList<byte[]> Above, ChainFault? Fault);
