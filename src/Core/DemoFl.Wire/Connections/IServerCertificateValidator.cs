using System.Security.Cryptography.X509Certificates;
using DemoFl.Identity;

namespace DemoFl.Node.Connections;

/// <summary>Validates a server's certificate. Thread-safe.</summary>
internal interface IServerCertificateValidator
{
    /// <summary>The validation error, or null.</summary>
    /// <param name="certificate">The server's certificate.</param>
    /// <param name="shown">The chain certificates presented with it, in any order.</param>
    TrustDecision.Refused? ComplaintAbout(X509Certificate2 certificate, IEnumerable<X509Certificate2> shown);
}
