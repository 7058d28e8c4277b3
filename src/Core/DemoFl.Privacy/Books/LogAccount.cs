using System.Collections.Immutable;
using System.Security.Cryptography;

namespace DemoFl.Privacy;

/// <summary>
/// The spending that was charged to one disclosure log itself. A log lists the accounts that it has inherited, so that each charge counts
/// once, however often and by whichever route the logs meet again.
/// </summary>
/// <param name="Id">A hash of that log's signing key.</param>
/// <param name="Entries">Its number of entries, which tells the newer of two versions.</param>
/// <param name="Spent">Its spending up to then.</param>
internal sealed record LogAccount(ulong Id, int Entries, ImmutableArray<PrivacySpending> Spent)
{
    /// <summary>A log with the spending of another, and with its answers if their salts are equal; null if it has all that.</summary>
    /// <param name="heir">The log; null if there is none yet.</param>
    /// <param name="earlier">The other log.</param>
    public static DisclosureLogFile? Merge(DisclosureLogFile? heir, DisclosureLogFile earlier)
    {
        if (heir is null or { Marks: [], Inherited: [] })
        {
            // The key keeps sketches comparable and noise sticky. With the same signer, leaders would take one log for a stale copy.
            heir = DisclosureLogFile.Create() with { Key = earlier.Key, IsOutdated = earlier.IsOutdated };
        }

        var own = Of(heir);
        var other = Of(earlier);
        int common = heir.Marks.AsSpan().CommonPrefixLength(earlier.Marks.AsSpan());
        if (other.Id == own.Id && common < other.Entries)
        {
            if (common == own.Entries)
            {
                return Merge(earlier, heir) ?? earlier;
            }

            // Copies of one log have diverged. Their common spending is not known, and counts twice.
            other = other with { Id = earlier.Marks[common] };
        }

        var accounts = heir.Inherited.ToDictionary(account => account.Id);
        var newer = earlier
            .Inherited.Add(other)
            .Where(a => a.Id != own.Id && a.Entries > (accounts.GetValueOrDefault(a.Id)?.Entries ?? 0))
            .ToList();
        if (newer is [])
        {
            return null;
        }

        newer.ForEach(account => accounts[account.Id] = account);
        var merged = heir with { Inherited = [.. accounts.Values], Spent = Sum(own.Spent, accounts.Values, sign: 1) };
        merged = merged with { Projects = ProjectUse.Merge(heir.Projects, earlier.Projects) };
        if (!heir.HasKeyOf(earlier))
        {
            return merged;
        }

        // A log has one adopted set of sites. A retired one that stayed in it would be passed on, and adopted again.
        var answers = earlier.Answers.Any(OwnerBook.IsAdoption) ? heir.Answers.RemoveAll(OwnerBook.IsAdoption) : heir.Answers;
        return merged with
        {
            Noised = [.. heir.Noised.Union(earlier.Noised)],
            Bins = [.. heir.Bins.Union(earlier.Bins)],
            Answers = Union(answers, earlier.Answers),
            Samples = Union(heir.Samples, earlier.Samples),
        };
    }

    private static LogAccount Of(DisclosureLogFile log) =>
        new(BitConverter.ToUInt64(SHA256.HashData(log.Signer)), log.Marks.Length, Sum(log.Spent, log.Inherited, sign: -1));

    private static ImmutableArray<PrivacySpending> Sum(ImmutableArray<PrivacySpending> total, IEnumerable<LogAccount> accounts, int sign)
    {
        foreach (var spending in accounts.SelectMany(account => account.Spent))
        {
            total = (spending with { Times = sign * spending.Times }).AddedTo(total);
        }

        return total.RemoveAll(spending => spending.Times == 0);
    }

    private static ImmutableArray<ExactAnswers> Union(ImmutableArray<ExactAnswers> own, ImmutableArray<ExactAnswers> others) =>
        own.AddRange(others.Where(answers => !own.Any(answers.AreIn)));
}
