using System.CommandLine;
using DemoFl.Relay.Tls;

namespace DemoFl.Cli.Commands;

/// <summary>The certificate that this end of a TLS connection shows, and its key.</summary>
internal sealed class TlsOptions(string description)
{
    private readonly Option<FileInfo?> _certificate = new(Flags.TlsCert) { Description = description };
    private readonly Option<FileInfo?> _key = new(Flags.TlsKey) { Description = "Private key (PEM) for --tls-cert. Default: read from the certificate file." };

    public IEnumerable<Option> Options => [_certificate, _key];

    public void AddTo(Command command)
    {
        command.Options.Add(_certificate);
        command.Options.Add(_key);
    }

    /// <summary>Null where none is given.</summary>
    public CertificateFiles? Files(ParseResult parsed) =>
        TrustFiles.Certificate(parsed.GetValue(_certificate)?.FullName, parsed.GetValue(_key)?.FullName);
}
