using DemoFl.Coordinator.Storage;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;
using DemoFl.Relay.Jobs;

namespace DemoFl.Cli.Tests.Runs;

/// <summary>Every way of starting a job writes R's notation out, and a stored job is read as it was accepted.</summary>
public sealed class SubmittedExpressionTests : FolderTests
{
    private const string AsInR = "ifelse(test = died, 1, 0) %in% c(1)";
    private const string WrittenOut = "not missing(ifelse(died, 1, 0)) and ifelse(died, 1, 0) in [1]";

    private const string Schema = """
        {"target": "died", "fields": [{"name": "arm", "type": "string", "categories": ["a", "b", "c"]},
          {"name": "days", "type": "number"}, {"name": "died", "type": "boolean"}, {"name": "test", "type": "boolean"}]}
        """;

    public static TheoryData<string> Jobs =>
        [
            "model=linear | where=@",
            "task=trees | where=@",
            "task=table-one | level=audited | where=@ | derive=d = (@) | complete=days, @ | by=@ | columns=days, @",
            "task=survival | level=audited | formula=Surv(days, died) ~ 1 | competing=@",
            "task=regression | level=audited | formula=days ~ died | weights=1 + (@)",
            "task=cox | level=audited | formula=Surv(days, died) ~ (@) | propensity=(@) ~ arm",
            "task=validate | level=audited | score=days + (@) | score-type=points | outcome=@",
            "task=study | where=@ | questions={q: {task: table-one, by: \"@\", columns: [days, \"@\"]}}",
        ];

    [Theory]
    [MemberData(nameof(Jobs))]
    public void NewJob_HoweverItIsSubmitted_IsTheWrittenOutOne(string job)
    {
        var values = ValuesOf(job, AsInR);
        IJobDesk desk = new JobDesk();
        var writtenOut = ValuesOf(job, WrittenOut);
        string expected = JobFactory.Make(writtenOut).Text;

        // A server makes the job from the stored settings as they are.
        Assert.Equal(expected, StoredJob.Make(Folder["run"], values, JobFactory.Make).Text);
        Assert.Equal(expected, desk.Make(new JobBundle(values, "job").Submission.Settings.ToDictionary()).Text);
        Assert.Equal(desk.Make(desk.Read(writtenOut.Given).Settings).Text, desk.Make(desk.ReadUpload(values.Given).Settings).Text);
        Assert.NotEqual(expected, desk.Make(values.Given).Text);
    }

    [Theory]
    [MemberData(nameof(Jobs))]
    public void StoredRun_WithTheSameSettings_Resumes(string job)
    {
        var values = ValuesOf(job, AsInR);
        var created = new V1.RunCreated { SchemaVersion = Journal.SchemaVersion, Job = JobFactory.Make(values).Text };
        Journal.Create(Folder[RunFiles.Journal], new V1.JournalRecord { RunCreated = created }).Dispose();

        Assert.Equal(created.Job, StoredJob.Load(Folder.Path, values, JobFactory.Make).Text);
    }

    [Fact]
    public void Cohort_ThatAnOwnerApprovesFromAFile_HasTheTermsOfTheSubmittedJob()
    {
        var cohort = new CohortFile(Folder.Write("cohort.yaml", $"where: {AsInR}"), Folder.Write("schema.json", Schema));

        Assert.StartsWith($"where: {WrittenOut}\n", cohort.Terms(), StringComparison.Ordinal);
    }

    private JobValues ValuesOf(string job, string condition) =>
        JobFile.Read(
            null,
            [.. job.Replace("@", condition, StringComparison.Ordinal).Split(" | "), $"schema={Folder.Write("schema.json", Schema)}"]
        );
}
