namespace DemoFl.Simulation;

/// <summary>All sums of a run as one linear system, in which a party's input is the same in every round.</summary>
internal sealed class RunView
{
    private readonly List<HashSet<NodeId>> _sums = [];

    public void Add(HashSet<NodeId> sum)
    {
        if (!_sums.Exists(sum.SetEquals))
        {
            _sums.Add(sum);
        }
    }

    /// <summary>The parties that <see cref="Isolates"/> can hold for: no combination separates parties with equal columns.</summary>
    public NodeId[] Candidates(int k) =>
        [
            .. _sums
                .SelectMany(sum => sum)
                .Distinct()
                .GroupBy(party => string.Concat(_sums.Select(sum => sum.Contains(party) ? '1' : '0')))
                .Where(alike => alike.Count() < k)
                .SelectMany(alike => alike),
        ];

    /// <summary>Whether a combination of the sums covers this party, and fewer than k in all.</summary>
    public bool Isolates(NodeId party, int k)
    {
        NodeId[] others = [.. Candidates(k).Where(other => other != party)];
        return Subsets(others, Math.Min(k - 2, others.Length)).Any(subset => IsDeterminedWithin([party, .. subset], party));
    }

    private static IEnumerable<NodeId[]> Subsets(NodeId[] from, int size) =>
        size == 0
            ?
            [
                [],
            ]
            : from.SelectMany((first, index) => Subsets(from[(index + 1)..], size - 1).Select(rest => rest.Prepend(first).ToArray()));

    /// <summary>The inputs of all other parties must cancel, like masks.</summary>
    private bool IsDeterminedWithin(NodeId[] parties, NodeId party)
    {
        var view = new LinearView();
        foreach (var sum in _sums)
        {
            view.Learn(sum.Intersect(parties).Select(p => ((object)p, 1)), sum.Except(parties).Select(p => ((object)p, 1)));
        }

        return view.OfInputsAlone().Exists(combination => combination.ContainsKey(party));
    }
}
