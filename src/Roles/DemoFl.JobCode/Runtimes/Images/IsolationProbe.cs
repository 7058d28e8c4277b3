using System.Globalization;

namespace DemoFl.JobCode;

/// <summary>
/// Looks around in a container before it gets code or data, because an engine's own configuration can add mounts or a network. It reads
/// only the container's own view, and connects to nothing.
/// </summary>
internal static class IsolationProbe
{
    private const string Told = "its image does not isolate a job's code";

    /// <summary>The arguments are the node's two namespaces, and then the files that must be out of sight.</summary>
    private const string Script = """
        net=$(readlink /proc/self/ns/net) && pid=$(readlink /proc/self/ns/pid) || exit 1
        [ "$net" != "$1" ] || echo "open: the node's network"
        [ "$pid" != "$2" ] || echo "open: the node's processes"
        cat /proc/net/route | while read -r name rest; do [ "$name" = Iface ] || echo "open: a network"; done
        cat /proc/net/ipv6_route 2>/dev/null | while read -r route; do [ "${route##* }" = lo ] || echo "open: a network"; done
        [ ! -w /proc/sys/kernel/core_pattern ] || echo "open: the kernel's settings"
        shift 2
        for path; do [ ! -e "$path" ] || echo "open: $path"; done
        echo "checked: all"
        cd /sys/fs/cgroup 2>/dev/null || exit 0
        echo "memory: $(cat memory.max memory/memory.limit_in_bytes 2>/dev/null)"
        echo "processes: $(cat pids.max pids/pids.max 2>/dev/null)"
        """;

    /// <summary>Returns if the container is isolated, and warns of limits that its engine has ignored.</summary>
    /// <exception cref="CodeException">It does not start, or is not isolated.</exception>
    public static async Task RequireAsync(Container container, CodeSettings settings, HiddenPaths hidden, CancellationToken cancellation)
    {
        string[] arguments = ["-c", Script.ReplaceLineEndings("\n"), "probe", NamespaceOf("net"), NamespaceOf("pid"), .. hidden.Files];
        await using var process = container.Start(new CodeCommand("/bin/sh", arguments));
        string engine = settings.Image!.Program;
        if (await process.Exit.WaitAsync(cancellation) != 0)
        {
            string remedy = $"check that this user can run it with {engine}, and that it has sh, cat, mkfifo and readlink";
            if (settings.Image.Engine != ImageEngine.Apptainer && settings.Devices.Any(NvidiaGpu.Is))
            {
                remedy += "; a GPU needs the NVIDIA Container Toolkit, and Podman also `nvidia-ctk cdi generate`";
            }

            throw new CodeException(Container.Told, $"the image cannot start ({process.LastLine}); {remedy}");
        }

        if (ValueOf(process, "open") is { } reached)
        {
            throw new CodeException(Told, $"code in the image could reach {reached}; correct the configuration of {engine}");
        }

        if (ValueOf(process, "checked") is null)
        {
            string remedy = $"check that {engine} passes on a container's output, and try again";
            throw new CodeException(Container.Told, $"the check of the image's isolation gave no result; {remedy}");
        }

        if (settings.Image.Engine != ImageEngine.Apptainer)
        {
            Compare("memory", settings.Limits.Memory);
            Compare("processes", settings.Limits.Processes);
        }

        void Compare(string key, long? limit)
        {
            bool isSet = long.TryParse(ValueOf(process, key), CultureInfo.InvariantCulture, out long found);
            if (limit is not null && !(isSet && found <= limit))
            {
                CodeLimits.ReportUnenforced(settings, key, $"{engine} has ignored it", "use cgroup v2, and delegate it to the node's user");
            }
        }
    }

    private static string NamespaceOf(string kind) => new FileInfo($"/proc/self/ns/{kind}").LinkTarget ?? "";

    private static string? ValueOf(CodeProcess process, string key) =>
        Array.Find(process.Lines, line => line.StartsWith($"{key}: ", StringComparison.Ordinal))?[(key.Length + 2)..];
}
