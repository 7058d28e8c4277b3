using DemoFl.Learning;
using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Trees;

/// <summary>Refuses a run whose stored state has <see cref="EarlierTrees"/>, because parties now bin and draw rows differently.</summary>
/// <param name="run">Any kind of trees.</param>
internal sealed class StoredTreeRun(IRoundSubject run) : IRoundSubject
{
    public IRoundSubject Run => run;

    public string Name => run.Name;

    /// <exception cref="InvalidDataException">The state has fixed bins. Ending the run would mark a finished one as failed.</exception>
    public NextStep Next(SubjectState state) =>
        IsEarlier(state)
            ? throw new InvalidDataException(
                "These trees began with the fixed bins of DemoFl 0.3.0 or earlier, and cannot grow further. The trees so far are kept. "
                    + "Start the job again with job retry, or in a new folder."
            )
            : run.Next(state);

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) => run.Take(state, order, sum);

    public SubjectReport Show(SubjectState state) => IsEarlier(state) ? new SubjectReport() : run.Show(state);

    public TaskProgress? ProgressOf(SubjectState state) => IsEarlier(state) ? null : run.ProgressOf(state);

    /// <summary>A <see cref="TreeState"/> was parsed as today's log, and needs no second look in every round.</summary>
    private static bool IsEarlier(SubjectState state) => state is not TreeState && EarlierTrees.AreIn(state.Content);
}
