namespace DemoFl.Cli.Tests.Python;

/// <summary>The Python package with frameworks that Debian lacks. The examples fail by themselves if a result exceeds its bound.</summary>
[Slow]
public sealed class FrameworkTests
{
    private static readonly string Program = Environment.GetEnvironmentVariable("DEMOFL_FRAMEWORKS")
        ?? Path.Combine(Repository.Root, "artifacts/frameworks/bin/python");

    private static readonly string? Quickstart = Environment.GetEnvironmentVariable("DEMOFL_FLOWER") is { Length: > 0 } package
        ? Path.Combine(package, "../../examples/quickstart-pytorch")
        : null;

    /// <summary>PyTorch's rendezvous listens on every interface, so the example gets a network that has only loopback.</summary>
    [FrameworkFact("transformers", "peft", "matplotlib")]
    public async Task Lora_SiteOfTwoRanks_SendsOnlyAdaptersAndEqualsFedAvg()
    {
        using var folder = new TemporaryFolder();

        string output = await RunOnLoopbackAsync(InPackage("examples/lora.py"), "--out", folder.Path);

        ExampleTests.AssertPrintsQuote("plain FedAvg loop", output);
        Assert.True(File.Exists(folder["lora.png"]));
    }

    [FrameworkFact("pytest", "transformers", "peft")]
    public Task Peft_ItsOwnTests_Pass() => PassAsync("tests/test_peft.py");

    [FrameworkFact("pytest", "keras", "jax")]
    public Task Recipes_OfTheManual_EqualPlainLoops() => PassAsync("tests/test_recipes.py");

    [FrameworkFact("pytest", "tensorboard", "mlflow")]
    public Task Tracking_ItsOwnTests_Pass() => PassAsync("tests/test_tracking.py");

    [FrameworkFact("pytest", "pandas", "polars", "pyarrow", "sklearn")]
    public Task Frames_ItsOwnTests_Pass() => PassAsync("tests/federated/test_frames.py");

    [FrameworkFact("pytest", "flwr")]
    public Task Flower_ItsOwnTests_Pass() => PassAsync("tests/test_flower.py");

    [FrameworkFact("pytest", "lightning")]
    public Task Lightning_ItsOwnTests_Pass() => PassAsync("tests/test_lightning.py", "tests/test_lightning_rounds.py");

    [FrameworkFact("pytest", "torch", "pandas", "distributed")]
    public Task Dask_ItsOwnTests_Pass() => PassAsync("tests/test_dask.py");

    [FrameworkFact("pytest", "torch", "pandas", "ray")]
    public async Task Ray_ItsOwnTests_Pass() => Assert.DoesNotMatch(@"\d skipped", await RunOnLoopbackAsync(Pytest("tests/test_ray.py")));

    [QuickstartFact]
    public async Task FlowerQuickstart_LeaderKilled_EqualsFlowersFedAvg() =>
        Assert.Contains("killing the leader", await RunAsync(InPackage("examples/flower_check.py"), Quickstart!), StringComparison.Ordinal);

    private static string InPackage(string path) => Path.Combine(Interpreter.Package, path);

    private static Task<string> RunAsync(params string[] arguments) => Interpreter.RunInAsync(Program, arguments).SucceededAsync();

    private static Task<string> RunOnLoopbackAsync(params string[] arguments)
    {
        const string Script = "PATH=$PATH:/usr/sbin:/sbin ip link set lo up && exec env DEMOFL_ONLY_LOOPBACK=1 \"$@\"";
        return Interpreter
            .RunInAsync("unshare", ["--map-root-user", "--net", "sh", "-c", Script, "sh", Program, .. arguments])
            .SucceededAsync();
    }

    private static string[] Pytest(params string[] files) => ["-m", "pytest", "-q", "-p", "no:cacheprovider", .. files.Select(InPackage)];

    private static async Task PassAsync(params string[] files) => Assert.DoesNotMatch(@"\d skipped", await RunAsync(Pytest(files)));

    private class FrameworkFactAttribute : FactAttribute
    {
        public FrameworkFactAttribute(params string[] modules)
        {
            if (!File.Exists(Program) || !modules.All(module => Interpreter.Imports(Program, module)))
            {
                Skip =
                    $"Needs {string.Join(", ", modules)}: set DEMOFL_FRAMEWORKS to a Python that has them, "
                    + "or run scripts/test-deps --frameworks, which installs all but flwr.";
            }
        }
    }

    private sealed class QuickstartFactAttribute : FrameworkFactAttribute
    {
        public QuickstartFactAttribute()
            : base("flwr", "torch")
        {
            if (!Directory.Exists(Quickstart))
                Skip ??= "Needs Flower's quickstart: set DEMOFL_FLOWER to framework/py in Flower's repository.";
        }
    }
}
