using System.Net.Sockets;
using System.Text;

namespace DemoFl.JobCode;

/// <summary>
/// Gives one process of a job's code its data service. The code's network keeps only its loopback address. There, socat forwards one port
/// to the node's <see cref="ServiceRelay"/>. The password comes through a second socket, so it is in no file and no command line.
/// </summary>
internal sealed class ServiceForwarder : IDisposable
{
    private const string Inside = "/job/service";
    private const string Loopback = "127.0.0.1";
    private const string PasswordVariable = "DEMOFL_DATA_PASSWORD";
    private const string LacksSocat = "a data service needs the program socat; install it";
    private const string FindSocat = "socat=$(PATH=/usr/local/bin:/usr/bin:/bin; command -v socat)";

    /// <summary>Code without privileges cannot listen below this port.</summary>
    private const int LowestPort = 1024;

    private const int LowPortOffset = 10_000;

    /// <summary>
    /// The arguments are the code's command. It starts once the port listens, which is the state 0A. Without -t, socat would drop an answer
    /// that comes over half a second after the request's end.
    /// </summary>
    private const string Script = $$"""
        {{FindSocat}} || { echo "{{LacksSocat}}"; exit 1; }
        password=$("$socat" -u UNIX-CONNECT:{{Inside}}/password.sock STDOUT </dev/null) || exit 1
        port=TCP4-LISTEN:$DEMOFL_DATA_PORT,bind={{Loopback}},fork,nodelay,backlog=128
        bridge=$("$socat" -t 604800 "$port" UNIX-CONNECT:{{Inside}}/relay.sock </dev/null >/dev/null 2>&1 & echo $!)
        until case $(cat /proc/net/tcp) in *" 0A "*) true ;; *) false ;; esac; do
          kill -0 "$bridge" 2>/dev/null || { echo "socat cannot listen on port $DEMOFL_DATA_PORT"; exit 1; }
        done
        [ -z "$password" ] || export {{PasswordVariable}}="$password"
        case $1 in */*) PATH=${1%/*}:$PATH ;; esac
        exec "$@"
        """;

    /// <summary>It lies in the temporary folder, because a socket needs a short path.</summary>
    private readonly string _folder = Directory.CreateTempSubdirectory("demofl.").FullName;

    private readonly CancellationTokenSource _stop = new();
    private ServiceRelay? _relay;

    /// <summary>Whether a runtime can be given a data service. One that is not listed here refuses such a job.</summary>
    public static bool Supports(CodeSettings runtime) =>
        runtime.Isolation
            is nameof(SandboxKind.Bubblewrap)
                or nameof(SandboxKind.None)
                or nameof(ImageEngine.Podman)
                or nameof(ImageEngine.Docker)
                or nameof(ImageEngine.Apptainer);

    /// <summary>Whether a name can stand for the forwarded port. Some drivers take localhost to mean a Unix socket.</summary>
    public static bool CanResolve(string name) =>
        Uri.CheckHostName(name) == UriHostNameType.Dns && !name.Equals("localhost", StringComparison.OrdinalIgnoreCase);

    /// <summary>Returns if the runtime has socat, or needs none.</summary>
    /// <exception cref="CodeException">It lacks socat.</exception>
    public static async Task RequireProgramAsync(CodeSettings settings, CancellationToken cancellation)
    {
        if (settings.Service is null || settings.Sandbox == SandboxKind.None)
        {
            return;
        }

        var place = await CodeRuntimes.ForInspectionAsync(settings, cancellation);
        await using var process = place.Start(new CodeCommand("/bin/sh", ["-c", FindSocat]));
        if (await process.Exit.WaitAsync(cancellation) != 0)
        {
            throw new CodeException("its runtime lacks socat", settings.Image is null ? LacksSocat : $"{LacksSocat} in the image");
        }
    }

    /// <summary>Starts a job's code, with the data service of its settings if they have one.</summary>
    public static CodeProcess Start(ICodeRuntime runtime, CodeCommand command, CodeSettings settings)
    {
        if (settings.Service is not { } service)
        {
            return runtime.Start(command);
        }

        if (!Supports(settings))
        {
            throw new InvalidOperationException("A job on a data service was admitted to a runtime that cannot confine it.");
        }

        if (!runtime.IsConfined)
        {
            Describe(command, service, service.Host, service.Port, service.CaFile);
            Set(command, PasswordVariable, service.Password);
            return runtime.Start(command);
        }

        var forwarder = new ServiceForwarder();
        try
        {
            var process = runtime.Start(forwarder.Prepare(runtime, command, service));
            process.Attachment = forwarder;
            return process;
        }
        catch
        {
            forwarder.Dispose();
            throw;
        }
    }

    public void Dispose()
    {
        _stop.Cancel();
        _relay?.Dispose();
        CodeFolders.Remove(_folder);
    }

    private static void Describe(CodeCommand command, DataService service, string host, int port, string? authority)
    {
        Set(command, "DEMOFL_DATA_HOST", host);
        Set(command, "DEMOFL_DATA_PORT", $"{port}");
        Set(command, "DEMOFL_DATA_DATABASE", service.Database);
        Set(command, "DEMOFL_DATA_USER", service.User);
        Set(command, "DEMOFL_DATA_CA_FILE", authority);
    }

    private static void Set(CodeCommand command, string variable, string? value)
    {
        if (value is not null)
        {
            command.Variables[variable] = value;
        }
    }

    private CodeCommand Prepare(ICodeRuntime runtime, CodeCommand command, DataService service)
    {
        _relay = new ServiceRelay(service, Path.Combine(_folder, "relay.sock"));
        _ = SendPasswordAsync(ServiceRelay.Listen(Path.Combine(_folder, "password.sock")), service.Password ?? "");
        Show("relay.sock");
        Show("password.sock");

        // The service's own name leads to the forwarded port, so a driver can verify the certificate.
        string name = service.TlsName ?? service.Host;
        string host = CanResolve(name) ? name : Loopback;
        File.WriteAllText(Path.Combine(_folder, "hosts"), $"{Sandbox.Hosts}{Loopback} {host}\n");
        runtime.Show(Path.Combine(_folder, "hosts"), "/etc/hosts");

        string? authority = null;
        if (service.CaFile is not null)
        {
            // The file itself is hidden if the node's own options name it too.
            File.WriteAllBytes(Path.Combine(_folder, "ca.crt"), File.ReadAllBytes(service.CaFile));
            authority = Show("ca.crt");
        }

        Describe(command, service, host, service.Port < LowestPort ? service.Port + LowPortOffset : service.Port, authority);
        return command with
        {
            Program = "/bin/sh",
            Arguments = ["-c", Script.ReplaceLineEndings("\n"), "sh", command.Program, .. command.Arguments],
        };

        string Show(string file) => runtime.Show(Path.Combine(_folder, file), $"{Inside}/{file}");
    }

    /// <summary>
    /// Answers once. The runtime has made its mounts by then, so the sockets need no path at which other code could find them.
    /// </summary>
    private async Task SendPasswordAsync(Socket listener, string password)
    {
        using (listener)
        {
            try
            {
                await using var script = new NetworkStream(await listener.AcceptAsync(_stop.Token), ownsSocket: true);
                CodeFolders.Remove(_folder);
                await script.WriteAsync(Encoding.UTF8.GetBytes(password), _stop.Token);
            }
            catch (Exception e) when (e is IOException or SocketException or OperationCanceledException)
            {
                // The process has ended before it began, which its owner reports.
            }
        }
    }
}
