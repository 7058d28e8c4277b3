using DemoFl.Protocol;
using DemoFl.Rounds;

namespace DemoFl.Analytics;

/// <summary>Coordinator side of a <see cref="PrivateQuery"/>: a dry run, then one sum to which every leader adds noise.</summary>
internal sealed class PrivateQueryRun(PrivateQuery query, NoiseTerms noise) : IRoundSubject
{
    public string Name => query.Subject;

    public int Length { get; } = new PrivateQueryLayout(query).Parts.Length;

    public NextStep Next(SubjectState state)
    {
        if (PrivateQuery.In(state.Content) is { Sum: not null } done)
        {
            return new NextStep.End(true, $"about {new PrivateEstimates(done).Rows.Value:N0} rows counted");
        }

        var terms = new SubjectTerms(Name, state.Hash, Length) { Noise = noise };
        var overBudget = new NextStep.End(false, "a round was lost, and repeating it would exceed the job's epsilon; start a new query");
        var expiry = new Expiry(new Round((ulong)noise.Rounds), overBudget);
        return new NextStep.Ask(new SubjectQuestion(terms) { Until = expiry });
    }

    public SubjectStep Take(SubjectState state, RoundOrder order, RoundSum sum)
    {
        var before = PrivateQuery.In(state.Content);
        var after = before with { Sites = sum.Parties, Sum = before.Sites == 0 ? null : sum.Integers() };
        return new SubjectStep(after.ToState(), new RoundTotals(0, 0, 0, 0, 0));
    }

    public SubjectReport Show(SubjectState state) => new();
}
