using DemoFl.Institution;
using DemoFl.V1;
using Google.Protobuf;

namespace DemoFl.Relay.Cluster;

/// <summary>Before release 4, a cluster's servers could not change, and its consensus log did not name them.</summary>
internal static class StoredFounders
{
    /// <summary>The founders in a log's first record, or else the listed servers.</summary>
    /// <param name="stored">The record.</param>
    /// <param name="path">The log's file, for the message.</param>
    /// <param name="listed">The servers of <c>--cluster</c>.</param>
    /// <param name="listedRun">The run id that these servers would found.</param>
    /// <exception cref="InvalidDataException">The log names no founders, and was begun by other servers.</exception>
    public static PeerList In(RunCreated stored, string path, PeerList listed, ByteString listedRun)
    {
        if (!stored.Founders.IsEmpty)
        {
            return ServerLists.Parse(stored.Founders.Span);
        }

        if (stored.Run != listedRun)
        {
            throw new InvalidDataException(
                $"{path} was written by an earlier release, with another server list than that of --cluster. "
                    + "Start this server once with its previous list; then change the servers by a list with a higher version."
            );
        }

        return listed;
    }
}
