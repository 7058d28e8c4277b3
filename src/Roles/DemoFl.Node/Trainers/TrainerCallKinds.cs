using DemoFl.Learning;
using DemoFl.V1;

namespace DemoFl.Node.Trainers;

/// <summary>Maps a <see cref="TrainerCallKind"/> to the flags and the stage of the trainer contract, which no other code reads.</summary>
internal static class TrainerCallKinds
{
    private const string MeansStage = "means";
    private const string VariancesStage = "variances";
    private const string GradientsStage = "gradients";
    private const string EvaluationStage = "evaluation";

    /// <summary>The kind of a job's main calls.</summary>
    public static TrainerCallKind FromWire(DescribeRequest job) =>
        job switch
        {
            { PerExample: true } => TrainerCallKind.Gradients,
            { OnlyEvaluates: true } => TrainerCallKind.Evaluate,
            _ => TrainerCallKind.Train,
        };

    /// <summary>The kind of one call.</summary>
    public static TrainerCallKind FromWire(TrainHeader call) =>
        call.Plan.Stage switch
        {
            MeansStage => TrainerCallKind.Means,
            VariancesStage => TrainerCallKind.Variances,
            GradientsStage => TrainerCallKind.Gradients,
            EvaluationStage when call.Job.OnlyEvaluates => TrainerCallKind.Evaluate,
            EvaluationStage => TrainerCallKind.Validate,
            _ => TrainerCallKind.Train,
        };

    /// <summary>States the kind of a job's main calls.</summary>
    public static void Put(DescribeRequest job, TrainerCallKind kind)
    {
        job.PerExample = kind == TrainerCallKind.Gradients;
        job.OnlyEvaluates = kind == TrainerCallKind.Evaluate;
    }

    /// <summary>The value of <see cref="LocalPlan.Stage"/>.</summary>
    public static string ToStage(this TrainerCallKind kind) =>
        kind switch
        {
            TrainerCallKind.Train => "",
            TrainerCallKind.Means => MeansStage,
            TrainerCallKind.Variances => VariancesStage,
            TrainerCallKind.Gradients => GradientsStage,
            TrainerCallKind.Validate or TrainerCallKind.Evaluate => EvaluationStage,
            _ => throw new ArgumentOutOfRangeException(nameof(kind)),
        };

    /// <summary>Whether the trainer answers with figures alone, and without a vector.</summary>
    public static bool IsEvaluation(this TrainerCallKind kind) => kind is TrainerCallKind.Validate or TrainerCallKind.Evaluate;
}
