using System.Collections.Immutable;

namespace DemoFl.Learning;

/// <summary>Krum selection: the vectors with the smallest sum of squared distances to their nearest neighbours.</summary>
internal static class KrumSelection
{
    /// <summary>Returns the indices of the selected vectors, ascending.</summary>
    /// <param name="vectors">Vectors of equal length.</param>
    /// <param name="mayBeFalse">The number f of Byzantine vectors. Each score uses n - f - 2 neighbours.</param>
    /// <param name="count">The number of vectors to select.</param>
    public static int[] Choose(ImmutableArray<long>[] vectors, int mayBeFalse, int count)
    {
        var distances = SquaredDistances.Between(vectors);
        int neighbours = Math.Max(1, vectors.Length - mayBeFalse - 2);
        int[] all = [.. Enumerable.Range(0, vectors.Length)];
        return [.. all.OrderBy(Score).ThenBy(v => v).Take(count).Order()];

        double Score(int own)
        {
            var toOthers = all.Where(other => other != own).Select(other => distances[own, other]);
            return toOthers.Order().Take(neighbours).Sum();
        }
    }
}
