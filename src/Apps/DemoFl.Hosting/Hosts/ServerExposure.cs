using System.Net;
using DemoFl.Coordinator.Storage;
using DemoFl.Relay;
using DemoFl.Relay.Backups;

namespace DemoFl.Hosting;

/// <summary>Warnings at the start of a server whose setup exposes results or keys.</summary>
internal static class ServerExposure
{
    private static readonly string[] SigningKeys = ["ca.key", "organiser.key", "ca/ca.key", "organiser/ca.key", "organiser/organiser.key"];

    /// <summary>A server without tokens shows other machines no results, unless its port is trusted.</summary>
    public static Diagnostic? OfConsole(ServerSettings server)
    {
        bool isOnNetwork = server.HttpPort is not null && !IPAddress.IsLoopback(server.Address);
        return isOnNetwork && server is { AdminToken: not null, HttpTls: false, Insecure: false, IsHttpTrusted: false }
            ? ServerCodes.ConsoleUnencrypted.Of(
                "--http-port has no TLS, so tokens and results cross the network unencrypted. "
                    + "Give --http-tls, or --http-trusted if only trusted machines reach it."
            )
            : null;
    }

    /// <summary>Looks beside the server's files. A server on loopback is a trial, in which one person has every role.</summary>
    public static Diagnostic? OfSigningKeys(IPAddress address, IEnumerable<string> folders)
    {
        var places = folders.SelectMany(folder => SigningKeys.Select(name => Path.GetFullPath(name, folder)));
        string[] found = IPAddress.IsLoopback(address) ? [] : [.. places.Distinct().Where(File.Exists)];
        return found is []
            ? null
            : ServerCodes.SigningKeyPresent.Of(
                $"this server can admit members of its own with {string.Join(" and ", found)}. Keep signing keys on another machine."
            );
    }

    /// <summary>Access for the folder's group is the operator's choice.</summary>
    public static Diagnostic? OfFolder(string path)
    {
        string[] stored = [RunFiles.Journal, RunFiles.Checkpoints, ServiceBackup.Jobs];
        if (OperatingSystem.IsWindows() || !stored.Any(name => Path.Exists(Path.Combine(path, name))))
        {
            return null;
        }

        for (var folder = new DirectoryInfo(path); folder is not null; folder = folder.Parent)
        {
            if (!folder.UnixFileMode.HasFlag(UnixFileMode.OtherExecute))
            {
                return null;
            }
        }

        return ServerCodes.FolderOpen.Of(
            path,
            $"every user of this machine can open {path}, which holds results. Close it with `chmod o-rwx`."
        );
    }
}
