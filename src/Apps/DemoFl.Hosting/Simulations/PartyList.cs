using System.Collections;
using DemoFl.Hosting.Runs;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Simulations;

/// <summary>
/// A simulation's parties under the names that a local run gives them. Numbered parties take no memory, so that a job with millions of
/// them begins, or is refused, at once.
/// </summary>
internal sealed class PartyList : IReadOnlyList<string>
{
    /// <summary>The lowest number that the name of a process has without a leading zero.</summary>
    private const int FirstUnpadded = 100;

    private readonly LocalIdentities _identities;
    private readonly IReadOnlyList<LocalParty> _given;
    private readonly int _processes;

    /// <summary>The given parties in the order of their names; null if the parties are numbered.</summary>
    private readonly int[]? _byName;
    private readonly Lazy<Dictionary<string, int>> _indexes;

    /// <param name="job">The job.</param>
    /// <param name="identities">Has the parties, or one for all, or none if the job's data is split.</param>
    public PartyList(JobValues job, LocalIdentities identities)
    {
        Count = job.Parties;
        _identities = identities;
        _given = identities.Parties;
        _processes = job.Processes;
        _byName = _given.Count == Count ? [.. Enumerable.Range(0, Count).OrderBy(NameOf, StringComparer.Ordinal)] : null;
        _indexes = new(() => Enumerable.Range(0, Count).ToDictionary(NameOf));
    }

    public int Count { get; }

    public string? FirstWithTrainer => _given.FirstOrDefault(party => party.Trainer is not null)?.Name;

    public string this[int index] => NameOf(index);

    public string NameOf(int party)
    {
        if (_given.Count > 0)
        {
            return _given.Count == Count ? _given[party].Name : LocalIdentities.ProcessName(party);
        }

        // The last process whose first party is not after this one.
        int process = (int)((((party + 1L) * _processes) - 1) / Count);
        var (first, count) = _identities.PartiesOf(process);
        return LocalIdentities.PartyName(process, party - first, count);
    }

    /// <summary>Null if no party has this name.</summary>
    public int? IndexOf(string name) => _indexes.Value.TryGetValue(name, out int party) ? party : null;

    /// <summary>The party's own table or trainer; null if it has a part of the job's data.</summary>
    public LocalParty? SourceOf(int party) => _given.Count == 0 ? null : _given[Math.Min(party, _given.Count - 1)];

    /// <summary>The party at a position in the ordinal order of the names, in which node-1000 precedes node-101.</summary>
    public int AtPosition(int position)
    {
        if (_byName is not null)
        {
            return _byName[position];
        }

        if (_given.Count > 0)
        {
            return PaddedAt(position, Count);
        }

        for (int rank = 0; ; rank++)
        {
            var (first, count) = _identities.PartiesOf(PaddedAt(rank, _processes));
            if (position < count)
            {
                return first + NumberAt(position, lowest: 1, highest: count) - 1;
            }

            position -= count;
        }
    }

    public IEnumerator<string> GetEnumerator() => Enumerable.Range(0, Count).Select(NameOf).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The index at a position among so many names of the form node-001.</summary>
    private static int PaddedAt(int position, int count) =>
        position + 1 < FirstUnpadded ? position : NumberAt(position + 1 - FirstUnpadded, FirstUnpadded, count) - 1;

    /// <summary>The number at a position in the ordinal order of their digits, among those from a power of ten on.</summary>
    private static int NumberAt(int position, int lowest, int highest)
    {
        long number = lowest;
        for (long ahead = position; ahead > 0; )
        {
            long withPrefix = CountWithPrefix(number, highest);
            bool isAmongThem = ahead < withPrefix;
            ahead -= isAmongThem ? 1 : withPrefix;
            number = isAmongThem ? number * 10 : number + 1;
        }

        return (int)number;
    }

    /// <summary>The count of the numbers that begin with these digits.</summary>
    private static long CountWithPrefix(long prefix, int highest)
    {
        long count = 0;
        for (long width = 1; prefix * width <= highest; width *= 10)
        {
            count += Math.Min(width, highest - (prefix * width) + 1);
        }

        return count;
    }
}
