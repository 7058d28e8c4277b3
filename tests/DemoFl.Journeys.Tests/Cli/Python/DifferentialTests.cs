namespace DemoFl.Cli.Tests.Python;

/// <summary>The seeded subsets of <c>scripts/differential</c>: real federations beside independent references.</summary>
[Slow]
public sealed class DifferentialTests
{
    /// <summary>Seed 12 also shifts or scales a column, and seed 13, in the weekly run, adds private trees.</summary>
    [PythonFact("xgboost", "sklearn", "pandas")]
    public Task Tables_SeededDraws_EqualXgboostAndScikitLearn() =>
        PassInHostAsync("table_models.py", "--first", "12", "--draws", Effort.Of("1", "2"));

    /// <summary>The first six questions cover every task. Seed 3 has times in years, a workbook, a squared year and nested terms.</summary>
    [RFact]
    public Task Studies_SeededDraws_EqualR() =>
        PassInHostAsync("studies.py", ["--first=3", "--draws=1", .. Enumerable.Range(0, 6).Select(number => $"--question={number}")]);

    [RFact]
    public Task Studies_BrokenAssumptions_AreRightRefusedOrWarnedOf() => PassInHostAsync("studies.py", "--assumptions", "--draws=1");

    [PythonFact("torch", "pandas")]
    public Task Pairs_SeededDraws_AreAlikeLocallyAndOnAService() => PassInHostAsync("pairs.py", "--quick");

    [PythonFact(NeedsLinux = true)]
    public Task Year_Short_AgreesWithTheModel() => PassInHostAsync("years/years.py", "--short");

    [Long]
    [PythonFact(NeedsLinux = true)]
    public Task Institutions_Metrics_AgreeWithTheirEvents() => PassInHostAsync("years/years.py", "--institutions");

    private static async Task PassInHostAsync(string name, params string[] options)
    {
        string script = Path.Combine(Interpreter.Tools, name);
        string host = Path.Combine(AppContext.BaseDirectory, "DemoFl.CommandHost.dll");
        await Interpreter.RunAsync([script, "--host", host, .. options]).SucceededAsync();
    }
}
