using System.Text.Json;
using System.Text.Json.Serialization;

namespace DemoFl.JobCode;

/// <summary>The devices as a job's code finds them. <c>demofl/_devices.py</c> tries them in the sandbox, without any code.</summary>
/// <param name="Errors">For each device, the name of the error of opening it, such as EPERM, or an empty text.</param>
/// <param name="Gpus">The names of the GPUs that CUDA lists.</param>
/// <param name="CudaError">The reason why CUDA lists none.</param>
internal sealed record SandboxDevices(Dictionary<string, string> Errors, string[] Gpus, string CudaError)
{
    /// <summary>Before version 252, ProtectClock allows the clock's device, and any such list forbids all other devices.</summary>
    public const string UnitRemedy =
        "under systemd, give the node's unit a drop-in with PrivateDevices=no, and before systemd 252 also with ProtectClock=no";

    /// <summary>The devices and GPUs in words.</summary>
    public string Summary
    {
        get
        {
            string opened = string.Join(", ", Errors.Keys);
            return Gpus is [] ? $"the code opens {opened}" : $"the code opens {opened}, and CUDA finds {string.Join(", ", Gpus)}";
        }
    }

    /// <summary>Tries the devices that the sandbox shows.</summary>
    public static async Task<SandboxDevices> ProbeAsync(
        ICodeRuntime sandbox,
        PythonInstallation python,
        string[] devices,
        CancellationToken cancellation
    )
    {
        var command = new CodeCommand(python.Executable, ["-m", "demofl._devices", .. devices]);
        command.Variables["PYTHONPATH"] = string.Join(':', python.SearchPath);
        await using var process = sandbox.Start(command);
        if (
            await process.Exit.WaitAsync(cancellation) != 0
            || Array.FindLast(process.Lines, line => line is ['{', .., '}']) is not { } json
        )
        {
            return new SandboxDevices(devices.ToDictionary(device => device, _ => ""), [], $"the check failed: {process.LastLine}");
        }

        return JsonSerializer.Deserialize(json, DevicesJson.Default.SandboxDevices)!;
    }

    /// <summary>The cause and the remedy, if the code cannot use a device.</summary>
    public DeviceFault? Fault()
    {
        if (Errors.FirstOrDefault(device => device.Value is not "") is ({ } path, var error))
        {
            // EPERM comes from a control group's list of devices, and EACCES from the file's mode.
            string remedy = error switch
            {
                "EPERM" => UnitRemedy,
                "EACCES" => "add the node's user to the group of that device",
                _ => "check the device's driver, or correct --sandbox-device",
            };
            return new DeviceFault($"a job's code cannot open {path} ({error})", remedy);
        }

        if (Gpus is not [] || !Errors.Keys.Any(NvidiaGpu.Is))
        {
            return null;
        }

        string[] names = [.. Errors.Keys.Select(device => Path.GetFileName(device))];
        if (names.Contains("nvidiactl") && !names.Contains(NvidiaGpu.MemoryDevice))
        {
            return new DeviceFault($"CUDA lacks /dev/{NvidiaGpu.MemoryDevice}", "run `nvidia-modprobe -u -c 0` as root at every boot");
        }

        return new DeviceFault(
            $"CUDA finds no GPU in the sandbox ({CudaError})",
            "check the driver with nvidia-smi, and CUDA_VISIBLE_DEVICES in --code-env; a driver outside /usr needs --sandbox-folder"
        );
    }
}

/// <summary>Why a job's code cannot use a device, and what the owner can do. Neither text ends with a full stop.</summary>
internal sealed record DeviceFault(string Cause, string Remedy);

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SandboxDevices))]
internal sealed partial class DevicesJson : JsonSerializerContext;
