namespace DemoFl.Cli.Tests.Python;

/// <summary>The seeded subsets of <c>scripts/differential</c>: real federations beside independent references.</summary>
public sealed class DifferentialTests
{
    [PythonFact("grpc", "google.protobuf", "sklearn", "pandas")]
    public Task Scikit_SeededDraws_EqualThePooledFitOrThePlainLoop() => PassAsync("scikit");

    [PythonFact("grpc", "google.protobuf", "torch", "pandas")]
    public Task Training_SeededDraws_EqualThePlainLoop() => PassAsync("training");

    /// <summary>Seed 12 also shifts or scales a column, and seed 13 adds private trees.</summary>
    [PythonFact("xgboost", "sklearn", "pandas")]
    public async Task Tables_SeededDraws_EqualXgboostAndScikitLearn()
    {
        string script = Path.Combine(Interpreter.Package, "tests", "differential", "table_models.py");
        string host = Path.Combine(AppContext.BaseDirectory, "DemoFl.CommandHost.dll");
        await Interpreter.RunAsync(script, "--host", host, "--first", "12", "--draws", "2").SucceededAsync();
    }

    private static async Task PassAsync(string family) =>
        await Interpreter.RunAsync(Path.Combine(Interpreter.Package, "tests", "differential"), family, "--quick").SucceededAsync();
}
