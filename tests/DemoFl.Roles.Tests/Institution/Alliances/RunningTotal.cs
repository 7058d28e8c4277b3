using System.Text;

namespace DemoFl.Institution.Tests.Alliances;

/// <summary>A task whose state is text, which grows by each round's sum.</summary>
internal sealed class RunningTotal(int rounds) : IRoundSubject
{
    public const string Subject = "running-total";

    public string Name => Subject;

    public int Rounds { get; set; } = rounds;

    public bool Succeeds { get; set; } = true;

    public NextStep Next(SubjectState state) =>
        state.Content.Span.Count((byte)'+') >= Rounds
            ? new NextStep.End(Succeeds, "summed")
            : new NextStep.Ask(new SubjectQuestion(new SubjectTerms(Subject, state.Hash, 1)));

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        string text = $"{Encoding.UTF8.GetString(state.Content.Span)}+{sum.Integers()[0]}";
        return new SubjectStep(new SubjectState(Encoding.UTF8.GetBytes(text)), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();

    internal sealed class Party(long value) : IPartySubject
    {
        public string? Objection(RoundOrder order) => null;

        public Task<PartyAnswer> AnswerAsync(RoundOrder order, IRoundContent content, CancellationToken cancellation) =>
            Task.FromResult<PartyAnswer>(new ExactAnswer([value]));

        public void Committed(RoundOrder order, int parties, RoundTotals totals) { }
    }
}
