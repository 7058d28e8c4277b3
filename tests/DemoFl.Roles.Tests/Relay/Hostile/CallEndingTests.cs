using Google.Protobuf;
using static DemoFl.Relay.Tests.Hostile.Http2Frame;

namespace DemoFl.Relay.Tests.Hostile;

/// <summary>Frame-level tests of calls interrupted by a stream reset or a server shutdown.</summary>
public sealed class CallEndingTests : FolderTests
{
    private readonly TaskCompletionSource _began = new();

    [Slow]
    [Fact]
    public async Task Stop_WithACallInProgress_SaysSoLetsItFinishAndEndsTheConnection()
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        var release = new TaskCompletionSource();
        jobs.Work = _ =>
        {
            _began.SetResult();
            return release.Task;
        };
        await using var connection = await CallAsync(jobs, "List");

        var stop = jobs.StopAsync();
        await connection.ExpectAsync(GoAway);
        Assert.False(stop.IsCompleted);
        release.SetResult();

        var rest = await connection.RestAsync();
        int answer = rest.FindIndex(f => f is { Type: Data, Stream: 1 });
        Assert.Equal(Message(new JobList()), rest[answer].Payload);
        Assert.True(rest.FindIndex(answer, f => f is { Type: Headers, Stream: 1 }) > 0, "The call ended without its status.");
        Assert.All(rest.Where(f => f.Type == GoAway), f => Assert.Equal(Number(NoError), f.Payload[4..8]));
        await stop.WaitAsync(TestServer.Patience);
        Assert.Empty(jobs.Errors);
    }

    /// <summary>A reset is neither logged nor audited, whatever its error code.</summary>
    [Theory]
    [InlineData(NoError)]
    [InlineData(ProtocolError)]
    [InlineData(InternalError)]
    [InlineData(RefusedStream)]
    [InlineData(Cancel)]
    [InlineData(int.MaxValue)]
    public async Task Reset_ByTheCaller_CancelsTheCallWithoutALine(int error)
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        jobs.Work = context =>
        {
            _began.SetResult();
            return Task.Delay(Timeout.Infinite, context.CancellationToken);
        };
        await using (var connection = await CallAsync(jobs, "Follow"))
        {
            await connection.SayAsync(Of(RstStream, 0, 1, Number(error)));

            // The connection remains usable.
            jobs.Work = _ => Task.CompletedTask;
            await connection.SayAsync([
                .. Of(Headers, EndHeaders, 3, CallHeaders("/demofl.v1.Jobs/List", ScriptedJobs.Headers)),
                .. Of(Data, EndStream, 3, Message(new JobListRequest())),
            ]);
            await connection.ExpectAsync(Data);
        }

        await jobs.StopAsync();
        Assert.Empty(jobs.Errors);
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
    }

    [Fact]
    public async Task Reset_RightAfterTheHeaders_IsNotAudited()
    {
        await using var jobs = await ScriptedJobs.StartAsync(Folder.Path);
        byte[] check = CallHeaders("/grpc.health.v1.Health/Check", ScriptedJobs.Authorization);
        await using (var connection = await RawConnection.GreetAsync(jobs.Address))
        {
            // The server reuses the streams of answered calls, and cancels their tokens on another thread.
            for (int stream = 1; stream < 800; stream += 4)
            {
                await connection.SayAsync([
                    .. Of(Headers, EndHeaders, stream, check),
                    .. Of(RstStream, 0, stream, Number(Cancel)),
                    .. Of(Headers, EndHeaders, stream + 2, check),
                    .. Of(Data, EndStream, stream + 2, [0, .. Number(0)]),
                ]);
                await connection.ExpectAsync(Data);
            }
        }

        await jobs.StopAsync();
        Assert.Empty(AuditReader.Text(Folder["audit.jsonl"]));
    }

    private static byte[] Message(IMessage message) => [0, .. Number(message.CalculateSize()), .. message.ToByteArray()];

    /// <summary>A connection with a call on stream 1 that the service has begun.</summary>
    private async Task<RawConnection> CallAsync(ScriptedJobs jobs, string method)
    {
        var connection = await RawConnection.GreetAsync(jobs.Address);
        await connection.SayAsync([
            .. Of(Headers, EndHeaders, 1, CallHeaders($"/demofl.v1.Jobs/{method}", ScriptedJobs.Headers)),
            .. Of(Data, EndStream, 1, Message(new JobNumber())),
        ]);
        await _began.Task.WaitAsync(TestServer.Patience);
        return connection;
    }
}
