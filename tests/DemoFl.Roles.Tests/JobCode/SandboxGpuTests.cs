using DemoFl.Cli.Tests;
using DemoFl.Diagnostics;

namespace DemoFl.JobCode.Tests;

/// <summary>Plain files stand in for a GPU's devices, and a module that Python loads at its start for the library of its driver.</summary>
[Slow]
public sealed class SandboxGpuTests : CodeFolderTests
{
    /// <summary>Like CUDA, it starts only with its devices, and obeys CUDA_VISIBLE_DEVICES.</summary>
    private const string Driver = """
        import ctypes, os
        class Cuda:
            def __init__(self, name):
                self.cuDeviceGet = lambda device, index: 0
            def cuInit(self, flags):
                needed = [os.path.join(os.environ["DEVICES"], name) for name in ("nvidia1", "nvidiactl", "nvidia-uvm")]
                return 0 if all(map(os.path.exists, needed)) else 999
            def cuDeviceGetCount(self, count):
                count._obj.value = 1
                return 100 if os.environ.get("CUDA_VISIBLE_DEVICES", "0") != "0" else 0
            def cuDeviceGetName(self, name, length, device):
                name.value = b"Stand-in"
                return 0
        ctypes.CDLL = Cuda
        """;

    [SandboxFact]
    public async Task Doctor_OneGpuNamed_ReportsItsDriversDevicesOrTheCauseUntilTheRemedy()
    {
        Array.ForEach(["nvidia0", "nvidia1", "nvidiactl"], name => Write($"dev/{name}", ""));
        Assert.Contains("CUDA lacks /dev/nvidia-uvm. Fix: run `nvidia-modprobe", await DoctorAsync("0"), StringComparison.Ordinal);

        Write("dev/nvidia-uvm", "");
        Assert.Contains("CUDA finds no GPU in the sandbox (CUDA error 100)", await DoctorAsync("1"), StringComparison.Ordinal);

        string devices = $"{Folder["dev/nvidia1"]}, {Folder["dev/nvidiactl"]}, {Folder["dev/nvidia-uvm"]}";
        string line = await DoctorAsync("0");
        Assert.StartsWith("ok ", line, StringComparison.Ordinal);
        Assert.Contains($"the code opens {devices}, and CUDA finds Stand-in;", line, StringComparison.Ordinal);
        Assert.Contains("before systemd 252 also with ProtectClock=no", line, StringComparison.Ordinal);
    }

    [SandboxFact]
    public async Task Code_GpuWithoutADriver_WarnsAndSeesOnlyThatGpuAndTheOwnersVariables()
    {
        Array.ForEach(["nvidia0", "nvidia1", "nvidiactl", "nvidia-uvm"], name => Write($"dev/{name}", ""));
        var shown = new List<Diagnostic>();
        DiagnosticSink.Current = new DiagnosticSink(shown.Add);
        var variables = new Dictionary<string, string> { ["CUDA_VISIBLE_DEVICES"] = "", ["OMP_NUM_THREADS"] = "77" };
        var settings = Settings with { Devices = [Folder["dev/nvidia1"]], Variables = variables };
        string script = $"""
            import os
            seen = [*sorted(os.listdir("{Folder["dev"]}")), os.environ["OMP_NUM_THREADS"], os.path.isdir("/sys/bus/pci/devices")]
            print("+", *seen, os.path.exists("/sys/class/net"))
            os._exit(0)
            """;

        using var site = new CodeSite(settings, Write("rows.txt", ""), Folder["job"]);
        await using var process = await site.StartAsync(Pack(script), () => { }, default);
        await process.Exit;

        Assert.Contains($"+ nvidia-uvm nvidia1 nvidiactl 77 {Directory.Exists("/sys/bus/pci/devices")} False", process.Lines);
        Assert.Equal("code-device-unusable", Assert.Single(shown).Code);
    }

    [Theory]
    [InlineData("EPERM", "ProtectClock=no")]
    [InlineData("EACCES", "group of that device")]
    public void Fault_DeviceCannotBeOpened_HasTheRemedyOfItsError(string error, string remedy)
    {
        var fault = new SandboxDevices(new() { ["/dev/nvidia0"] = "", ["/dev/nvidiactl"] = error }, [], "CUDA error 100").Fault()!;

        Assert.Equal($"a job's code cannot open /dev/nvidiactl ({error})", fault.Cause);
        Assert.Contains(remedy, fault.Remedy, StringComparison.Ordinal);
        Assert.Null(new SandboxDevices(new() { ["/dev/kfd"] = "" }, [], "no libcuda.so.1").Fault());
    }

    [UnixFact]
    public void Gpu_OfAVirtualMachine_IsFoundWithTheTreeThatItsLinkLeadsTo()
    {
        Write("sys/devices/LNXSYSTM:00/VMBUS:01/pci0001:00/0001:00:00.0/class", "");
        Write("sys/devices/virtual/dmi/id/product_serial", "");
        Write("sys/module/nvidia/initstate", "");
        string links = Directory.CreateDirectory(Folder["sys/bus/pci/devices"]).FullName;
        Directory.CreateSymbolicLink($"{links}/0001:00:00.0", "../../../devices/LNXSYSTM:00/VMBUS:01/pci0001:00/0001:00:00.0");
        Assert.Equal([Folder["sys/module/nvidia"], links, Folder["sys/devices/LNXSYSTM:00"]], NvidiaGpu.FoldersIn(Folder["sys"]));

        Assert.False(NvidiaGpu.IsInstalled(Folder["proc"]));
        Write("proc/driver/nvidia/gpus/0001:00:00.0/information", "");
        Assert.True(NvidiaGpu.IsInstalled(Folder["proc"]));
    }

    [LinuxFact]
    public void Remedy_AppArmorRestrictsNamespaces_NamesItsProfileUntilThatIsInstalled()
    {
        Write("proc/sys/kernel/apparmor_restrict_unprivileged_userns", "0\n");
        string general = Sandbox.Remedy(Folder.Path);
        Assert.DoesNotContain("AppArmor", general, StringComparison.Ordinal);

        Write("proc/sys/kernel/apparmor_restrict_unprivileged_userns", "1\n");
        Assert.Matches("^AppArmor .*extra-profiles/bwrap-userns-restrict to /etc/apparmor.d", Sandbox.Remedy(Folder.Path));

        Write("etc/apparmor.d/bwrap-userns-restrict", "");
        Assert.Equal(general, Sandbox.Remedy(Folder.Path));
    }

    private async Task<string> DoctorAsync(string visible)
    {
        string[] asked = ["-c", "import sys; print('python%d.%d' % sys.version_info[:2], end='')"];
        string version = await Started.RunAsync(Started.Command(Interpreter.Path, asked)).SucceededAsync();
        Write($"user/lib/{version}/site-packages/usercustomize.py", Driver);
        CommandSetting.Set("CUDA_VISIBLE_DEVICES", visible);
        string config = $"""
            name: alice
            data: code:{Write("rows.txt", "")}
            code-python: {Settings.Python}
            code-env: [CUDA_VISIBLE_DEVICES, DEVICES={Folder["dev"]}, PYTHONUSERBASE={Folder["user"]}]
            sandbox-folder: {Folder["user"]}
            sandbox-device: {Folder["dev/nvidia1"]}
            """;
        var (_, output, error) = await ConsoleRun.InvokeAsync("doctor", "--config", Write("node.yaml", config));
        return Array.Find(output.Split('\n'), line => line.Contains("  code  ", StringComparison.Ordinal)) ?? output + error;
    }
}
