namespace DemoFl.Cli.Tests.Python;

/// <summary>The Python package's own tests, one run for what each of them needs.</summary>
public sealed class PackageTests
{
    [PythonFact("pytest", "grpc", "google.protobuf", "numpy")]
    public Task Service_ItsOwnTests_Pass() => PassAsync([.. Files("test_*.py").Except([.. Files("test_pytorch*.py"), "test_scikit.py"])]);

    [PythonFact("pytest", "grpc", "google.protobuf", "torch")]
    public Task PyTorch_ItsOwnTests_Pass() => PassAsync(Files("test_pytorch*.py"));

    [PythonFact("pytest", "grpc", "google.protobuf", "sklearn")]
    public Task Sklearn_ItsOwnTests_Pass() => PassAsync("test_scikit.py");

    [PythonFact("pytest", "grpc", "google.protobuf", "pandas")]
    public async Task Federation_ItsOwnTests_Pass()
    {
        // Each file starts many federations, and has its own time limit.
        foreach (string file in Directory.GetFiles(Path.Combine(Interpreter.Package, "tests", "federated"), "test_*.py"))
        {
            await PassAsync(file);
        }
    }

    private static string[] Files(string pattern) =>
        [.. new DirectoryInfo(Path.Combine(Interpreter.Package, "tests")).GetFiles(pattern).Select(file => file.Name)];

    private static async Task PassAsync(params string[] files)
    {
        await Interpreter.RunAsync(
            ["-m", "pytest", "-q", "-p", "no:cacheprovider", .. files.Select(f => Path.Combine(Interpreter.Package, "tests", f))]).SucceededAsync();
    }
}
