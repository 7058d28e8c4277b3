using System.Net;
using System.Net.Sockets;
using System.Text;

namespace DemoFl.JobCode;

/// <summary>
/// Tries the isolation of a pod before it gets code or data. Kubernetes accepts a network policy even if nothing enforces it, another
/// policy can widen it, and a webhook can add a token. The pod tries only addresses that its node names, and sends nothing to them.
/// </summary>
internal static class PodProbe
{
    private const string Told = "its cluster does not isolate a job's code";
    private const string Secrets = "/var/run/secrets";
    private const int DnsPort = 53;

    /// <summary>A network plugin may apply a policy some seconds after the pod has started.</summary>
    private const int Attempts = 5;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    /// <summary>Most plugins drop a forbidden connection without an answer. This is time for a lost packet to be sent again.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(2);

    /// <summary>The relay's side.</summary>
    /// <param name="channel">Leads to the agent.</param>
    /// <param name="node">The node's surroundings.</param>
    /// <param name="own">The node's address.</param>
    /// <param name="hidden">The node's paths that the pod must not have.</param>
    /// <exception cref="CodeException">The pod is not isolated.</exception>
    public static void Require(SealedChannel channel, NodePod node, IPAddress own, IEnumerable<string> hidden)
    {
        // The node's own policy admits the pod to this port, so only the pod's policy can keep it away.
        using var forbidden = new TcpListener(own, 0);
        forbidden.Start();
        var servers = NameServersIn(node.Resolver).Select(address => $"{new IPEndPoint(address, DnsPort)}");
        string[] addresses = [$"{forbidden.LocalEndpoint}", new UriBuilder("tcp", node.ApiHost, node.ApiPort).Uri.Authority, .. servers];
        byte[] files = Encoding.UTF8.GetBytes(string.Join('\0', hidden.Where(File.Exists)));
        var question = new Frame(FrameKind.Probe, Text: string.Join(' ', addresses)) { Data = files };
        for (int attempt = 1; ; attempt++)
        {
            channel.Send(question);
            var answer = channel.Receive();
            if (answer.Data is not [])
            {
                const string Remedy = "exempt pods with the label app.kubernetes.io/name=demofl-code from the webhook that adds it";
                throw new CodeException(Told, $"a job's pod has {Encoding.UTF8.GetString(answer.Data)}; {Remedy}");
            }

            if (answer.Text is "")
            {
                return;
            }

            if (attempt == Attempts)
            {
                const string Remedy = "use a network plugin that enforces network policies, and let no other policy select that pod";
                throw new CodeException(Told, $"a job's pod can reach {answer.Text}; {Remedy}");
            }

            Thread.Sleep(Pause);
        }
    }

    /// <summary>The agent's side. The answer names the addresses that it has reached, and a file that it should not have.</summary>
    public static async Task<Frame> AnswerAsync(Frame question)
    {
        string[] addresses = question.Text.Split(' ');
        bool[] reached = await Task.WhenAll(addresses.Select(IsReachableAsync));
        var all = new EnumerationOptions { RecurseSubdirectories = true };
        var tokens = Directory.Exists(Secrets) ? Directory.EnumerateFiles(Secrets, "*token", all) : [];
        string found = tokens.Concat(Encoding.UTF8.GetString(question.Data).Split('\0').Where(File.Exists)).FirstOrDefault("");
        string open = string.Join(", ", addresses.Where((_, index) => reached[index]));
        return new Frame(FrameKind.Probe, Text: open) { Data = Encoding.UTF8.GetBytes(found) };
    }

    private static IEnumerable<IPAddress> NameServersIn(string path)
    {
        foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            string[] words = line.Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries);
            if (words is ["nameserver", var text, ..] && IPAddress.TryParse(text, out var address))
            {
                yield return address;
            }
        }
    }

    private static async Task<bool> IsReachableAsync(string address)
    {
        var target = new Uri($"tcp://{address}");
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);

        // The wait begins once the connection has been tried, however slow this process is.
        var connection = socket.ConnectAsync(target.IdnHost, target.Port);
        await connection.WaitAsync(Silence).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return connection.IsCompletedSuccessfully;
    }
}
