using DemoFl.Cli.Commands.Job;
using DemoFl.Cli.Commands.Projects;
using DemoFl.Cli.Tests;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>A project outlives the job that has proposed it.</summary>
public sealed class DeletedProposalTests
{
    [Fact]
    public async Task Delete_TheProposalOfTheNewestVersion_LeavesThatVersionApproved()
    {
        await using var service = await TrialProject.StartAsync();
        await service.ApproveAsync();
        await service.EndOfAsync(1);
        await service.ApproveAsync("max-questions=300");
        await service.EndOfAsync(2);

        await JobCommand.Create().RunAsync(["delete", "2", .. service.Connection]);

        var project = await ProjectCommand.Create().FactsAsync(["show", "trial", .. service.Connection]);
        Assert.Equal(2, project.Number("number"));

        // The list has one JSON object for each job, so this parses only with a single one.
        var listed = await JobCommand.Create().FactsAsync(["list", .. service.Connection]);
        Assert.Equal(1, listed.Number("number"));
        Assert.Contains("dose", await service.AskAsync("task=table-one", "columns=dose"), StringComparison.Ordinal);

        // A script that proposes the same terms again asks no owner.
        int repeat = (await service.ProposeAsync("max-questions=300")).Number("number");
        Assert.Equal(V1.JobState.Succeeded, (await service.EndOfAsync((uint)repeat)).State);
    }
}
