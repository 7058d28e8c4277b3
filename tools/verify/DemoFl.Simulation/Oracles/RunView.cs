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
    public NodeId[] Candidates(int k)
    {
        var parties = _sums.SelectMany(sum => sum).Distinct();
        var smallGroups = parties.GroupBy(ColumnOf).Where(alike => alike.Count() < k);
        return [.. smallGroups.SelectMany(alike => alike)];
    }

    /// <summary>Whether a combination of the sums covers this party, and fewer than k in all.</summary>
    public bool Isolates(NodeId party, int k)
    {
        NodeId[] others = [.. Candidates(k).Where(other => other != party)];
        return Subsets(others, Math.Min(k - 2, others.Length)).Any(subset => IsDeterminedWithin([party, .. subset], party));
    }

    /// <summary>A party's column in the system: for each sum, 1 if the party is in it.</summary>
    private string ColumnOf(NodeId party) => string.Concat(_sums.Select(sum => sum.Contains(party) ? '1' : '0'));

    private static IEnumerable<NodeId[]> Subsets(NodeId[] from, int size)
    {
        if (size == 0)
        {
            yield return [];
            yield break;
        }

        for (int first = 0; first < from.Length; first++)
        {
            foreach (var rest in Subsets(from[(first + 1)..], size - 1))
            {
                yield return [from[first], .. rest];
            }
        }
    }

    /// <summary>The inputs of all other parties must cancel, like masks.</summary>
    private bool IsDeterminedWithin(NodeId[] parties, NodeId party)
    {
        var view = new LinearView();
        foreach (var sum in _sums)
        {
            var inputs = sum.Intersect(parties).Select(p => ((object)p, 1));
            var masks = sum.Except(parties).Select(p => ((object)p, 1));
            view.Learn(inputs, masks);
        }

        return view.OfInputsAlone().Exists(combination => combination.ContainsKey(party));
    }
}
