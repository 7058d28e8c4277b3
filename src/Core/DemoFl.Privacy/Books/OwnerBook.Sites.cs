using System.Collections.Immutable;

namespace DemoFl.Privacy;

// The adoption of a set of sites. It is stored as an answer without columns.
internal sealed partial class OwnerBook
{
    /// <summary>The set of sites that the owner adopted last, as an <see cref="ExactAnswers.Group"/>; null if there is none.</summary>
    internal string? AdoptedGroup => Load().Answers.LastOrDefault(IsAdoption)?.Group;

    /// <summary>
    /// A set of sites whose difference from the earlier sets this instance's user checks itself, or null. The rules on rows still apply.
    /// </summary>
    internal string? CheckedGroup { get; set; }

    /// <summary>The exact answers with any set of sites.</summary>
    internal ImmutableArray<ExactAnswers> Answers => Load().Answers.RemoveAll(IsAdoption);

    /// <summary>Whether these answers are refused because of their set of sites.</summary>
    internal bool RefusesGroup(ExactAnswers answers) => RefusesGroup(answers, LoadUsable().Answers);

    /// <summary>Adopts a set of sites, and retires all others.</summary>
    internal void Adopt(string group)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var adoption = new ExactAnswers(group, Least: 0, ImmutableSortedDictionary<string, ColumnVersion>.Empty);
        WriteNext(log with { Answers = log.Answers.RemoveAll(IsAdoption).Add(adoption) });
        CheckedGroup = group;
    }

    internal static bool IsAdoption(ExactAnswers entry) => entry is { Least: 0, Columns.IsEmpty: true };

    private bool RefusesGroup(ExactAnswers answers, ImmutableArray<ExactAnswers> entries)
    {
        if (answers.Group == CheckedGroup)
        {
            return false;
        }

        bool isRetired = entries.LastOrDefault(IsAdoption) is { } adoption && adoption.Group != answers.Group;
        return isRetired || (entries.Any(entry => entry.Group != answers.Group) && !entries.Any(answers.AreIn));
    }
}
