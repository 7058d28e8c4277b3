namespace DemoFl.Simulation;

/// <summary>
/// P4 across an overflow and its repeat. <see cref="RoundViews"/> shows that a round reveals only its sum. This oracle shows that an
/// overflowed sum is uniform, and that it determines no party's value together with a readable sum of updates of the same model.
/// </summary>
internal sealed class OverflowViews(Tally tally)
{
    private readonly List<Sum> _sums = [];

    /// <summary>Records a revealed sum by its honest parties' answers.</summary>
    public void Add(RoundSpec spec, ExactAnswer[] answers)
    {
        if (!_sums.Exists(sum => sum.Answers.SequenceEqual(answers)))
        {
            _sums.Add(new Sum(spec, answers, answers.Any(answer => answer.Update.Exceeds(spec))));
        }
    }

    public void Check()
    {
        foreach (var overflowed in _sums.Where(sum => sum.Overflows))
        {
            foreach (var repeat in _sums.Where(sum => !sum.Overflows && sum.Spec.Content == overflowed.Spec.Content))
            {
                tally.Count("views of an overflow and its repeat");
                RequireNothingNew(overflowed, repeat);
            }

            for (int word = 0; word < ExactAnswer.SecretWords; word++)
            {
                Promise.Require(
                    overflowed.Answers.Any(answer => answer.IsRandom(word)),
                    $"P4: round {overflowed.Spec.Round} overflows, and word {word} of its sum is not uniform"
                );
            }
        }
    }

    private static void RequireNothingNew(Sum overflowed, Sum repeat)
    {
        for (int word = 0; word < ExactAnswer.SecretWords; word++)
        {
            // The repeat alone determines a party if all its other parties are corrupt.
            object? party = Determined(word, overflowed, repeat).Except(Determined(word, repeat)).FirstOrDefault();
            Promise.Require(
                party is null,
                $"P4: the sums of rounds {overflowed.Spec.Round} and {repeat.Spec.Round} determine word {word} of the update of {party}"
            );
        }
    }

    /// <summary>The parties whose value follows from the sums. A word that is neither random nor the input counts as known.</summary>
    private static IEnumerable<object> Determined(int word, params Sum[] sums)
    {
        var view = new LinearView();
        foreach (var sum in sums)
        {
            var inputs = sum.Answers.Where(answer => answer.IsInput(word));
            var pads = sum.Answers.Where(answer => answer.IsRandom(word));
            var inputTerms = inputs.Select(answer => ((object)answer.Party.Name, 1));
            var padTerms = pads.Select(answer => ((object)answer, 1));
            view.Learn(inputTerms, padTerms);
        }

        return view.OfInputsAlone().Where(combination => combination.Count == 1).Select(combination => combination.Keys.Single());
    }

    private sealed record Sum(RoundSpec Spec, ExactAnswer[] Answers, bool Overflows);
}
