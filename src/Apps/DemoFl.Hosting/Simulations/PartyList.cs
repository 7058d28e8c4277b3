using DemoFl.Hosting.Runs;
using DemoFl.Jobs;

namespace DemoFl.Hosting.Simulations;

/// <summary>A simulation's parties under the names that a local run gives them. Those that share one trainer take no memory.</summary>
internal sealed class PartyList
{
    /// <summary>The lowest number that a name has without a leading zero.</summary>
    private const int FirstUnpadded = 100;

    private readonly IReadOnlyList<LocalParty> _given;

    /// <summary>Null if the parties are numbered.</summary>
    private readonly string[]? _names;
    private readonly int[]? _byName;

    /// <param name="job">The job.</param>
    /// <param name="identities">Has the parties, or one for all, or none if the job's data is split.</param>
    public PartyList(JobValues job, LocalIdentities identities)
    {
        Count = job.Parties;
        _given = identities.Parties;
        if (_given.Count == 0)
        {
            _names = [.. Enumerable.Range(0, job.Processes).SelectMany(identities.NamesOf)];
        }
        else if (_given.Count == Count)
        {
            _names = [.. _given.Select(party => party.Name)];
        }

        _byName = _names is null ? null : [.. Enumerable.Range(0, Count).OrderBy(NameOf, StringComparer.Ordinal)];
    }

    public int Count { get; }

    public string? FirstWithTrainer => _given.FirstOrDefault(party => party.Trainer is not null)?.Name;

    public string NameOf(int party) => _names?[party] ?? LocalIdentities.ProcessName(party);

    /// <summary>The party's own table or trainer; null if it has a part of the job's data.</summary>
    public LocalParty? SourceOf(int party) => _given.Count == 0 ? null : _given[Math.Min(party, _given.Count - 1)];

    /// <summary>The party at a position in the ordinal order of the names, in which node-1000 precedes node-101.</summary>
    public int AtPosition(int position)
    {
        if (_byName is not null)
        {
            return _byName[position];
        }

        if (position + 1 < FirstUnpadded)
        {
            return position;
        }

        long number = FirstUnpadded;
        for (long ahead = position + 1 - FirstUnpadded; ahead > 0; )
        {
            long withPrefix = CountWithPrefix(number);
            bool isAmongThem = ahead < withPrefix;
            ahead -= isAmongThem ? 1 : withPrefix;
            number = isAmongThem ? number * 10 : number + 1;
        }

        return (int)number - 1;
    }

    /// <summary>The number of parties whose numbers begin with these digits.</summary>
    private long CountWithPrefix(long prefix)
    {
        long count = 0;
        for (long width = 1; prefix * width <= Count; width *= 10)
        {
            count += Math.Min(width, Count - (prefix * width) + 1);
        }

        return count;
    }
}
