namespace DemoFl.Cli.Tests.Errors;

/// <summary>Every error that a command meets by itself, in this process: the table's words, its exit code, and nothing left behind.</summary>
public sealed class ErrorCaseTests : FolderTests
{
    private static readonly Dictionary<string, Func<TemporaryFolder, string[]>> Cases = new[]
    {
        CasesOfData.All, CasesOfTables.All, CasesOfQueries.All, CasesOfSchemas.All, CasesOfModels.All, CasesOfKeys.All, CasesOfRosters.All,
        CasesOfJobs.All, CasesOfPrivacy.All, CasesOfRuns.All, CasesOfNodes.All, CasesOfInstitutions.All,
        CasesOfCode.All, CasesOfFormats.All, CasesOfStudies.All, CasesOfDrivers.All,
    }.SelectMany(c => c).ToDictionary(StringComparer.Ordinal);

    public static TheoryData<string> Messages => [.. Listed];

    private static string[] Listed => ErrorTable.MessagesOf($"{nameof(ErrorCaseTests)}.{nameof(Invoke_CaseOfTheTable_SaysExactlyThatAndEndsSo)}");

    [Theory]
    [MemberData(nameof(Messages))]
    public async Task Invoke_CaseOfTheTable_SaysExactlyThatAndEndsSo(string message)
    {
        Assert.True(Cases.TryGetValue(message, out var arguments), $"No case makes: {message}");
        string[] line = arguments(Folder);
        string[] before = Folder.Files;
        var (exitCode, output, error) = await ConsoleRun.InvokeAsync(line);
        ErrorTable.AssertSays(message, exitCode, error);
        Assert.Empty(output);
        Assert.Equal(before, Folder.Files.Where(f => !f.EndsWith(".key", StringComparison.Ordinal) || before.Contains(f)));
    }

    [Fact]
    public void Cases_All_AreInTheTable() => Assert.Empty(Cases.Keys.Except(Listed));
}
