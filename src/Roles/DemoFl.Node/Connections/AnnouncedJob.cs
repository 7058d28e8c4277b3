using DemoFl.Learning;
using DemoFl.Wire;

namespace DemoFl.Node.Connections;

/// <summary>The job as a server announces it at the join, bounded before anything is allocated for it.</summary>
internal static class AnnouncedJob
{
    private const int MaxKeys = 32;
    private const int MaxGivenKeys = 1024;
    private const int MaxSide = 65_536;
    private const int MaxClasses = 65_536;

    /// <summary>What a round has to do with another job than the one that the node joined for, or null: room is made for what that one needs.</summary>
    public static string? Objection(JobTerms job, RoundOrder order) => order is SubjectOrder other ? Objection(job, other) : Objection(job, (RoundSpec)order);

    private static string? Objection(JobTerms job, SubjectOrder order) =>
        order.Noise != job.Noise ? "the round's noise parameters differ from those of the job that this node joined"
        : job.Noise is not null && Declarations.Of(order).Protection != Protection.Dp
            ? $"the round's task is {order.Terms.Subject}, without the job's differential privacy noise"
        : Declarations.Of(order).Task != job.Declaration.Task || (Declarations.Of(order).TrainsWeights && !Trains(job, order))
            ? $"the round's task is {order.Terms.Subject}, but this node joined a job for {job.Label}"
        : job.Declaration.HasFixedLevel && order.Terms.Subject != job.Label
            ? "the round's level is not that of the job that this node joined"
        : job.HasWeights ? null
        : order.Length > job.Dimension ? $"the round asks for {order.Length} values, but the job that this node joined allows {job.Dimension} at most"
        : null;

    /// <summary>Whether a training job can have this auxiliary round. Its handler checks the length.</summary>
    private static bool Trains(JobTerms job, SubjectOrder order) => job.HasWeights
        && (order.Terms.Subject == RollCall.Subject ? order.Length == RollCall.Length : job.Noise is not null || job.Table is { IsAgreed: true });

    private static string? Objection(JobTerms job, RoundSpec order) =>
        job.Noise is not null ? "the round trains without noise, but this node joined a job with differential privacy"
        : !job.HasWeights ? $"the round's task is training, but this node joined a job for {job.Label}"
        : order.Details is null ? "the round lacks the details of its purpose and its limits"
        : order.Training.Stage != TrainingStage.Training && job.Table is { IsAgreed: true }
            ? "the round measures columns without a protection level, but this node joined a job with a schema"
        : order.Training.Dimension != job.Dimension
            ? $"the round has {order.Training.Dimension} parameters, but the job that this node joined has {job.Dimension}"
        : order.Training.Table != (job.Table is { IsAgreed: true } table ? table.Hash : null) ? "the round's columns differ from those of the job that this node joined"
        : null;

    /// <summary>The reason why a round's aggregation lacks the guarantee of the job, or null.</summary>
    /// <param name="job">The job that the node joined.</param>
    /// <param name="order">The round request. Its k may exceed the job's, as with a fixed set of parties.</param>
    /// <param name="leaders">The number of seated leaders.</param>
    public static string? AggregationObjection(JobTerms job, RoundOrder order, int leaders)
    {
        const string Joined = "but the job that this node joined has";
        if (order.Layout != job.Layout)
        {
            return $"the round has layout {order.Delivery.Name}, {Joined} {job.Delivery.Name}";
        }

        // Without leaders the server sees every update, whatever k is.
        if (!order.Delivery.HasLeaders)
        {
            return null;
        }

        if (leaders < job.Leaders)
        {
            return $"the round has {leaders} leaders, {Joined} {job.Leaders}";
        }

        int kMin = order.FewestSummed();
        return kMin < job.KMin ? $"the round has k-min {kMin}, {Joined} {job.KMin}" : null;
    }

    /// <exception cref="WireFormatException">A field is out of its bounds, or the tensors do not make a vector of the job's dimension.</exception>
    public static JobTerms FromWire(V1.Job job)
    {
        var input = new InputShape(
            Field.Int(job.Channels, "job.channels", MaxSide), Field.Int(job.Height, "job.height", MaxSide), Field.Int(job.Width, "job.width", MaxSide));
        var shapes = TensorLists.FromWire(job.Tensors, "job.tensors");
        var tensors = Field.Valid(() => new ParameterLayout(shapes.Select(t => new TensorShape(t.Name, t.Dimensions))), "job.tensors");
        if (!Enum.IsDefined((Layout)job.Layout))
        {
            throw new WireFormatException($"job.layout {job.Layout} is not known.");
        }

        if (job.FrozenFingerprint.Length > WireLimits.MaxFingerprintBytes)
        {
            throw new WireFormatException($"job.frozen_fingerprint has more than {WireLimits.MaxFingerprintBytes} bytes.");
        }

        var givenKeys = Field.List(job.GivenKeys, "job.given_keys", MaxGivenKeys, key => Field.Text(key, "job.given_keys"));
        int dimension = Field.Int(job.Dimension, "job.dimension", RoundSpec.MaxDimension);
        return tensors.Length == dimension
            ? new JobTerms(
                Field.Text(job.Model, "job.model"), input, Field.Int(job.Classes, "job.classes", MaxClasses), tensors, (Layout)job.Layout,
                Field.Int(job.Leaders, "job.leaders", WireLimits.MaxSlots), Field.Int(job.KMin, "job.k_min", WireLimits.MaxParties))
            {
                Subject = job.Subject.Length > 0 ? SubjectOrders.Name(job.Subject, "job.subject") : null,
                Table = job.Table.Length > 0 ? Table(job.Table) : null,
                Noise = SubjectOrders.FromWire(job.Noise), HasFixedParties = job.FixedParties, HasGroups = job.Groups,
                AveragingKeys = new(
                    Field.List(job.AveragingKeys, "job.averaging_keys", MaxKeys, key => Field.Text(key, "job.averaging_keys"))),
                GivenKeys = job.KnowsGivenKeys ? new ValueList<string>(givenKeys) : null,
                CodeSha256 = Field.Text(job.CodeSha256, "job.code_sha256"),
                Runtime = Field.Text(job.Runtime, "job.runtime"),
                CodeTerms = CodeTerms.Of(job),
                StartSha256 = Field.Text(job.StartSha256, "job.start_sha256"),
                FrozenFingerprint = job.FrozenFingerprint,
                StartIsTrained = job.StartIsTrained,
                Plan = job.Plan,
                LeastUploadTime = job.LeastUploadMs == 0 ? null : Field.Milliseconds(job.LeastUploadMs, "job.least_upload_ms"),
            }
            : throw new WireFormatException($"job.tensors have {tensors.Length} values together, and job.dimension is {dimension}.");
    }

    private static TableTask Table(string text)
    {
        try
        {
            return TableTask.Parse(text);
        }
        catch (InvalidDataException e)
        {
            throw new WireFormatException($"job.table: {e.Message}");
        }
    }
}
