namespace DemoFl.Relay.Tests.Access;

public sealed class ClientVersionTests : FolderTests
{
    [Theory]
    [InlineData(null, "the client states none. Upgrade DemoFl at the client.")]
    [InlineData("0", "the client speaks version 0. Upgrade DemoFl at the client.")]
    [InlineData("two", "the client states none. Upgrade DemoFl at the client.")]
    [InlineData("900", "the client speaks version 900. Upgrade DemoFl at the server.")]
    public async Task Submit_OfAnotherVersion_IsRefusedAndQueuesNothing(string? version, string ending)
    {
        await using var service = await TestService.StartAsync(Folder.Path);
        var headers = new Metadata { { ScriptedJobs.Authorization.Name, ScriptedJobs.Authorization.Value } };
        if (version is not null)
        {
            headers.Add(VersionHeader.Name, version);
        }

        var refusal = await Assert.ThrowsAsync<RpcException>(() => service.Jobs.SubmitAsync(new() { Name = "job" }, new(headers)));

        Assert.Equal(StatusCode.PermissionDenied, refusal.StatusCode);
        Assert.EndsWith(ending, refusal.Status.Detail, StringComparison.Ordinal);
        Assert.Empty((await service.Jobs.ListAsync(new JobListRequest(), ScriptedJobs.Call)).Jobs);
    }
}
