namespace DemoFl.Protocol;

/// <summary>Finds the sites that the sums over whole groups of two jobs can isolate together (promise P15).</summary>
/// <remarks>
/// Take the groups of both jobs as vertices, with one more for "not in that job", and each site as an edge between its two vertices. A
/// linear combination of sums gives each vertex a weight, and covers the sites whose ends differ. The fewest sites of a combination that
/// covers a given one are therefore a minimum cut between its ends, which by Menger's theorem is their number of edge-disjoint paths.
/// </remarks>
internal sealed class GroupCuts
{
    private const int Outside = 0;

    private readonly Dictionary<NodeId, (int First, int Second)> _ends = [];
    private readonly ILookup<int, int> _neighbours;

    public GroupCuts(SiteSet first, SiteSet second)
    {
        foreach (var (index, site) in first.Sites.Index())
        {
            _ends[site] = (1 + first.GroupAt(index), Outside);
        }

        foreach (var (index, site) in second.Sites.Index())
        {
            _ends[site] = (_ends.GetValueOrDefault(site).First, -1 - second.GroupAt(index));
        }

        var reversed = _ends.Values.Select(edge => (First: edge.Second, Second: edge.First));
        _neighbours = _ends.Values.Concat(reversed).ToLookup(edge => edge.First, edge => edge.Second);
    }

    /// <summary>The sites of all combinations that cover fewer than k.</summary>
    public IEnumerable<NodeId> Exposed(int k)
    {
        var parallel = _ends.GroupBy(site => site.Value, site => site.Key);
        return parallel.Where(edges => !HasPaths(edges.Key, k)).SelectMany(edges => edges);
    }

    /// <summary>Whether two vertices have so many edge-disjoint paths, by augmenting a flow (Ford and Fulkerson).</summary>
    private bool HasPaths((int From, int To) ends, int count)
    {
        var edges = _neighbours.SelectMany(vertex => vertex.Select(next => (vertex.Key, next)));
        var capacity = edges.CountBy(edge => edge).ToDictionary();
        return Enumerable.Range(0, count).All(_ => Augment(ends.From, visited: []));

        bool Augment(int vertex, HashSet<int> visited)
        {
            if (vertex == ends.To)
            {
                return true;
            }

            visited.Add(vertex);
            foreach (int next in _neighbours[vertex])
            {
                if (capacity[(vertex, next)] > 0 && !visited.Contains(next) && Augment(next, visited))
                {
                    capacity[(vertex, next)]--;
                    capacity[(next, vertex)]++;
                    return true;
                }
            }

            return false;
        }
    }
}
