using DemoFl.Protocol;

namespace DemoFl.Wire;

/// <summary>
/// Converts task round requests to and from the wire format. <see cref="RoundSpecs"/> does so for a <see cref="RoundSpec"/>.
/// </summary>
internal static class SubjectOrders
{
    private const int MaxSubjectLength = 64;

    /// <summary>Maximum standard deviation of the discrete Gaussian sampler.</summary>
    private const double MostDeviation = 1L << 31;

    /// <summary>Encodes a round request with the coordinator's signature.</summary>
    public static V1.SubjectOrder ToWire(SubjectOrder value, ReadOnlyMemory<byte> signature) =>
        new()
        {
            Run = Field.Of(value.Run),
            Round = value.Round.Value,
            Subject = value.Terms.Subject,
            Content = Field.Of(value.Content),
            Length = (uint)value.Length,
            Contributors = ContributorCounts.ToWire(value.Terms.Contributors),
            RingBits = (uint)value.RingBits,
            Layout = (V1.Layout)value.Layout,
            Participants = { value.Participants.Select(Field.Of) },
            KMin = (uint)value.KMin,
            UploadDeadlineMs = (ulong)value.UploadDeadline.TotalMilliseconds,
            CloseDeadlineMs = (ulong)value.CloseDeadline.TotalMilliseconds,
            Signature = Field.Of(signature),
            Noise = ToWire(value.Noise),
            Checksum = value.HasChecksum,
            FixedParties = value.HasFixedParties,
            Groups = { value.Groups.Select(group => (uint)group) },
            CodeTerms = CodeTerms.ToWire(value.CodeTerms),
            Path = (V1.SumPath)value.Path,
        };

    /// <summary>Encodes differential privacy parameters; null for none.</summary>
    public static V1.NoiseTerms? ToWire(NoiseTerms? value) =>
        value is null
            ? null
            : new()
            {
                Deviation = value.Deviation,
                Rounds = (uint)value.Rounds,
                Clip = value.Clip,
                Unit = (uint)value.Unit,
                Middles = (uint)value.Middles,
                Plan = value.Plan is { } plan ? ToWire(plan, value.SampleRate) : null,
            };

    /// <summary>Decodes differential privacy parameters; null for none.</summary>
    /// <exception cref="WireFormatException">A field is out of its bounds.</exception>
    public static NoiseTerms? FromWire(V1.NoiseTerms? value)
    {
        if (value is null)
        {
            return null;
        }

        if (!Enum.IsDefined((PrivacyUnit)value.Unit))
        {
            throw new WireFormatException($"noise.unit {value.Unit} is not known.");
        }

        uint deviation = (uint)Field.Between(value.Deviation, "noise.deviation", 1, MostDeviation);
        int rounds = Field.Int(value.Rounds, "noise.rounds", int.MaxValue);
        double clip = Field.Between(value.Clip, "noise.clip", 1e-9, 1e9);
        return new NoiseTerms(deviation, rounds, clip, (PrivacyUnit)value.Unit)
        {
            Middles = Field.Int(value.Middles, "noise.middles", int.MaxValue),
            Plan = value.Plan is null ? null : FromWire(value.Plan),
            SampleRate = Field.Between(value.Plan?.SampleRate ?? 1, "noise.plan.sample_rate", NoiseTerms.MinSampleRate, 1),
        };
    }

