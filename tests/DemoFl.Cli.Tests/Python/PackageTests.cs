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

    public static TheoryData<string> FederatedFiles => [.. Files(Path.Combine("federated", "test_*.py"))];

    // Each file starts many federations, and has its own time limit.
    [PythonTheory("pytest", "grpc", "google.protobuf", "pandas")]
    [MemberData(nameof(FederatedFiles))]
    public Task Federation_ItsOwnTests_Pass(string file) => PassAsync(Path.Combine("federated", file));

    private static string[] Files(string pattern) =>
        [.. new DirectoryInfo(Path.Combine(Interpreter.Package, "tests")).GetFiles(pattern).Select(file => file.Name)];

    private static async Task PassAsync(params string[] files)
    {
        await Interpreter.RunAsync(
            ["-m", "pytest", "-q", "-p", "no:cacheprovider", .. files.Select(f => Path.Combine(Interpreter.Package, "tests", f))]).SucceededAsync();
    }
}
