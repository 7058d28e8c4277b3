using DemoFl.Consent;
using DemoFl.Jobs;
using DemoFl.Privacy;
using DemoFl.Rounds;

namespace DemoFl.Sites;

/// <summary>Derives from a job's settings alone the facts that a node's gate would see.</summary>
internal static class JobFileFacts
{
    public static JobFacts Of(JobValues job)
    {
        var declared = job.Task.DeclarationOf(job);
        var cost = job.Task.CostOf(job);
        if (!job.Task.HasServer)
        {
            return new JobFacts
            {
                Declaration = declared,
                Model = job.Model,
                Layout = job.Layout,
                Trains = true,
                HasNoise = cost is not null,
                Cost = cost,
            };
        }

        var facts = JobFacts.Of(job.Standardize ? TrainingDeclarations.Standardisation : declared, job.Layout) with
        {
            Leaders = job.Delivery.HasLeaders ? job.Leaders : null,
            KMin = job.KMin,
            UploadDeadline = job.UploadDeadline,
            Cost = cost,
        };
        return declared.TrainsWeights
            ? facts with
            {
                Model = job.Model,
                Epochs = job.Epochs,
                PartiesMayVary = cost is null && !PartyLossKey.Waits(job),
                Protection = job.Level() == ProtectionLevel.Audited ? Protection.Audited : facts.Protection,
                Standardizes = job.Standardize || (job.PreparesTable && cost is null),
            }
            : facts;
    }
}
