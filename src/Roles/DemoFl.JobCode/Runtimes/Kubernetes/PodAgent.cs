using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;

namespace DemoFl.JobCode;

/// <summary>
/// The <see cref="RemoteAgent"/> in a job's pod. The pod is the isolation, so the code is the agent's child, and has the carried paths
/// themselves.
/// </summary>
internal sealed class PodAgent(RemoteLaunch launch) : IAgentPlace
{
    /// <summary>The program's first argument. The second is the relay's address.</summary>
    public const string Word = "--pod-agent";

    /// <summary>The program's first argument in the node's image, which has no other program. The second is the copy's path.</summary>
    public const string CopyWord = "--pod-copy";

    public const string SecretVariable = "DEMOFL_POD_SECRET";
    public const string Folder = "/job";

    /// <summary>A network plugin may admit a new pod to its node only after some seconds.</summary>
    private const int Attempts = 12;

    /// <summary>Linux's PR_SET_DUMPABLE.</summary>
    private const int SetDumpable = 4;

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    public string Own { get; } = Directory.CreateDirectory(Path.Combine(Folder, ".agent")).FullName;

    public int Cpus => launch.Settings.Kubernetes!.Cpus ?? 1;

    public static int CopyProgram(string copy)
    {
        File.Copy(Environment.ProcessPath!, copy, overwrite: true);
        return 0;
    }

    public static async Task<int> RunAsync(string relay)
    {
        try
        {
            // The code has this user, and could otherwise trace the agent, or read its memory and environment.
            if (Control(SetDumpable, 0, 0, 0, 0) != 0)
            {
                throw new IOException("The pod's seccomp profile forbids prctl, by which the agent protects itself from the code.");
            }

            using var link = new SocketLink(await ConnectAsync(IPEndPoint.Parse(relay)));
            byte[] secret = Convert.FromHexString(CommandContext.Current.Variable(SecretVariable) ?? "");
            var channel = new SealedChannel(link, secret, isRelay: false);
            channel.Send(new Frame(FrameKind.Hello));
            var frame = channel.Receive();
            while (frame.Kind == FrameKind.Probe)
            {
                channel.Send(await PodProbe.AnswerAsync(frame));
                frame = channel.Receive();
            }

            var launch = RemoteLaunch.Parse(frame.Data);
            await new RemoteAgent(channel, launch, new PodAgent(launch)).RunAsync();
            return 0;
        }
        catch (Exception e) when (Refusals.IsExpected(e))
        {
            await Console.Error.WriteLineAsync(e.Message);
            return 1;
        }
    }

    public string PathOf(int carried) => launch.Carried[carried].Target;

    public Task OpenAsync()
    {
        CodeRuntimes.ReportUnwatched(launch.Settings);
        return Task.CompletedTask;
    }

    public CodeProcess Start(CodeCommand command)
    {
        var start = StartInfo.Of("/bin/sh", ["-c", $"{Sandbox.Preamble}; exec \"$@\"", "sh", command.Program]);
        start.Environment.Remove(SecretVariable);
        start.Environment["HOME"] = "/tmp";
        start.Environment["USER"] = "job";
        start.Environment.TryAdd("LANG", "C.UTF-8");
        if (Path.GetDirectoryName(command.Program) is { Length: > 0 } programs)
        {
            start.Environment["PATH"] = $"{programs}:{CommandContext.Current.Variable("PATH")}";
        }

        string[] shared = [.. launch.Carried.Where(carried => carried.IsWritable).Select(carried => carried.Target)];

        // The agent is the pod's first process, so it becomes the parent of the code's orphans.
        return CodeRuntimes.Start(start, command, launch.Settings, shared, adopter: Environment.ProcessId);
    }

    [DllImport("libc", EntryPoint = "prctl")]
    private static extern int Control(int option, nuint second, nuint third, nuint fourth, nuint fifth);

    private static async Task<Socket> ConnectAsync(IPEndPoint relay)
    {
        for (int attempt = 1; attempt <= Attempts; attempt++)
        {
            var pause = Task.Delay(Patience);
            var socket = new Socket(relay.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            var connection = socket.ConnectAsync(relay);
            await connection.WaitAsync(Patience).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (connection.IsCompletedSuccessfully)
            {
                return socket;
            }

            socket.Dispose();
            await pause;
        }

        throw new IOException($"The pod cannot reach its node at {relay}.");
    }
}
