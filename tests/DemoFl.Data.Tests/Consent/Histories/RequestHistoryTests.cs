namespace DemoFl.Consent.Tests.Histories;

/// <summary>
/// No answer leaves without a grant, no denial is lost, a job has one request, and its end withdraws that. <c>scripts/differential
/// requests</c> draws more histories, and <c>scripts/verify mutants --projects</c> shows that they can fail.
/// </summary>
public sealed class RequestHistoryTests(ITestOutputHelper output)
{
    [Fact]
    public void Run_DrawnHistories_FollowTheModel()
    {
        int draws = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_DRAWS"), out int asked) ? asked : 20;
        List<RequestHistory> histories = [];
        foreach (int seed in Enumerable.Range(TestSeeds.First, draws))
        {
            histories.Add(RequestHistory.Run(seed));
            if (histories[^1].Violation is { } violation)
            {
                output.WriteLine($"Seed {seed}: {violation}. To repeat: scripts/differential requests 1 {seed}");
            }
        }

        int interruptions = histories.Sum(history => history.Interruptions);
        output.WriteLine($"{draws} histories, with {histories.Sum(h => h.Answers)} answers and {interruptions} interrupted decisions.");
        Assert.Equal(0, histories.Count(history => history.Violation is not null));
        Assert.True(draws < 20 || histories.Exists(history => history.Answers > 0), "No history has an answer.");
    }
}
