using System.Runtime.InteropServices;
using System.Security.Cryptography;
using DemoFl.Privacy;
using DemoFl.Protocol;

namespace DemoFl.Learning;

/// <summary>
/// Both sides of the <see cref="ContributorCount"/> for the preparation of a table. A figure is a column's moments. The model needs a scale
/// for each column, so withheld moments are sent with noise.
/// </summary>
/// <remarks>The upper half of a column's support counts the parties without values.</remarks>
internal sealed class ColumnContributors(TablePreparation preparation, RoundOrder order)
{
    private const int MarkShift = 32;

    /// <summary>The key of the noise at a party without a disclosure log, which would otherwise hold it.</summary>
    private static readonly byte[] ProcessKey = RandomNumberGenerator.GetBytes(SHA256.HashSizeInBytes);

    private readonly bool _isCounted = order.Contributors() is not null;
    private readonly HashSet<int> _shown = [.. order.Contributors()?.Shown ?? default];
    private readonly HashSet<int> _withheld = [.. order.Contributors()?.Withheld ?? default];

    public bool IsWithheld(int column) => _withheld.Contains(column);

    /// <summary>A party's answer over all its values.</summary>
    /// <param name="rows">Its training rows.</param>
    /// <param name="book">Its disclosure log; null without one.</param>
    /// <param name="cancellation">Interrupts the sums.</param>
    public long[] Measure(Dataset rows, OwnerBook? book, CancellationToken cancellation)
    {
        long[] answer = preparation.Measure(rows, cancellation);
        foreach (var column in preparation.Columns.Where((_, index) => IsWithheld(index)))
        {
            // The same values get the same noise, so that repeated jobs cannot average it out. Without a secret key, the noise would
            // confirm a guess of all values.
            double[] values = Array.FindAll(column.ValuesIn(rows), value => !double.IsNaN(value));
            var noise = new KeyedBytes(book?.Key ?? ProcessKey, SHA256.HashData(MemoryMarshal.AsBytes(values.AsSpan())));
            answer.AsSpan(column.Moments).Clear();
            StrictMoments.WriteNoisy(values, new RandomDraws(noise.Fill), answer.AsSpan(column.Moments));
        }

        return Marked(answer);
    }

    /// <summary>Marks the columns without values in a party's answer, and makes their moments random until they are counted.</summary>
    public long[] Marked(long[] answer)
    {
        if (!_isCounted)
        {
            return answer;
        }

        foreach (var (index, column) in preparation.Columns.Index().Where(column => answer[column.Item.Moments.Start] == 0))
        {
            answer[column.Screening.Start] += 1L << MarkShift;
            if (IsUndecided(index))
            {
                RandomNumberGenerator.Fill(MemoryMarshal.AsBytes(answer.AsSpan(column.Moments)));
            }
        }

        return answer;
    }

    /// <summary>Removes the marks from the aggregate. Returns the warning of columns with too few contributors, or null.</summary>
    /// <exception cref="RescaleException">The round has only counted a column's contributors.</exception>
    public Diagnostic? Take(long[] sum, int parties, int kMin)
    {
        if (!_isCounted)
        {
            return null;
        }

        var columns = preparation.Columns;
        long[] lacking = Array.ConvertAll(columns, column => TakeMark(ref sum[column.Screening.Start]));
        bool needsRepeat = false;
        List<string> sparse = [];
        foreach (var (index, column) in columns.Index())
        {
            long support = sum[column.Screening.Start];
            bool isRandom = lacking[index] > 0 && IsUndecided(index);
            bool hasFew = support >= TablePreparation.FullSupport && lacking[index] > 0 && parties - lacking[index] < kMin;
            if (hasFew || IsWithheld(index))
            {
                sparse.Add(column.Field.Name);
            }

            if (lacking[index] == parties)
            {
                sum.AsSpan(column.Moments).Clear();
            }
            else if (hasFew)
            {
                needsRepeat |= _withheld.Add(index);
            }
            else if (isRandom)
            {
                _shown.Add(index);
                needsRepeat = true;
            }
        }

        if (needsRepeat)
        {
            throw new RescaleException(default)
            {
                Contributors = new() { Shown = new(_shown.Order()), Withheld = new(_withheld.Order()) },
            };
        }

        return sparse is [] ? null : Warning(sparse);
    }

    private static long TakeMark(ref long word)
    {
        long mark = word >>> MarkShift;
        word -= mark << MarkShift;
        return mark;
    }

    private bool IsUndecided(int column) => !_shown.Contains(column) && !_withheld.Contains(column);

    private static Diagnostic Warning(List<string> columns) =>
        TrainingCodes.FeatureAtFewSites.Of(
            $"fewer than k-min sites have enough values of {TablePreparation.Names(columns)}. "
                + "The scales have noise, because they would be those sites' own means. Add sites, or leave out such columns"
        );
}
