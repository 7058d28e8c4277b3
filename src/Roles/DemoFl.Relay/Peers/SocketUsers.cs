using System.Globalization;
using System.Net;

namespace DemoFl.Relay.Peers;

/// <summary>Finds the users of a loopback connection's two ends in Linux's tables of sockets (proc_net(5)).</summary>
internal static class SocketUsers
{
    /// <summary>A table that changes while it is read can skip a row.</summary>
    private const int Attempts = 3;

    private const int UserColumn = 7;
    private const int InodeColumn = 9;

    private static readonly string[] Tables = ["/proc/net/tcp", "/proc/net/tcp6"];

    /// <summary>Whether both ends belong to one user; null if this system does not say.</summary>
    public static bool? AreSame(IPEndPoint server, IPEndPoint client)
    {
        bool? areSame = null;
        for (int attempt = 0; attempt < Attempts && areSame != true; attempt++)
        {
            areSame = AreSame(server, client, ReadTables()) ?? areSame;
        }

        return areSame;
    }

    /// <summary>The same from the tables' rows; null if they lack the server's own end.</summary>
    public static bool? AreSame(IPEndPoint server, IPEndPoint client, IEnumerable<string> rows)
    {
        string? serverUser = null;
        string? clientUser = null;
        string port = $":{client.Port:X4} ";
        foreach (string row in rows.Where(row => row.Contains(port, StringComparison.Ordinal)))
        {
            string[] columns = row.Split(' ', StringSplitOptions.RemoveEmptyEntries);

            // A socket that its process has closed has no inode, and can appear as root's.
            if (columns[InodeColumn] == "0")
            {
                continue;
            }

            if (Names(columns[1], server) && Names(columns[2], client))
            {
                serverUser = columns[UserColumn];
            }
            else if (Names(columns[1], client) && Names(columns[2], server))
            {
                clientUser = columns[UserColumn];
            }
        }

        return serverUser is null ? null : serverUser == clientUser;
    }

    private static List<string> ReadTables()
    {
        List<string> rows = [];
        foreach (string table in Tables)
        {
            try
            {
                rows.AddRange(File.ReadLines(table));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // Another system, or one without IPv6.
            }
        }

        return rows;
    }

    /// <summary>A table has ADDRESS:PORT in hexadecimal digits, and the address as 32-bit words in the machine's byte order.</summary>
    private static bool Names(string text, IPEndPoint end)
    {
        string[] parts = text.Split(':');
        var words = parts[0].Chunk(8).Select(digits => uint.Parse(digits, NumberStyles.HexNumber, CultureInfo.InvariantCulture));
        byte[] bytes = [.. words.SelectMany(word => BitConverter.GetBytes(word))];
        return parts[1] == $"{end.Port:X4}" && new IPAddress(bytes).MapToIPv6().Equals(end.Address.MapToIPv6());
    }
}
