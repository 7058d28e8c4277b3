namespace DemoFl.Cli.Tests.Python;

/// <summary>The seeded subsets of <c>scripts/differential</c>: real federations beside independent references.</summary>
public sealed class DifferentialTests
{
    [PythonFact("grpc", "google.protobuf", "sklearn", "pandas")]
    public Task Scikit_SeededDraws_EqualThePooledFitOrThePlainLoop() => PassAsync("scikit");

    [PythonFact("grpc", "google.protobuf", "torch", "pandas")]
    public Task Training_SeededDraws_EqualThePlainLoop() => PassAsync("training");

    private static async Task PassAsync(string family) =>
        await Interpreter.RunAsync(Path.Combine(Interpreter.Package, "tests", "differential"), family, "--quick").SucceededAsync();
}
