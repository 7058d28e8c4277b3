using DemoFl.Learning;

namespace DemoFl.Coordinator.Compatibility;

/// <summary>
/// Released nodes, and programs that read <c>Job.Parameters</c>, expect tensors of every job. A job without weights gives them one tensor
/// that is as long as its longest answer.
/// </summary>
internal static class AnswerTensor
{
    public static ParameterLayout Of(int longestAnswer) => new([new TensorShape("answer", [longestAnswer])]);

    /// <summary>The tensors for a message or file that must list some: the job's weights, or else that one tensor.</summary>
    public static ParameterLayout OrWeightsOf(Job job) => job.Parameters;
}
