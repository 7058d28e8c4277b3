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
        _files = [.. values.Inputs.Where(file => file.Input == JobInput.Code || File.Exists(file.Path))];
        Submission = new JobSubmission
        {
            Name = name,
            Request = $"{Guid.NewGuid():N}",
            Settings = { SubmittedExpressions.Apply(StartDefaults.Apply(values)).Given.ToDictionary() },
        };
        if (ProjectKeys.TermsOf(values) is { } project)
        {
            // The file is this client's own, so the job's record has the name instead.
            Submission.Settings[JobInput.Project.Key] = project.Name;
        }

        foreach (var (input, path) in _files)
        {
            CheckReadable(input, path, values);
            Submission.Inputs.Add(input.Describe(path));
        }

        if (CodeKey.Of(values) is { } code)
        {
            DiagnosticSink.Report(NodeCodes.CodeSent.Of(code.Hash, $"Sending the code {code.Hash}: {string.Join(", ", code.Files.Keys)}"));
        }
    }

    public JobSubmission Submission { get; }

    /// <summary>A job without a model keeps the default one if it names data or a schema, or its start fits that model.</summary>
    public static string[] WithExternalModel(string? path, string[] set)
    {
        var given = JobFile.Peek(path, set);
        bool namesData = given.ContainsKey(CommonKeys.Data.Key) || given.ContainsKey(TableKeys.Schema.Key);
        bool isExternal = given.TryGetValue(ModelKeys.Model.Key, out string? model)
            ? model == Protocol.TrainingPlan.ExternalModel
            : !namesData && HasOtherStart(given);
        string evaluate = given.GetValueOrDefault(EvaluationKeys.Evaluate.Key, "false");
        return isExternal ? [.. set, $"model={Protocol.TrainingPlan.ExternalModel}", $"evaluate={evaluate}"] : set;
    }

    private static bool HasOtherStart(Dictionary<string, string> given)
    {
        string[] keys = [ModelKeys.Start.Key, TableKeys.Standardize.Key];
        var values = JobFile.Read(path: null, [.. keys.Where(given.ContainsKey).Select(key => $"{key}={given[key]}")]);
        if (!File.Exists(values.Start) || StartModel.Of(values) is not { } start)
        {
            return false;
        }

        var tensors = JobModel.Load(values).Model.Layout.Tensors;
        return !tensors.ToHashSet().SetEquals(start.Layout.Tensors);
    }

    public async Task<JobEntry> UploadAsync(V1.Jobs.JobsClient jobs, CallOptions options)
    {
        using var call = jobs.Upload(options);
        try
        {
            await call.RequestStream.WriteAsync(new JobUpload { Submission = Submission });
            foreach (var (input, path) in _files)
            {
                await using var content = input.Open(path);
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

        return await call.ResponseAsync;
    }

    private static void CheckReadable(JobInput input, string path, JobValues values)
    {
        if (input == JobInput.Schema)
        {
            _ = values.ReadSchema(path);
        }
        else if (input == JobInput.Fitted)
        {
            _ = FittedFile.Read(path);
        }
        else if (JobInput.Models.Contains(input))
        {
            _ = EvaluatedFile.Read(path);
        }
        else if (input != JobInput.Project)
        {
            _ = StartModel.Of(values);
        }
    }
}
