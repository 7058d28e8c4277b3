using DemoFl.Learning;
using DemoFl.Protocol;

namespace DemoFl.Rounds;

/// <summary>
/// A task, coordinator side: defines each round's request and processes its aggregate. All state needed to resume is in the
/// <see cref="SubjectState"/>, which the coordinator stores; equal states give equal results in any process. Calls are not concurrent,
/// except for <see cref="Show"/>.
/// </summary>
internal interface IRoundSubject
{
    /// <summary>
    /// The task's name, in lower-case letters, digits and hyphens. Parties select a handler by it; owners list it in <c>--allow</c>.
    /// </summary>
    string Name { get; }

    /// <summary>Decides the run's next step from this state.</summary>
    NextStep Next(SubjectState state);

    /// <summary>Computes the next state from a committed round's aggregate.</summary>
    /// <exception cref="UnusableSumException">The aggregate is unusable, and the round is aborted.</exception>
    SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum);

    /// <summary>Builds the user-facing report of a state. May be slow: the next round does not wait for it.</summary>
    SubjectReport Show(SubjectState state);

    /// <summary>The progress of a state in the task's own unit; null to count protocol rounds. Thread-safe.</summary>
    TaskProgress? ProgressOf(SubjectState state) => null;

    /// <summary>The task for a job whose author has set only these keys. A server's stored settings include the defaults.</summary>
    internal IRoundSubject WithGivenKeys(IReadOnlyList<string> keys) => this;

    /// <summary>The task for a run in which one user holds all the data.</summary>
    internal IRoundSubject ForLocalRun() => this;
}
