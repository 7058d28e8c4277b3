using System.Text.Json;
using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Node.Standby;
using DemoFl.Rounds;
using DemoFl.Storage;

namespace DemoFl.Sites;

/// <summary>Stores a party's copy of a final model, in a folder named after the run.</summary>
internal static class KeptModel
{
    /// <summary>Returns the model file; null if the checkpoint holds no model, as when the model is sealed for the parties.</summary>
    public static string? Write(string models, JobOffer offer, Blob checkpoint)
    {
        string folder = Directory.CreateDirectory(Path.Combine(models, offer.Run.ToString())).FullName;
        string path = Path.Combine(folder, offer.Terms.HasWeights ? "model.safetensors" : "checkpoint.state");
        DurableFile.Write(path, checkpoint.WriteTo);
        DurableFile.Write(Path.Combine(folder, "job.json"), file =>
            JsonSerializer.Serialize(file, JobRequests.Of(offer), JobRequestJson.Default.JobRequest)
        );
        if (offer.Terms.HasWeights)
        {
            return path;
        }

        try
        {
            return TaskRegistry.Find(offer.Brief.Task)?.Export(path, folder) is { } model && model != path ? model : null;
        }
        finally
        {
            File.Delete(path);
        }
    }
}
