using System.Text.RegularExpressions;
using DemoFl.Storage;

namespace DemoFl.JobCode;

/// <summary>The paths that CUDA and NCCL need beside the device of a GPU. Without them, PyTorch finds no GPU and uses the CPU.</summary>
internal static partial class NvidiaGpu
{
    /// <summary>The driver creates it at the first use of CUDA, with a setuid program that cannot run in a sandbox.</summary>
    public const string MemoryDevice = "nvidia-uvm";

    private static readonly string[] DriverDevices = ["nvidiactl", MemoryDevice, "nvidia-uvm-tools"];

    /// <summary>CUDA reads its modules' state and the memory's layout. NCCL finds the GPUs' links in the PCI tree.</summary>
    private static readonly string[] SysfsFolders =
    [
        "module/nvidia",
        "module/nvidia_uvm",
        "devices/system/memory",
        "devices/system/node",
        "bus/pci/devices",
        "class/pci_bus",
    ];

    /// <summary>Whether a device is a GPU, such as /dev/nvidia0, or /dev/dxg under WSL.</summary>
    public static bool Is(string device) => Name().IsMatch(Path.GetFileName(device));

    /// <summary>Whether the driver has a GPU. A systemd unit may hide the devices, but not this list.</summary>
    public static bool IsInstalled(string proc = "/proc") => DriverFolders(proc) is not [];

    /// <summary>
    /// The GPUs' devices in the order of their PCI addresses, by which NVML, CDI and Slurm number them. The number in a device's name is
    /// the kernel's, and can differ.
    /// </summary>
    public static string[] InBusOrder(string proc = "/proc") =>
        [
            .. from folder in DriverFolders(proc).Order(StringComparer.Ordinal)
            let minor = DeviceMinor().Match(File.ReadAllText(Path.Combine(folder, "information")))
            where minor.Success
            select $"/dev/nvidia{minor.Groups[1].Value}",
        ];

    /// <summary>The name by which the NVIDIA Container Toolkit knows a GPU. Under WSL, one device stands for all.</summary>
    /// <exception cref="CodeException">The driver has no such GPU.</exception>
    public static string ToolkitNameOf(string device, string[] inBusOrder)
    {
        if (Path.GetFileName(device) == "dxg")
        {
            return "all";
        }

        int index = Array.IndexOf(inBusOrder, device);
        return index >= 0
            ? $"{index}"
            : throw new CodeException(Container.Told, $"NVIDIA's driver lists no GPU {device}; check nvidia-smi and the runtime's devices");
    }

    /// <summary>The devices, and for a GPU among them also those of its driver. No other GPU is added.</summary>
    public static string[] WithDriver(IReadOnlyList<string> devices)
    {
        var drivers = devices.Where(Is).SelectMany(gpu => DriverDevices.Select(name => Path.Combine(Path.GetDirectoryName(gpu)!, name)));
        return [.. devices.Union(drivers.Where(Path.Exists))];
    }

    /// <summary>The folders of sysfs to show. In a virtual machine, the PCI tree may hang from another bus.</summary>
    public static string[] FoldersIn(string sysfs = "/sys")
    {
        string links = Path.Combine(sysfs, "bus/pci/devices");
        string devices = Path.Combine(sysfs, "devices");
        var targets = Directory.Exists(links) ? Directory.GetFileSystemEntries(links).Select(Links.RealPath) : [];
        var trees = targets.Select(target => Path.Combine(devices, Path.GetRelativePath(devices, target).Split('/')[0]));
        return [.. SysfsFolders.Select(name => Path.Combine(sysfs, name)).Where(Directory.Exists).Union(trees)];
    }

    private static string[] DriverFolders(string proc)
    {
        string gpus = Path.Combine(proc, "driver/nvidia/gpus");
        return Directory.Exists(gpus) ? Directory.GetFileSystemEntries(gpus) : [];
    }

    [GeneratedRegex(@"^Device Minor:\s*([0-9]+)", RegexOptions.Multiline)]
    private static partial Regex DeviceMinor();

    [GeneratedRegex(@"\A(nvidia[0-9]+|dxg)\z")]
    private static partial Regex Name();
}
