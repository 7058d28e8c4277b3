namespace DemoFl.Cli.Tests.Errors;

/// <summary>A local run's trainers start with the command's environment, in its working folder.</summary>
public sealed class ErrorTrainerTests : FolderTests
{
    public ErrorTrainerTests() => TestContext.WorkIn(Folder.Path);

    [Fact]
    public async Task Run_PythonIsMissing_SaysHowToNameOne()
    {
        TestContext.Set("DEMOFL_PYTHON", Folder["python"]);

        var (exitCode, _, error) = await Demofl.RunAsync("run --trainer party.py");

        const string Row =
            "--trainer needs the Python package demofl, and {python} is missing or lacks it. Install it, or set DEMOFL_PYTHON.";
        ErrorTable.AssertSays(Row, exitCode, error);
        Assert.Contains(Folder["python"], error, StringComparison.Ordinal);
    }

    [PythonFact("grpc", "google.protobuf", "numpy")]
    public async Task Run_TrainerFailsToLoad_QuotesItsError()
    {
        Folder.Write("party.py", "import os, sys; sys.exit(os.environ['REASON'])");
        TestContext.Set("DEMOFL_PYTHON", Interpreter.Path);
        TestContext.Set("PYTHONPATH", Interpreter.Package);
        TestContext.Set("PYTHONDONTWRITEBYTECODE", "1");
        TestContext.Set("REASON", "the table is missing");

        var (exitCode, _, error) = await Demofl.RunAsync("run --trainer party.py");

        // The reason is a traceback of several lines.
        string[] lines = error.TrimEnd().Split('\n');
        ErrorTable.AssertSays("The trainer of {name} failed: {reason}", exitCode, lines[0]);
        Assert.EndsWith("the table is missing", lines[^1], StringComparison.Ordinal);
    }
}
