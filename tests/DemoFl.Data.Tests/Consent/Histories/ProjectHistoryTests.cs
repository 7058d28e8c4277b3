namespace DemoFl.Consent.Tests.Histories;

/// <summary>
/// No answer leaves a node outside its project's terms or beyond its limits, and a job within them is answered unasked.
/// <c>scripts/differential projects</c> draws more histories, and <c>scripts/verify mutants --projects</c> shows that they can fail.
/// </summary>
[Slow]
public sealed class ProjectHistoryTests(ITestOutputHelper output)
{
    /// <summary>From this seed on, a mutant meets histories of requests.</summary>
    private const int FirstOfRequests = 1_000;

    /// <summary>Each rule's history, with its <see cref="ProjectHistory.Outcomes"/>. Mutants name positions, so append.</summary>
    private static readonly (string Steps, string Outcomes)[] Scripted =
    [
        ("propose, ages, approve, ages, curves, summary, training subgroup, continue, call, release", "-+++++++"),
        ("propose cohort, approve, ages, doses subgroup, training, call subgroup, summary", "++++-"),
        ("propose, approve, training, revoke, continue, approve, call, end, continue, ages", "+-+--"),
        ("propose, approve, night, night, training, night, continue, ages", "+--"),
        ("propose, approve, narrow ends, call, night, continue, ages", "+--"),
        ("propose, approve, cap, ages, night, ages, forbid, ages", "-+-"),
        ("propose, approve, ages author, training kmin, training leaders, ages wider, ages level", "-----"),
        ("propose, approve, training stranger, summary stranger, ages outsider, call outsider, training dataset", "-----"),
        ("propose, approve, ages, ages outside, training outside, summary outside reused, call outside", "+----"),
        ("propose, approve, doses secret, summary secret, training secret, call secret", "----"),
        ("propose, approve, call reading, doses reading, summary reading, training reading", "----"),
        ("propose cohort, approve, ages everyone, training everyone, call everyone, call shadow, doses shadow", "-----"),
        ("propose, approve, training, narrow work, continue, ages, narrow analysts, continue", "+-+-"),
        ("propose, approve, training, narrow columns, continue, doses, ages, summary", "+--+-"),
        ("propose, approve, summary, narrow columns, continue", "+-"),
        ("propose, approve, narrow risk, ages, curves, accept, resume", "+-+"),
        ("propose, approve, curves, narrow risk, curves", "+-"),
        ("propose, approve, curves slow, narrow risk, continue", "-"),
        ("propose, approve, narrow risk, curves, deny, widen, resume", "--"),
        ("propose, approve, doses whole, doses singling, training singling, call, call singling", "+--+-"),
        ("propose free, approve, call, narrow arguments, continue, call, accept, resume", "+--+"),
        ("propose unchecked, approve, call, accept, resume, end, continue", "-+-"),
        ("propose, approve, narrow questions, ages, crash, ages, doses, summary, call subgroup, training subgroup", "++----"),
        ("propose, approve, narrow questions, ages, replace, ages", "+-"),
        ("propose, approve, narrow calls, call, crash, resume, call", "+--"),
        ("propose, approve, narrow numbers, call, continue", "+-"),
        ("propose, approve, narrow rows, release, continue, call", "+-+"),
        ("propose, approve, training, continue, continue, crash, resume, continue", "++++-"),
        ("propose, approve, backup, call, restore, call, ages", "+--"),
        ("propose, approve, training, backup, continue, restore, resume", "++-"),
        ("propose, approve, backup, end, ages, restore, ages", "-+"),
        ("propose, approve, training, touch, training, undo, training, replace, training", "+-++"),
        ("propose, approve, ages, touch, doses, accept, resume", "+-+"),
        ("propose, approve, training, summary slow, touch, continue", "+-"),
        ("propose, approve, training slow, touch, continue, training", "-+"),
        ("propose, approve, training, summary slow, touch, continue, undo, resume", "+-+"),
        ("propose, approve, ages, doses three, call three", "+--"),
        ("propose cohort, approve, training singling, accept, resume", "-+"),
        ("propose, approve, training stranger, training subgroup stranger, training", "--+"),
        ("propose cohort, approve, release, replace, call, accept, resume", "+-+"),
        ("propose, approve, training dataset, approve, training dataset", "--"),
        ("propose, approve, call, amend, call, approve, resume", "+-+"),
        ("propose, approve, training, touch, amend, approve, training, accept, resume, accept, resume", "+--+"),
        ("propose, withdraw, approve, ages, approve, resume", "-+"),
        ("propose rowless, approve, release, call", "-+"),
        ("propose, approve, narrow risk, training subgroup, deny subgroup, widen, resume", "--"),
        ("propose audited, approve, narrow risk, ages, curves", "+-"),
        ("propose audited, approve, call, call singling", "+-"),
        ("propose audited, approve, training subgroup, training nearby", "+-"),
        ("propose, approve, training subgroup, training nearby, call subgroup, call nearby", "+-+-"),
        ("propose audited cohort, approve, training singling, accept, resume", "-+"),
        ("propose texts, approve, call, accept, resume", "-+"),
        ("propose derived, approve, call, narrow arguments, call, accept, resume", "+-+"),
        ("propose, approve, narrow columns, amend, approve, doses, ages", "-+"),
        ("propose, approve, narrow questions, amend, approve, ages, doses", "+-"),
        ("propose, approve, narrow risk, amend, approve, curves, accept, resume", "-+"),
        ("propose, approve, narrow columns questions, amend modest, amend, approve, doses, ages", "-+"),
        ("propose, approve, narrow risk, amend, approve, widen, amend, approve, curves", "+"),
        ("propose, approve, narrow risk, curves, deny, amend, widen, approve, curves, accept, resume", "---"),
        ("propose, approve, narrow risk, curves, deny, widen, replace, resume, accept, resume", "--+"),
        ("propose, approve, narrow risk, curves, deny, widen, replace, resume, amend, approve, curves, accept, resume", "---+"),
        ("propose, approve, doses whole, doses singling figures, accept, resume", "+-+"),
        ("propose, approve, ages figures, deny figures, resume", "-+"),
        ("propose, approve, doses whole, doses singling figures, withdraw, doses singling, accept, resume", "+--+"),
        ("propose, training alone, accept, resume, training alone, call alone, accept, resume", "-+--+"),
        ("propose, approve, narrow work, amend, approve, training, ages", "-+"),
        ("propose, approve, narrow columns questions, amend modest, approve, amend, approve, doses, ages, curves", "-+-"),
        ("propose, approve, training slow, grow, continue, training", "--"),
        ("propose, approve, ages, touch, amend, approve, doses, accept, resume", "+-+"),
        ("propose, approve, amend, approve, narrow columns, doses old, ages old, return, doses, approve, doses, ages", "-+--+"),
        ("propose, approve, amend, approve, return, approve, narrow columns, amend, approve, doses, ages", "-+"),
        ("propose, approve, ages colleague, amend fewer, approve, doses old colleague, doses old", "+-+"),
        ("propose, approve, amend fewer, approve, return, ages colleague, approve, ages colleague", "-+"),
        ("propose, approve, training, amend, approve, resume old, amend modest, approve, resume old", "++-"),
        ("propose, approve, training, amend stricter, approve, resume old, ages old, ages", "+--+"),
        ("propose, approve, narrow calls, amend, approve, call, call old", "+-"),
        ("propose, approve, amend, approve, revoke, ages old, approve, resume", "-+"),
        ("propose, approve, end, approve, ages, revoke, approve, ages, propose, ages, approve, resume", "---+"),
        ("propose, approve, end, remind, approve, ages", "-"),
        ("propose, end, remind, approve, ages", "-"),
        ("propose, approve, amend, approve, end, propose, approve, ages old, ages", "-+"),
        ("propose, approve, amend, end, approve, ages, ages old", "--"),
        ("propose, approve, end, propose, withdraw, ages, approve, ages", "--"),
        ("propose, approve, narrow risk, curves, end", "-"),
        ("propose, approve, narrow columns, amend modest, narrow questions, amend, approve, doses, ages", "-+"),
        ("propose, approve, ages, touch, doses, accept, resume, retract, training, accept, resume", "+-+-+"),
        ("propose, approve, ages, touch, doses, accept, resume, training, retract, continue, undo, ages", "+-++-+"),
        ("propose, approve, ages, touch, amend, approve, doses, accept, resume, retract, amend, approve, training", "+-+-"),
        ("propose, approve, ages, touch, doses, accept, resume, grow, training, accept, resume, retract, training", "+-+-+-"),
        ("propose, approve, ages, touch, doses, deny table, amend, approve, doses, accept, resume", "+---"),
        ("propose cohort, approve, training singling, accept, resume, retract, continue, training singling", "-+--"),
        ("propose, approve, ages, touch, doses, accept, resume, touch, training, accept, resume, retract, touch, curves", "+-+-+-"),
        ("propose, approve, training, end, amend, approve, resume old, ages", "+-+"),
    ];