    /// <summary>Decodes a round request; the caller verifies the signature.</summary>
    /// <exception cref="WireFormatException">A field is out of its bounds.</exception>
    public static SubjectOrder FromWire(V1.SubjectOrder value)
    {
        if (
            !Enum.IsDefined((Layout)value.Layout)
            || value.RingBits is not (16 or 32 or 64)
            || (value.Noise is not null && value.RingBits != 64)
        )
        {
            throw new WireFormatException($"subject_order: there is no layout {value.Layout}, or no ring of {value.RingBits} bits for it.");
        }

        var run = Field.Run(value.Run, "subject_order.run");
        var round = Field.Round(value.Round, "subject_order.round");
        var terms = TermsIn(value);
        const string Participants = "subject_order.participants";
        var parties = Field.List(value.Participants, Participants, WireLimits.MaxParties, id => Field.Node(id, Participants));
        int kMin = Field.Int(value.KMin, "subject_order.k_min", WireLimits.MaxParties);
        var uploadDeadline = Field.Milliseconds(value.UploadDeadlineMs, "subject_order.upload_deadline_ms");
        var closeDeadline = Field.Milliseconds(value.CloseDeadlineMs, "subject_order.close_deadline_ms");
        return new SubjectOrder(run, round, terms, (Layout)value.Layout, parties, kMin, uploadDeadline, closeDeadline)
        {
            HasChecksum = value.Checksum,
            HasFixedParties = value.FixedParties,
            Groups = RoundSpecs.Groups(value.Groups, "subject_order.groups"),
            CodeTerms = CodeTerms.FromWire(value.CodeTerms, "subject_order.code_terms"),
            Path = Field.Path(value.Path, "subject_order.path"),
        };
    }

    /// <summary>Validates a task name: lower-case letters, digits and hyphens.</summary>
    /// <exception cref="WireFormatException">The name is invalid.</exception>
    public static string Name(string value, string field)
    {
        bool hasValidLength = value.Length is > 0 and <= MaxSubjectLength;
        if (!hasValidLength || !value.All(IsAllowed))
        {
            throw new WireFormatException($"{field} is not a valid task name.");
        }

        return value;

        static bool IsAllowed(char c) => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-';
    }

    /// <summary>Stores the round request in a closing record.</summary>
    public static void Put(V1.RoundClosing closing, RoundOrder order)
    {
        closing.Spec = order is RoundSpec training ? RoundSpecs.ToWire(training, default) : null;
        closing.Order = order is SubjectOrder other ? ToWire(other, default) : null;
    }

    /// <summary>Reads the round request from a closing record; null if it has none.</summary>
    /// <exception cref="WireFormatException">A field is out of its bounds.</exception>
    public static RoundOrder? In(V1.RoundClosing closing)
    {
        if (closing.Order is { } other)
        {
            return FromWire(other);
        }

        return closing.Spec is { } training ? RoundSpecs.FromWire(training) : null;
    }

    private static SubjectTerms TermsIn(V1.SubjectOrder value)
    {
        string subject = Name(value.Subject, "subject_order.subject");
        var content = Field.Hash(value.Content, "subject_order.content");
        int length = (int)Field.Between(value.Length, "subject_order.length", 1, RoundSpec.MaxDimension);
        return new SubjectTerms(subject, content, length, (int)value.RingBits)
        {
            Noise = FromWire(value.Noise),
            Contributors = ContributorCounts.FromWire(value.Contributors),
        };
    }

    private static V1.TrainerPlan ToWire(TrainerPlan plan, double sampleRate) =>
        new()
        {
            Epochs = (uint)plan.Epochs,
            BatchSize = (uint)plan.BatchSize,
            LearningRate = plan.LearningRate,
            Momentum = plan.Momentum,
            WeightDecay = plan.WeightDecay,
            Proximal = plan.Proximal,
            Config = plan.Config,
            SampleRate = sampleRate,
        };

    private static TrainerPlan FromWire(V1.TrainerPlan plan)
    {
        int epochs = Field.Int(plan.Epochs, "noise.plan.epochs", 100_000);
        int batchSize = Field.Int(plan.BatchSize, "noise.plan.batch_size", 1_000_000);
        double learningRate = Field.Finite(plan.LearningRate, "noise.plan.learning_rate");
        double momentum = Field.Finite(plan.Momentum, "noise.plan.momentum");
        double weightDecay = Field.Finite(plan.WeightDecay, "noise.plan.weight_decay");
        double proximal = Field.Between(plan.Proximal, "noise.plan.proximal", 0, TrainingPlan.MaxProximal);
        return new TrainerPlan(epochs, batchSize, learningRate, momentum, weightDecay, proximal)
        {
            Config = Field.Text(plan.Config, "noise.plan.config"),
        };
    }
}
