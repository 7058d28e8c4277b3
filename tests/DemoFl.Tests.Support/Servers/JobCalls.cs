using DemoFl.V1;
using DemoFl.Wire;
using Grpc.Core;

namespace DemoFl.Tests;

/// <summary>Calls to a service, as its clients make them.</summary>
internal static class JobCalls
{
    /// <summary>The protocol version and an access token.</summary>
    public static Metadata Headers(string token) =>
        new() { { VersionHeader.Name, VersionHeader.Value }, { "authorization", $"Bearer {token}" } };

    /// <summary>Uploads a job without files.</summary>
    public static async Task<JobEntry> SubmitAsync(this V1.Jobs.JobsClient jobs, JobSubmission job, CallOptions options)
    {
        using var call = jobs.Upload(options);
        var sending = call.RequestStream.WriteAsync(new JobUpload { Submission = job });

        // If the server has ended the call, its response says why.
        await sending.ConfigureAwait(ConfigureAwaitOptions.ContinueOnCapturedContext | ConfigureAwaitOptions.SuppressThrowing);
        return await call.ResponseAsync;
    }
}
