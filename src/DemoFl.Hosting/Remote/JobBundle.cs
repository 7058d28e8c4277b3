using DemoFl.Coordinator.Storage;
using DemoFl.Jobs;
using DemoFl.Relay.Jobs;
using DemoFl.V1;
using Grpc.Core;

namespace DemoFl.Hosting;

/// <summary>A job as a client submits it: the keys that its author set, and the files that they name on this machine.</summary>
internal sealed class JobBundle
{
    private readonly (JobInput Input, string Path)[] _files;

    /// <exception cref="InvalidDataException">A file is not a schema or a model. It may be a table, so it is not sent.</exception>
    public JobBundle(JobValues values, string name)
    {
        _files = [.. values.Inputs.Where(file => File.Exists(file.Path))];
        Submission = new JobSubmission
        {
            Name = name,
            Request = $"{Guid.NewGuid():N}",
            Settings = { Release2Submission.SettingsOf(StartDefaults.Apply(values)) },
        };
        foreach (var (input, path) in _files)
        {
            _ =
                input == JobInput.Schema ? values.ReadSchema(path)
                : input == JobInput.Fitted ? FittedFile.Read(path)
                : (object?)StartModel.Of(values);
            Submission.Inputs.Add(new JobFileInfo(JobFolder.Describe("", path)) { Name = input.Name });
        }
    }

    public JobSubmission Submission { get; }

    /// <summary>Uploads the job; returns null if the server's release takes no uploads.</summary>
    public async Task<JobEntry?> UploadAsync(V1.Jobs.JobsClient jobs, CallOptions options)
    {
        using var call = jobs.Upload(options);
        try
        {
            await call.RequestStream.WriteAsync(new JobUpload { Submission = Submission });
            foreach (var (_, path) in _files)
            {
                await using var content = JobFolder.OpenRead(path);
                await JobFileStream.SendAsync(
                    content,
                    piece => call.RequestStream.WriteAsync(new() { Piece = piece }),
                    options.CancellationToken
                );
            }

            await call.RequestStream.CompleteAsync();
        }
        catch (Exception e) when (e is RpcException or InvalidOperationException)
        {
            // The server has ended the call, and its response says why.
        }

        try
        {
            return await call.ResponseAsync;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.Unimplemented)
        {
            return null;
        }
    }
}
