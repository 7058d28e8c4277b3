using DemoFl.Cli.OwnerPage;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>The words that an owner and an analyst read while a project's job waits.</summary>
[Slow]
public sealed class ProjectRequestTests
{
    private static readonly string[] Doses = ["task=table-one", "columns=dose"];

    [Fact]
    public async Task Question_ThatWaitsInARound_IsCalledAQuestionAndLeavesNoWarning()
    {
        await using var service = await TrialProject.StartAsync();
        uint job = await WaitInARoundAsync(service);
        string[] kinds = [.. service.Pending.Select(request => RequestView.Of(request, withDetails: false).Kind)];

        var result = service.ResultAsync(job);
        await Polling.UntilAsync(() =>
        {
            Array.ForEach(service.Pending, request => request.Approve());
            return result.IsCompleted;
        });
        await result;
        List<string> lines = [];
        await service.EndOfAsync(job, lines.Add);

        Assert.NotEmpty(lines);
        Assert.Multiple(
            () => Assert.DoesNotContain(lines, line => line.Contains("dropped", StringComparison.Ordinal)),
            () => Assert.Equal(["question"], kinds.Distinct())
        );
    }

    [Fact]
    public async Task ChangedTable_InAProject_NamesTheProjectsReaders()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.AskAsync(Doses);
        service.CorrectOnePatient();

        uint job = await service.SubmitAsync("task=table-one", "columns=age");
        string wait = await service.UntilWaitingAsync(job, "north (it waits for its owner's approval");

        string answers = Assert.Single(service.Pending).Text.LineOf("Answers").Text;
        Assert.Multiple(
            () => Assert.StartsWith("The project's analysts, administrators", answers, StringComparison.Ordinal),
            () => Assert.Contains("north (it waits for its owner's approval)", wait, StringComparison.Ordinal)
        );
    }

    /// <summary>Each site lacks the outcome of three persons. The sites learn in a round that those are few in total too.</summary>
    private static async Task<uint> WaitInARoundAsync(HostedFederation service)
    {
        foreach (string site in service.Sites)
        {
            File.AppendAllLines(service.Folder[$"{site}.csv"], ["40,1,", "40,2,", "40,3,"]);
        }

        await service.ApproveAsync();
        await service.AskAsync(Doses);
        uint job = await service.SubmitAsync([.. Doses, "by=died"]);
        await service.UntilWaitingAsync(job, "it waits for its owner's approval");
        return job;
    }
}
