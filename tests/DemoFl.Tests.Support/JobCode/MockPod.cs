using System.Diagnostics;
using System.Net;

namespace DemoFl.JobCode.Tests;

/// <summary>A Job's container under bubblewrap, with the manifest's command, variables and mounts. This machine is its image.</summary>
internal sealed class MockPod(JsonNode job, string claims) : IDisposable
{
    /// <summary>Stands in for a network plugin. The pod has a network of its own, and one connection to its node as descriptor 3.</summary>
    private const string Forwarder = """
        import contextlib, ctypes, socket, subprocess, sys, threading
        node = socket.socket(fileno=3)
        listener = socket.create_server(("127.0.0.1", int(sys.argv[1])))
        # As a subreaper, the agent adopts orphans like a pod's first process.
        subprocess.Popen(sys.argv[2:], preexec_fn=lambda: ctypes.CDLL(None).prctl(36, 1, 0, 0, 0))
        agent, _ = listener.accept()

        def pump(source, target):
            with contextlib.suppress(OSError), open("/wire", "ab", buffering=0) as wire:
                while data := source.recv(1 << 20):
                    wire.write(data)
                    target.sendall(data)
                target.shutdown(socket.SHUT_WR)

        threading.Thread(target=pump, args=[node, agent], daemon=True).start()
        pump(agent, node)
        """;

    private CodeProcess? _process;

    public JsonNode Job => job;

    public JsonNode Container => job["spec"]!["template"]!["spec"]!["containers"]![0]!;

    public IPEndPoint Relay => IPEndPoint.Parse($"{Container["command"]![2]}");

    /// <summary>The file for the bytes that the policy lets through; null if the pod shares this machine's network.</summary>
    public string? Wire { get; init; }

    /// <inheritdoc cref="MockCluster.Injected"/>
    public string? Injected { get; init; }

    public void Start()
    {
        string[] agent = [Started.Host, TestedProgram.Path, .. Container["command"]!.AsArray().Skip(1).Select(word => $"{word}")];
        List<string> words = ["--unshare-user", "--unshare-pid", "--die-with-parent", "--proc", "/proc", "--dev", "/dev", .. Mounts()];
        words.AddRange("--cap-drop", "ALL");
        string prelude = "";
        if (Wire is not null)
        {
            prelude = $"exec 3<>/dev/tcp/127.0.0.1/{Relay.Port}; ";
            words.AddRange("--unshare-net", "--bind", Wire, "/wire", Interpreter.Path, "-c", Forwarder, $"{Relay.Port}");
        }

        var start = new ProcessStartInfo("/bin/bash", ["-c", $"{prelude}exec bwrap \"$@\"", "bash", .. words, .. agent]);
        start.Environment.Clear();
        start.Environment["PATH"] = "/usr/bin:/bin";
        start.Environment["PYTHONPATH"] = Interpreter.Package;
        foreach (var variable in Container["env"]!.AsArray())
        {
            start.Environment[$"{variable!["name"]}"] = $"{variable["value"]}";
        }

        _process = new CodeProcess(start);
    }

    public void Dispose() => _process?.DisposeAsync().AsTask().GetAwaiter().GetResult();

    private List<string> Mounts()
    {
        List<string> words = [];
        var volumes = job["spec"]!["template"]!["spec"]!["volumes"]!.AsArray().ToDictionary(volume => $"{volume!["name"]}");
        foreach (var mount in Container["volumeMounts"]!.AsArray().OfType<JsonNode>())
        {
            string target = $"{mount["mountPath"]}";
            if (volumes[$"{mount["name"]}"]!["persistentVolumeClaim"] is { } claim)
            {
                string source = Path.Combine(claims, $"{claim["claimName"]}", $"{mount["subPath"]}");
                words.AddRange((bool)mount["readOnly"]! ? "--ro-bind" : "--bind", source, target);
            }
            else
            {
                words.AddRange("--tmpfs", target);
            }
        }

        string dotnet = Path.GetDirectoryName(Storage.Links.RealPath(CodeProcess.Find(Started.Host)))!;
        string[] image =
        [
            "/usr",
            "/bin",
            "/lib",
            "/lib64",
            "/etc",
            dotnet,
            Path.GetDirectoryName(TestedProgram.Path)!,
            Interpreter.Package,
        ];
        words.AddRange(image.Where(Path.Exists).SelectMany(path => (string[])["--ro-bind", path, path]));
        if (Injected is not null)
        {
            words.AddRange("--ro-bind", "/etc/passwd", Injected);
        }

        return words;
    }
}