    public static IEnumerable<object[]> Scripts => Scripted.Select(script => new object[] { script.Steps, script.Outcomes });

    /// <summary>For the mutants. The first seeds are the scripted histories, and the others are drawn.</summary>
    /// <returns><c>seed: promise: words</c>, or null.</returns>
    public static string? FirstViolation(ulong firstSeed, int count)
    {
        foreach (int seed in Enumerable.Range((int)firstSeed, count))
        {
            string? violation = seed < FirstOfRequests ? ViolationInProject(seed) : RequestHistory.Run(seed).Violation;
            if (violation is not null)
            {
                return $"{seed}: P10: {violation}";
            }
        }

        return null;

        static string? ViolationInProject(int seed)
        {
            var steps = seed < Scripted.Length ? Step.Parse(Scripted[seed].Steps) : Step.Draw(seed);
            return ProjectHistory.RunAsync(steps).GetAwaiter().GetResult().Violation;
        }
    }

    [Theory]
    [MemberData(nameof(Scripts))]
    public async Task Run_ARulesHistory_HasItsAnswersAndNoOthers(string steps, string outcomes)
    {
        var history = await ProjectHistory.RunAsync(Step.Parse(steps));

        Assert.True(history.Violation is null, history.Violation);
        Assert.True(outcomes == history.Outcomes, $"{history.Outcomes} after: {steps}");
    }

    [Fact]
    public async Task Run_DrawnHistories_KeepTheProjectsTerms()
    {
        int draws = int.TryParse(Environment.GetEnvironmentVariable("DEMOFL_DRAWS"), out int asked) ? asked : 8;
        List<ProjectHistory> histories = [];
        foreach (int seed in Enumerable.Range(TestSeeds.First, draws))
        {
            histories.Add(await ProjectHistory.RunAsync(Step.Draw(seed)));
            if (histories[^1].Violation is { } violation)
            {
                output.WriteLine($"Seed {seed}: {violation}. To repeat: scripts/differential projects 1 {seed}");
            }
        }

        string outcomes = string.Concat(histories.Select(history => history.Outcomes));
        output.WriteLine($"{draws} histories, with {histories.Sum(history => history.Invented)} invented jobs.");
        output.WriteLine(
            $"{outcomes.Count('+')} of {outcomes.Length} answers have left, and the model has demanded {histories.Sum(h => h.Demanded)}."
        );
        Assert.Equal(0, histories.Count(history => history.Violation is not null));
    }
}
