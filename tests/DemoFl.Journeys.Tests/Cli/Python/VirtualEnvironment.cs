using DemoFl.Cli.Tests.Deployment;

namespace DemoFl.Cli.Tests.Python;

/// <summary>A fresh virtual environment outside the checkout. Its commands see neither dotnet nor this process's variables.</summary>
internal sealed class VirtualEnvironment(TemporaryFolder folder)
{
    private const string Check = """

        import pathlib, shutil
        assert not shutil.which("dotnet") and pathlib.Path(demofl.__file__).with_name("py.typed").exists()
        assert all((model.state_dict()[name].numpy() == array).all() for name, array in result.model.items())
        fresh = torch.randn(2000, 2)
        assert (model(fresh).argmax(dim=1) == (fresh.norm(dim=1) > 1.2)).float().mean() > 0.9
        """;

    /// <summary>The only other folder on the PATH.</summary>
    public string ProgramFolder => folder["programs"];

    /// <summary>Dependencies come from Debian here; users get them from PyPI.</summary>
    public async Task InstallAsync(string package)
    {
        string[] install = [folder["venv/bin/python"], "-m", "pip", "install", "--no-index", "--no-build-isolation", package];
        string[] create = [Interpreter.Path, "-m", "venv", "--system-site-packages", "--without-pip", folder["venv"]];
        await Programs.RunAsync(create).SucceededAsync();
        await Programs.RunAsync(install).SucceededAsync();
    }

    public Task<(int ExitCode, string Output, string Error)> ShellAsync(string command) =>
        Programs.RunAsync(["/bin/sh", "-c", command], with: start =>
        {
            start.WorkingDirectory = folder.Path;
            start.Environment.Clear();
            start.Environment["PATH"] = $"{folder["venv/bin"]}:{ProgramFolder}";
            start.Environment["OMP_NUM_THREADS"] = "1";
        });

    public async Task AssertReadmeTrainsAsync()
    {
        string example = File.ReadAllText(Path.Combine(Repository.Root, "README.md")).Split("```python\n")[1].Split("```")[0];
        Assert.InRange(example.Split('\n', StringSplitOptions.RemoveEmptyEntries).Length, 1, 10);
        File.WriteAllText(folder["example.py"], $"import torch; torch.manual_seed(1)\n{example}{Check}");
        Assert.Contains("val_accuracy", await ShellAsync("python example.py").SucceededAsync(), StringComparison.Ordinal);
    }
}
