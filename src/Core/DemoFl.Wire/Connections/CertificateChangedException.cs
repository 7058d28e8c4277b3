using System.Security.Authentication;
using DemoFl.Node.Connections;

namespace DemoFl.Wire.Connections;

/// <summary>
/// Ends a handshake whose certificate is trusted, but is not the one of its <see cref="BoundChannel"/>. The next channel accepts it.
/// </summary>
internal sealed class CertificateChangedException() : AuthenticationException("the server has a new certificate");
