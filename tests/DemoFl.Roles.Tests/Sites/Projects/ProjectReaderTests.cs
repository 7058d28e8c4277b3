using System.Net;
using DemoFl.Hosting;
using DemoFl.Jobs;
using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;

namespace DemoFl.Sites.Tests.Projects;

/// <summary>Only a project's analysts and the administrators read its jobs.</summary>
[Slow]
public sealed class ProjectReaderTests
{
    private static readonly string[] Question = ["task=table-one", "columns=age"];

    [Fact]
    public async Task Job_InAProject_IsSeenOnlyByItsAnalystsAndAdministrators()
    {
        await using var service = await TrialProject.StartAsync();
        var analyst = await service.AddUserAsync("ada", "analyst");
        var administrator = await service.AddUserAsync("root", "administrator");
        JobClient[] others = [await service.AddUserAsync("bob", "analyst"), await service.AddUserAsync("carol", "viewer")];
        await service.ApproveAsync("analysts=admin,ada,newcomer");
        uint number = await service.SubmitAsync(Question);
        string result = await service.ResultAsync(number);
        var job = await administrator.ShowAsync(number);

        Assert.Equal(result, await analyst.ReadAsync(job, RunResults.Text));
        foreach (var other in others)
        {
            Assert.Equal([1u], (await other.ListAsync()).Select(listed => listed.Number));
            await AssertNoSuchJobAsync(other.ShowAsync(number));
            await AssertNoSuchJobAsync(other.ReadAsync(job, RunResults.Text));
            await AssertNoSuchJobAsync(other.FollowAsync(number, endsAtRefusal: false, (_, _) => { }));
        }

        await AssertNoSuchJobAsync(others[0].RetryAsync(number));
        Assert.Equal(HttpStatusCode.OK, await StatusOfPageAsync(service, number, "ada"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusOfPageAsync(service, number, "bob"));
        Assert.Equal(HttpStatusCode.NotFound, await StatusOfPageAsync(service, number, user: null));

        // To its owners it is an ordinary job, and not a private one.
        Assert.Empty(Directory.GetFiles(service.Folder.Path, "has-private-jobs", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Readers_OfAProjectsJob_CanBeFewerThanItsAnalystsButNoOthers()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        var analyst = await service.AddUserAsync("ada", "analyst");
        await service.AddUserAsync("bob", "analyst");
        await service.ProposeAsync("sites=east,north,south", "analysts=admin,ada");

        foreach (string readers in (string[])["all", "ada,bob"])
        {
            var refusal = await Assert.ThrowsAsync<CliException>(() => service.SubmitAsync([.. Question, $"readers={readers}"]));
            Assert.Contains("only the analysts of the project trial", refusal.Message, StringComparison.Ordinal);
        }

        await analyst.ShowAsync(await service.SubmitAsync([.. Question, "readers=ada"]));
        await AssertNoSuchJobAsync(analyst.ShowAsync(await service.SubmitAsync([.. Question, "readers=author"])));
    }

    [Fact]
    public async Task Analyst_WhomAnOwnerHasRemoved_ReadsNoFurtherAnswer()
    {
        await using var service = await TrialProject.StartAsync();
        var removed = await service.AddUserAsync("ada", "analyst");
        var administrator = await service.AddUserAsync("root", "administrator");
        await service.ProposeAsync("analysts=admin,ada");
        uint number = await service.SubmitAsync(Question);
        await Polling.UntilAsync(() => service.Pending.Length == service.Sites.Length);
        await service.StewardAsync("north", "--set", "analysts=admin");
        Array.ForEach(service.Pending, request => request.Approve());

        await service.FailureAsync(number, "the job's reader 'ada' is no longer among the project's analysts; resume");
        await service.UntilStandingAsync("north", standing => (string?)standing["state"] == "approved");
        await administrator.ResumeAsync(number);
        await service.ResultAsync(number);

        await AssertNoSuchJobAsync(removed.ShowAsync(number));
        await AssertNoSuchJobAsync(removed.ShowAsync(await service.SubmitAsync(Question)));
    }

    [Fact]
    public async Task StoredJob_WithoutItsReaders_IsItsAuthorsUntilItGetsTheAnalysts()
    {
        await using var service = await TrialProject.StartAsync(sites: 0);
        await service.ProposeAsync("sites=east,north,south", "analysts=admin,ada");
        uint number = await service.SubmitAsync(Question);
        var store = JobStore.Open(service.Folder["server"]);
        var stored = store.Find(number)!.Clone();
        stored.ProjectReaders.Clear();

        Assert.False(JobAccess.MaySee(caller: null, stored));
        Assert.Equal(["admin"], JobAccess.ReadersOf(stored));
        Assert.Equal(["admin", "ada"], JobAccess.ReadersOf(new JobAdoption(store, new JobDesk()).Adopt(stored)!));
    }

    private static async Task AssertNoSuchJobAsync(Task call)
    {
        var refusal = await Assert.ThrowsAsync<CliException>(() => call);
        Assert.Contains("There is no job", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task<HttpStatusCode> StatusOfPageAsync(HostedFederation service, uint number, string? user)
    {
        using var client = new HttpClient();
        if (user is not null)
        {
            client.DefaultRequestHeaders.Authorization = new("Bearer", (await File.ReadAllTextAsync(service.Folder[user])).Trim());
        }

        using var answer = await client.GetAsync(new Uri(service.Service.Pages!, $"jobs/{number}"));
        return answer.StatusCode;
    }
}
