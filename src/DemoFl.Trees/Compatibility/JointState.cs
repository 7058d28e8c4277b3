using DemoFl.Learning;

namespace DemoFl.Trees;

/// <summary>Committed state of a coopetitive tree run, with its log parsed once.</summary>
internal sealed class JointState(byte[] lines, JointProgress progress) : SubjectState(lines)
{
    public JointProgress Progress => progress;

    /// <summary>Returns the state itself if it is already parsed, and parses it otherwise.</summary>
    /// <exception cref="InvalidDataException">The state is not of a coopetitive tree run.</exception>
    public static JointState Of(SubjectState state) =>
        state as JointState ?? new JointState(state.Content.ToArray(), JointProgress.Read(state.Content));

    /// <summary>The state after appending a line.</summary>
    /// <exception cref="InvalidDataException">The line does not continue this log.</exception>
    public JointState With(byte[] line) => new([.. Content.Span, .. line], progress.And(line));
}
