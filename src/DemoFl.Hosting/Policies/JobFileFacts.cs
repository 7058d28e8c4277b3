using DemoFl.Jobs;
using DemoFl.Learning;
using DemoFl.Node.Owner;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Hosting.Policies;

/// <summary>Derives from a job's settings alone the facts that a node's gate would see.</summary>
internal static class JobFileFacts
{
    /// <summary>The declaration of the job's main rounds.</summary>
    public static Declaration DeclarationOf(JobValues job) =>
        job switch
        {
            { IsLedger: true } => new LedgerKeys(job).Cost is not null ? PeerDeclarations.NoisyLedger : PeerDeclarations.Ledger,
            _ when job.Task.ConsentFor(job) is { } task => AtLevel(task, job),
            { IsPrivate: true, Model: TrainingPlan.ExternalModel } => TrainingDeclarations.PrivateTrainer,
            { IsPrivate: true } => TrainingDeclarations.Private,
            { Rule.Groups: > 0 } => TrainingDeclarations.Groups,
            { IsLbfgs: true } => TrainingDeclarations.Linear,
            _ => TrainingDeclarations.Averaging,
        };

    public static JobFacts Of(JobValues job)
    {
        if (job.IsLedger)
        {
            var cost = new LedgerKeys(job).Cost;
            return new JobFacts
            {
                Model = job.Model,
                Layout = Layout.Plain,
                HasNoise = cost is not null,
                Cost = cost,
            };
        }

        var declared = DeclarationOf(job);
        var facts = JobFacts.Of(job.Standardize ? TrainingDeclarations.Standardisation : declared, job.Layout) with
        {
            Leaders = job.Delivery.HasLeaders ? job.Leaders : null,
            KMin = job.KMin,
            UploadDeadline = job.UploadDeadline,
            Cost = job.IsPrivate ? PrivateJob.CostOf(job) : null,
        };
        return declared.IsTraining
            ? facts with
            {
                Model = job.Model,
                Epochs = job.Epochs,
                Protection = job.Level() == ProtectionLevel.Audited ? Protection.Audited : facts.Protection,
                Standardizes = job.Standardize || job is { HasSchema: true, IsPrivate: false },
            }
            : facts;
    }

    /// <summary>The task's declaration at the job's level, or else the one that new jobs use outside the levels.</summary>
    private static Declaration AtLevel(string task, JobValues job)
    {
        var all = Declarations.OfTask(task).ToArray();
        return Array.Find(all, d => d.Level == job.Level()) ?? Array.Find(all, d => d.Protection == Protection.ByName) ?? all[0];
    }
}
