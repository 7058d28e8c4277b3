using System.Collections.Immutable;
using DemoFl.Protocol;

namespace DemoFl.Ledger;

/// <summary>Pending contributions for the next block, and for later blocks from peers that are ahead. Thread-safe.</summary>
internal sealed class VectorPool
{
    /// <summary>Contributions kept per author, each for a different block. The oldest is evicted first.</summary>
    private const int Most = 4;

    /// <summary>Number of recent blocks remembered in order to reject late contributions.</summary>
    private const int MostPast = 100;

    private readonly Lock _gate = new();
    private readonly Queue<Hash256> _past = new();
    private readonly Dictionary<string, List<(Hash256 Last, Contribution Vector)>> _vectors = new(StringComparer.Ordinal);
    private readonly HashSet<(Hash256 Last, string Author)> _own = [];

    /// <summary>Adds a contribution; false if its author already has one for that block, or the block is committed.</summary>
    public bool Add(Hash256 last, Contribution vector)
    {
        lock (_gate)
        {
            if (!_vectors.TryGetValue(vector.Author, out var own))
            {
                own = [];
                _vectors.Add(vector.Author, own);
            }

            if (own.Exists(v => v.Last == last) || _past.Contains(last))
            {
                return false;
            }

            own.Add((last, vector));
            if (own.Count > Most)
            {
                own.RemoveAt(0);
            }

            return true;
        }
    }

    /// <summary>Marks a contribution as this party's own.</summary>
    public void Own(Hash256 last, Contribution vector)
    {
        lock (_gate)
        {
            _own.Add((last, vector.Author));
        }
    }

    /// <summary>Drops the contributions for a parent whose successor is committed.</summary>
    public void Forget(Hash256 last)
    {
        lock (_gate)
        {
            foreach (var (author, own) in _vectors.ToArray())
            {
                _own.Remove((last, author));
                if (own.RemoveAll(v => v.Last == last) > 0 && own.Count == 0)
                {
                    _vectors.Remove(author);
                }
            }

            _past.Enqueue(last);
            if (_past.Count > MostPast)
            {
                _past.Dequeue();
            }
        }
    }

    /// <summary>Whether a contribution for the block after the given parent is still needed.</summary>
    /// <param name="last">The parent.</param>
    /// <param name="vector">Its hash, which can recur with another author or parent.</param>
    /// <param name="holder">Its author's index; null if unknown.</param>
    public bool Lacks(Hash256 last, Hash256 vector, int? holder)
    {
        lock (_gate)
        {
            if (_past.Contains(last))
            {
                return false;
            }

            var known = WithHash(vector).Where(v => v.Last == last);
            return !known.Any(v => holder is null || v.Vector.Holder == holder);
        }
    }

    /// <summary>
    /// Contributions for the block after this parent, in block order. Under pseudonyms, the largest group with one issuer key.
    /// </summary>
    public ImmutableArray<Contribution> For(Hash256 last)
    {
        var all = AllFor(last);
        if (all.All(c => c.By is null))
        {
            return [.. all];
        }

        var byIssuerKey = all.GroupBy(c => Convert.ToHexString(c.By!.Round.PublicKey.Span));
        var largestFirst = byIssuerKey.OrderByDescending(g => g.Count()).ThenBy(g => g.Key, StringComparer.Ordinal);
        return [.. largestFirst.First()];
    }

    /// <summary>
    /// This party's contributions for the block after this parent. Under pseudonyms there may be several with the same vector.
    /// </summary>
    public ImmutableArray<Contribution> OwnFor(Hash256 last)
    {
        var all = AllFor(last);
        lock (_gate)
        {
            return [.. all.Where(c => _own.Contains((last, c.Author)))];
        }
    }

    /// <summary>Finds a contribution by hash; null if absent. Of equal ones it prefers this party's latest, which it offered.</summary>
    public Contribution? Find(Hash256 vector)
    {
        lock (_gate)
        {
            return WithHash(vector).OrderBy(v => _own.Contains((v.Last, v.Vector.Author))).LastOrDefault().Vector;
        }
    }

    private IEnumerable<(Hash256 Last, Contribution Vector)> WithHash(Hash256 hash) =>
        _vectors.Values.SelectMany(v => v).Where(v => v.Vector.Hash == hash);

    private Contribution[] AllFor(Hash256 last)
    {
        lock (_gate)
        {
            var byAuthor = _vectors.OrderBy(author => author.Key, StringComparer.Ordinal);
            var found = byAuthor.Select(author => author.Value.Find(own => own.Last == last).Vector);
            return [.. found.OfType<Contribution>()];
        }
    }
}
