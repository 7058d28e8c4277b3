using DemoFl.Diagnostics;

namespace DemoFl.Relay.Tests.Peers;

/// <summary>Handling of unexpected service exceptions.</summary>
public sealed class ExceptionInterceptorTests : FolderTests
{
    [Fact]
    public async Task Service_ThatThrows_IsLoggedOnceAndItsCallerLearnsNothing()
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        jobs.Work = _ => throw new InvalidOperationException("the inner life");
        var client = new V1.Jobs.JobsClient(jobs.Connect());

        var one = await Assert.ThrowsAsync<RpcException>(() => client.ListAsync(new JobListRequest(), ScriptedJobs.Call).ResponseAsync);
        Assert.Equal(new Status(StatusCode.Internal, "The server failed at this call; its log says why."), one.Status);
        Assert.Contains("the inner life", Assert.Single(jobs.Errors), StringComparison.Ordinal);

        using var stream = client.Follow(new JobNumber(), ScriptedJobs.Call);
        var other = await Assert.ThrowsAsync<RpcException>(() => stream.ResponseStream.MoveNext(default));
        Assert.Equal(one.Status, other.Status);
        await jobs.StopAsync();
        Assert.Equal(2, jobs.Errors.Count);
        Assert.All(jobs.Errors, e => Assert.Contains("/demofl.v1.Jobs/", e, StringComparison.Ordinal));
        Assert.All(AuditReader.Lines(Folder["audit.jsonl"]), line => Assert.Equal("message_refused", line.GetProperty("kind").GetString()));
    }

    [Fact]
    public async Task LocalRun_CallsThatFail_ReportsTheFirstCauseToTheSinkOfItsStart()
    {
        var sink = new DiagnosticSink(_ => { });
        DiagnosticSink.Current = sink;
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path, isLocalRun: true);
        DiagnosticSink.Current = null;
        var client = new V1.Jobs.JobsClient(jobs.Connect());
        string[] causes = ["The disk is full.", "It still is."];

        foreach (string cause in causes)
        {
            jobs.Work = _ => throw new IOException(cause);
            await Assert.ThrowsAsync<RpcException>(() => client.ListAsync(new JobListRequest(), ScriptedJobs.Call).ResponseAsync);
        }

        string line = Assert.Single(sink.All).ToString();
        Assert.EndsWith("List failed IOException: The disk is full. [server-call-failed]", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Bytes_ThatAreWrong_AreTheCallersFault()
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        jobs.Work = _ => throw new InvalidDataException("The prefix is cut off.");

        var refusal = await Assert.ThrowsAsync<RpcException>(() =>
            new V1.Jobs.JobsClient(jobs.Connect()).ListAsync(new JobListRequest(), ScriptedJobs.Call).ResponseAsync
        );

        Assert.Equal(new Status(StatusCode.Internal, "The prefix is cut off."), refusal.Status);
        await jobs.StopAsync();
        Assert.Empty(jobs.Errors);
    }

    /// <summary>A service may notice the disconnect through its token or through another exception.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Caller_ThatLeaves_IsNoError(bool isNoticedOtherwise)
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        var began = new TaskCompletionSource();
        var ended = new TaskCompletionSource();
        jobs.Work = async context =>
        {
            using var leaving = context.CancellationToken.Register(ended.SetResult);
            began.SetResult();
            await ended.Task;
            throw isNoticedOtherwise
                ? new InvalidOperationException("there is nobody to write to")
                : (Exception)new OperationCanceledException(context.CancellationToken);
        };
        using (new V1.Jobs.JobsClient(jobs.Connect()).Follow(new JobNumber(), ScriptedJobs.Call))
        {
            await began.Task.WaitAsync(TestServer.Patience);
        }

        await ended.Task.WaitAsync(TestServer.Patience);
        await jobs.StopAsync();
        Assert.Empty(jobs.Errors);
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
    }
}
