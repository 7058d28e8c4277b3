using DemoFl.Analytics.Disclosure;
using DemoFl.Consent;
using DemoFl.Protocol;
using DemoFl.Relay;
using DemoFl.Reporting;
using DemoFl.Rounds;

namespace DemoFl.Jobs;

/// <summary>
/// The job that brings a project before its owners. A node joins it once its owner has approved the project, so the job succeeds when all
/// have. A service stores, replicates and backs up the terms as this job's input.
/// </summary>
internal sealed class ProposalTask : QueryTask
{
    public const string HasItsCommand = "task is project. Propose a project with `demofl project propose` instead.";

    public override string Name => ProjectTerms.Key;

    public override string Guide => "guides/projects.md";

    public override IReadOnlyList<JobSetting> Settings => [];

    public override IReadOnlyList<KeyGroup> Groups => [];

    public override IReadOnlyList<string> KeysInState => [];

    public override IReadOnlyList<string> RequiredKeys => [];

    public override IEnumerable<PartyHandler> Handlers => [new(Name, Name, _ => new ProposalRound())];

    public override string? KeyObjection(JobValues values) => values.IsInProject() ? base.KeyObjection(values) : HasItsCommand;

    public override Job Create(JobValues values)
    {
        var begin = new SubjectState(new byte[] { ProposalRound.Proposed });
        return JobFactory.Make(values, new ProposalRound(), begin, ProposalRound.Length, rounds: 1, Name, Attempts);
    }

    public override TaskResult Result(string checkpoint) =>
        new("Project", Tables: []) { Notes = ["Every site has approved the project. See its limits with `demofl project show`."] };

    /// <summary>Both sides of one round of zeros.</summary>
    private sealed class ProposalRound : IRoundSubject, IPartySubject
    {
        public const int Length = 1;
        public const byte Proposed = 0;

        private const byte Approved = 1;

        public string Name => ProjectTerms.Key;

        public NextStep Next(SubjectState state) =>
            state.Content.Span[0] == Approved
                ? new NextStep.End(true, "every site has approved the project")
                : new NextStep.Ask(QueryLevels.Question(Name, state, Length, parties: []));

        public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum) =>
            new(new SubjectState(new byte[] { Approved }), new RoundTotals(0, 0, 0, 0, 0));

        public SubjectReport Show(SubjectState state) => new();

        public string? Objection(RoundOrder order) => order.Length == Length ? null : "a proposal's round asks for one zero";

        public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
            Task.FromResult<PartyAnswer>(new BlankAnswer());

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }
}
