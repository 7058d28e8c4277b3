using DemoFl.Relay.Access;
using DemoFl.Relay.Jobs;

namespace DemoFl.Relay.Tests.Jobs;

public sealed class ViewerResultTests : FolderTests
{
    [Fact]
    public async Task Download_ByAViewer_GivesTheResultTablesAndNothingElse()
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        var token = new AccessToken
        {
            Name = "vera",
            Role = AccessRole.Viewer,
            Sha256 = TokenRules.HashOf("secret"),
        };
        await service.Tokens.CreateAsync(token, ScriptedJobs.Call);
        var job = await service.SubmitAsync();
        Array.ForEach(["result.json", "result.txt", "model.json"], name => Folder.Write($"jobs/0001/{name}", "{}"));
        await service.Jobs.StopAsync(new JobNumber { Number = job.Number }, ScriptedJobs.Call);
        await service.UntilAsync(job.Number, JobStore.IsOver);

        Assert.Equal(["result.json", "result.txt"], await NamesAsync("result.json", "result.txt"));
        foreach (
            string[] names in (string[][])
                [
                    [],
                    ["model.json"],
                    ["result.json", "model.json"],
                ]
        )
        {
            Assert.Equal(StatusCode.PermissionDenied, (await Assert.ThrowsAsync<RpcException>(() => NamesAsync(names))).StatusCode);
        }

        async Task<List<string>> NamesAsync(params string[] names)
        {
            var request = new JobDownloadRequest { Number = job.Number, Names = { names } };
            using var call = service.Jobs.Download(request, JobCalls.Headers("secret"));
            return await call.ResponseStream.ReadAllAsync().Where(part => part.File is not null).Select(p => p.File.Name).ToListAsync();
        }
    }
}
