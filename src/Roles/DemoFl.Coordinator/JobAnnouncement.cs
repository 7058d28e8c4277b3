using DemoFl.Coordinator.Definitions;
using DemoFl.Coordinator.Sessions;
using DemoFl.Wire;

namespace DemoFl.Coordinator;

/// <summary>Describes a job to a node that joins, and to its owner.</summary>
internal static class JobAnnouncement
{
    /// <summary>These name files and processes of the server.</summary>
    private static readonly string[] ServerKeys = ["code", "data", "models", "project", "schema", "start", "strategy"];

    private static readonly string[] PlanKeys = ["by-site", "candidates", "on-leader-lost", "parties"];

    /// <summary>The reply to an admitted node, with those parts of the job that its capabilities ask for.</summary>
    public static V1.JoinAccepted Welcome(Job job, Session session, string serverName, ReadOnlyMemory<byte> serverKey)
    {
        bool reviewsCode = session.HasData && session.Has(Capabilities.TakesCode);
        return new V1.JoinAccepted
        {
            Session = Google.Protobuf.ByteString.CopyFromUtf8(session.Token),
            Server = new V1.Credentials { Name = serverName, PublicKey = Field.Of(serverKey) },
            Job = Of(job, withBrief: session.Has(Capabilities.Datasets), withSettings: session.Has(Capabilities.WantsSettings)),
            Code = Field.Of(reviewsCode && job.Description.Code is { } code ? code.Bytes : default),
            Availability = job.Rules.Backoff is { WaitsForOutages: true },
        };
    }

    /// <summary>The job on the wire. coordinator.proto explains each field.</summary>
    public static V1.Job Of(Job job, bool withBrief, bool withSettings)
    {
        var announced = new V1.Job
        {
            Dimension = (uint)job.Definition.LongestAnswer,
            Layout = (V1.Layout)job.Rules.Layout,
            Leaders = (uint)job.Rules.EffectiveLeaders,
            KMin = (uint)job.Rules.KMin,
            Subject = job.Definition.Handler,
            Table = job.Table?.Text ?? "",
            Plan = job.Description.Plan,
            Project = job.Description.Project,
            CodeSha256 = job.Description.Code?.Hash ?? "",
            Runtime = job.Description.Runtime,
            Noise = SubjectOrders.ToWire(job.Rules.Noise),
            FixedParties = job.Rules.FixesParties,
            Groups = job.Rules.OnPartyLost == PartyLossPolicy.Groups,
            AveragingKeys = { AveragingKeysOf(job) },
            GivenKeys = { job.Submission.GivenKeys ?? [] },
            KnowsGivenKeys = job.Submission.GivenKeys is not null,
            LeastUploadMs = job.Rules.DeadlineCap is null ? 0 : (ulong)job.Rules.UploadDeadline.TotalMilliseconds,
            Brief = withBrief ? BriefOf(job, withSettings) : null,
        };
        DescribeModel(job, announced);
        return announced;
    }

    /// <summary>The terms that a job's requests state; null without training code. Site functions have theirs in each call.</summary>
    public static Hash256? CodeTermsOf(Job job) =>
        job.Description.Code is { HasFunctions: false } ? CodeTerms.Of(Of(job, withBrief: true, withSettings: false)) : null;

    /// <summary>Adds the model's name, its shape and the origin of its initial weights.</summary>
    private static void DescribeModel(Job job, V1.Job announced)
    {
        var input = job.Model?.Input ?? default;
        announced.Model = job.Rules.Training.Model;
        announced.Channels = (uint)input.Channels;
        announced.Height = (uint)input.Height;
        announced.Width = (uint)input.Width;
        announced.Classes = (uint)(job.Model?.Classes ?? 0);

        var layout = job.Parameters;
        announced.Tensors.AddRange(layout.Tensors.Select(t => TensorLists.ToWire(t.Name, t.Dimensions)));
        announced.StartSha256 = job.Description.StartHash?.ToString() ?? "";
        announced.FrozenFingerprint = layout.Buffers.FrozenFingerprint;
        announced.StartIsTrained = layout.Buffers.IsOfTrainedModel;
    }

    /// <summary>The job keys by which the next model differs from the exact mean of all parties' models.</summary>
    private static IEnumerable<string> AveragingKeysOf(Job job)
    {
        string? inexact = job switch
        {
            { Rules.Noise: not null } => "epsilon",
            { Rule: not null } or { Rules.Groups: > 0 } => "rule",
            { Rules.Options: not { IsExact: false } } => null,
            { Rules.Encoding.IsRotated: true } => "compress",
            _ => job.Settings.GetValueOrDefault(JobKeyNames.Ring) == "16" ? "ring" : "averaging",
        };
        string?[] keys =
        [
            inexact,
            job.Rules.Fraction < 1 ? "fraction" : null,
            job.Strategy is not null ? "strategy" : null,
            job.Settings.GetValueOrDefault(JobKeyNames.ServerOptimizer, "none") != "none" ? "server-optimizer" : null,
        ];
        return keys.OfType<string>();
    }

    private static V1.JobBrief BriefOf(Job job, bool withSettings)
    {
        // Every owner reviews a plan, and its request states the job's guarantee. With by-site, a second request comes with it.
        string[] ofPlans = job.Description.Plan.Length > 0 ? PlanKeys : [];
        string[] unasked = [.. ofPlans, JobKeyNames.SettleAfter];
        var settings = OptionalKeys
            .WithoutUnused(job.Settings)
            .Where(s => withSettings ? !ServerKeys.Contains(s.Key) : unasked.Contains(s.Key))
            .Select(s => $"{s.Key}={s.Value}");
        return new V1.JobBrief
        {
            Number = job.Submission.Number,
            Name = job.Submission.Name,
            Task = job.Definition.Task.Name,
            Author = job.Submission.Author,
            Readers = { job.Submission.Readers },
            Purpose = job.Description.Purpose,
            Dataset = job.Description.Dataset,
            WaitsForOwners = job.Description.WaitsForOwners,
            Declaration = job.Definition.Declaration.Subject,
            Settings = { settings.Order(StringComparer.Ordinal) },
        };
    }
}
