using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Trees;

/// <summary>Ends a run whose stored state has <see cref="EarlierTrees"/>, because parties now bin and draw rows differently.</summary>
/// <param name="run">Any kind of trees.</param>
internal sealed class StoredTreeRun(IRoundSubject run) : IRoundSubject
{
    private static readonly NextStep.End Refusal = new(
        false,
        "these trees began with the fixed bins of DemoFl 0.3.0 or earlier, and cannot grow further. The trees so far are kept. "
            + "Start the job again with job retry, or in a new folder"
    );

    public IRoundSubject Run => run;

    public string Name => run.Name;

    public NextStep Next(SubjectState state) => EarlierTrees.AreIn(state.Content) ? Refusal : run.Next(state);

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) => run.Take(state, order, sum);

    public SubjectReport Show(SubjectState state) => EarlierTrees.AreIn(state.Content) ? new SubjectReport() : run.Show(state);

    public TaskProgress? ProgressOf(SubjectState state) => EarlierTrees.AreIn(state.Content) ? null : run.ProgressOf(state);
}
