namespace DemoFl.Cli.Tests.Errors;

/// <summary>A local run's trainers start with the command's environment, in its working folder.</summary>
public sealed class ErrorTrainerTests : FolderTests
{
    public ErrorTrainerTests() => CommandSetting.WorkIn(Folder.Path);

    [Fact]
    public async Task Run_PythonIsMissing_SaysHowToNameOne()
    {
        CommandSetting.Set("DEMOFL_PYTHON", Folder["python"]);

        var (exitCode, _, error) = await Demofl.RunAsync("run --trainer party.py");

        const string Row =
            "--trainer needs the Python package demofl, and {python} is missing or lacks it. Install it, or set DEMOFL_PYTHON.";
        ErrorTable.AssertSays(Row, exitCode, error);
        Assert.Contains(Folder["python"], error, StringComparison.Ordinal);
    }

    [Slow]
    [PythonFact("grpc", "google.protobuf", "numpy")]
    public async Task Run_TrainerFailsToLoad_QuotesItsError()
    {
        Folder.Write("party.py", "import os, sys; sys.exit(os.environ['REASON'])");
        CommandSetting.Set("DEMOFL_PYTHON", Interpreter.Path);
        CommandSetting.Set("PYTHONPATH", Interpreter.Package);
        CommandSetting.Set("PYTHONDONTWRITEBYTECODE", "1");
        CommandSetting.Set("REASON", "the table is missing");

        var (exitCode, _, error) = await Demofl.RunAsync("run --trainer party.py");

        // The reason is a traceback of several lines.
        string[] lines = error.TrimEnd().Split('\n');
        ErrorTable.AssertSays("The trainer of {name} failed: {reason}", exitCode, lines[0]);
        Assert.EndsWith("the table is missing", lines[^1], StringComparison.Ordinal);
    }
}
