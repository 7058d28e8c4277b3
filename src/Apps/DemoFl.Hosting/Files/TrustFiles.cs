using DemoFl.Identity;
using DemoFl.Relay.Tls;

namespace DemoFl.Hosting;

/// <summary>Reads the files by which a host authenticates others and itself.</summary>
internal static class TrustFiles
{
    /// <param name="path">The roster, or null.</param>
    /// <param name="authority">The certificate of the federation's CA, or null.</param>
    /// <param name="folder">Gives the folder that stores the newest signed roster. Called only with a roster.</param>
    /// <param name="approves">Whether new members wait for the owner's approval.</param>
    public static ITrustPolicy Read(string? path, string? authority, Func<string> folder, bool approves = false)
    {
        bool isSigned = File.Exists(path) && SignedRoster.LoadIfSigned(path) is not null;
        if (!isSigned && path is not null && authority is not null)
        {
            throw new CliException("Give --roster or --federation-key, not both. Only a signed roster can be combined with a CA.");
        }

        if (!isSigned && approves)
        {
            throw new CliException("--approve-roster needs a signed roster. Pass it with --roster.");
        }

        var certified = authority is null ? null : FederationTrust.Follow(authority, FileWarnings.For(authority));
        if (path is null)
        {
            return certified ?? (ITrustPolicy)new FirstUseTrust();
        }

        if (isSigned)
        {
            // A version that the owner puts into the file needs no further approval.
            return new RosterTrust(RosterStore.Follow(path, folder(), FileWarnings.For(path)))
            {
                Approved = approves ? RosterStore.Follow(path, Path.Combine(folder(), "approved"), _ => { }) : null,
                Authority = certified,
            };
        }

        var plain = RosterTrust.Follow(path, FileWarnings.For(path));
        return Directory.Exists(folder()) && Directory.EnumerateFiles(folder(), "*.roster").Any()
            ? throw new CliException(
                $"{path} is not signed, but {folder()} holds a signed roster. Pass the signed file, or remove that folder."
            )
            : plain;
    }

    /// <summary>A TLS certificate and its key, which may be in the same file; null if neither is given.</summary>
    public static CertificateFiles? Certificate(string? certificate, string? key) =>
        (certificate, key) switch
        {
            (null, null) => null,
            (not null, not null) => new CertificateFiles(certificate, key),
            ({ } both, null) when PemFiles.HasPrivateKey(both) => new CertificateFiles(both, both),
            _ => throw new CliException("--tls-cert and --tls-key go together."),
        };
}
