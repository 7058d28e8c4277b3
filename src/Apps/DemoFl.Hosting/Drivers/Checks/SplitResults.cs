using DemoFl.JobCode;
using DemoFl.Rounds.Functions;

namespace DemoFl.Hosting.Drivers;

/// <summary>A function's results on a <see cref="SampleSplit"/>. Its two parts run under the names of two sites.</summary>
internal sealed record SplitResults(SampleSplit Split, Trial Whole, Trial First, Trial Second)
{
    /// <summary>The seeds that the code has given to its generators at both sites.</summary>
    public string[] SharedSeeds => [.. First.Seeds.Intersect(Second.Seeds)];

    /// <summary>Null if the function fails on one of the three tables.</summary>
    /// <param name="split">The tables.</param>
    /// <param name="trials">The function.</param>
    /// <param name="salt">Each number gives other sites' names and seeds.</param>
    /// <inheritdoc cref="Trials.RunAsync" path="/exception"/>
    public static async Task<SplitResults?> OfAsync(SampleSplit split, Trials trials, int salt = 0)
    {
        if (await trials.RunAsync(RunOn(split.Whole, "whole")) is not { } whole)
        {
            return null;
        }

        var first = await trials.RunAsync(RunOn(split.First, "first"));
        var second = await trials.RunAsync(RunOn(split.Second, "second"));
        return first is null || second is null ? null : new SplitResults(split, whole, first, second);

        SampleRun RunOn(TableValue rows, string site) =>
            trials.Fresh with
            {
                Table = rows,
                Site = $"{site} {salt}",
                WatchesSeeds = true,
                Salt = salt,
            };
    }

    /// <summary>The entries that differ from another run's on any of the three tables.</summary>
    public string[] DifferingFrom(SplitResults other) =>
        [
            .. Whole.Entries.DifferingFrom(other.Whole.Entries, ResultEntry.Tight),
            .. First.Entries.DifferingFrom(other.First.Entries, ResultEntry.Tight),
            .. Second.Entries.DifferingFrom(other.Second.Entries, ResultEntry.Tight),
        ];

    /// <summary>An entry's cells that are finite on all three tables.</summary>
    public IEnumerable<SplitCell> CellsOf(string name) => AllCellsOf(name).Where(cell => cell.IsFinite);

    /// <summary>An entry's cells. There are none if its layout depends on the rows, because that fails the call at a site.</summary>
    public IEnumerable<SplitCell> AllCellsOf(string name)
    {
        var whole = Whole.Entries[name];
        var first = First.Entries[name];
        var second = Second.Entries[name];
        if (whole is null || first is null || second is null)
        {
            return [];
        }

        if (!whole.HasLayoutOf(first) || !whole.HasLayoutOf(second))
        {
            return [];
        }

        return whole.Cells.Select((value, index) => new SplitCell(whole, index, first.Cells[index], second.Cells[index]));
    }
}

/// <summary>One cell of an entry, with its values on the two parts of a split.</summary>
/// <param name="Entry">The entry on the whole.</param>
/// <param name="Index">The cell's place in it.</param>
/// <param name="First">Its value on the first part.</param>
/// <param name="Second">Its value on the second part.</param>
internal readonly record struct SplitCell(ResultEntry Entry, int Index, double First, double Second)
{
    public double Whole => Entry.Cells[Index];

    public bool IsFinite => double.IsFinite(Whole + First + Second);

    /// <summary>The whole less one part is compared too, since large parts of opposite signs have large rounding errors.</summary>
    public bool AddsUp => IsSumOf(First, Second) || Entry.AreClose(Whole - First, Second, ResultEntry.Loose);

    public bool IsSameInParts => Is(First) && Is(Second);

    /// <summary>Whether the whole has about half of the parts' sum, as a mean has, or a third, as a standard error has.</summary>
    public bool IsLikeMean => !AddsUp && Whole / (First + Second) is > 0.15 and < 0.65;

    public bool Is(double value) => Entry.AreClose(Whole, value, ResultEntry.Tight);

    public bool IsSumOf(double first, double second) => Entry.AreClose(Whole, first + second, ResultEntry.Loose);
}
