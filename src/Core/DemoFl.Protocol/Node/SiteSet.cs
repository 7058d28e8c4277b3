namespace DemoFl.Protocol;

/// <summary>The origin of a <see cref="SiteSet"/>.</summary>
internal enum SiteSetKind
{
    /// <summary>The sites that a job without fixed parties has invited. The set grows when a newcomer joins.</summary>
    Invited,

    /// <summary>The parties that a roll call has fixed.</summary>
    Fixed,

    /// <summary>The parties of a query. Training is compared with them, but repeats no training by having the same sites.</summary>
    Query,

    /// <summary>The parties of a table's preparation for training, which is logged like a query even if its roll call fails.</summary>
    Preparation,

    /// <summary>The parties of a round on a table, or of an evaluation. It may have summed nothing, and is no job's set.</summary>
    Attempt,
}

/// <summary>The sites with which a dataset was summed in one job. Immutable.</summary>
internal sealed class SiteSet(RunId run, IEnumerable<NodeId> sites, SiteSetKind kind, int kMin)
{
    /// <summary>The job's run.</summary>
    public RunId Run => run;

    /// <summary>The sites, sorted by id.</summary>
    public ValueList<NodeId> Sites { get; } = new(sites.Distinct().OrderBy(site => site.Value));

    /// <summary>The number of each of the <see cref="Sites"/>' groups; none if the job has one group, or none.</summary>
    public ValueList<int> Groups { get; init; }

    /// <summary>The set's origin.</summary>
    public SiteSetKind Kind => kind;

    /// <summary>The job's k_min; 0 if it was not recorded.</summary>
    public int KMin => kMin;

    /// <summary>The group of the site at an index of <see cref="Sites"/>.</summary>
    public int GroupAt(int index) => Groups.Count > 0 ? Groups[index] : 0;

    /// <summary>
    /// The sites that the sums of this job and an earlier one can isolate. Their totals are held to the larger k, and their groups to
    /// the smaller, because each job's own groups are only as large as its k.
    /// </summary>
    public IEnumerable<NodeId> ExposedWith(SiteSet earlier)
    {
        var byTotals = Exposed(earlier.Sites, Sites, Math.Max(earlier.KMin, KMin));
        int k = earlier.KMin > 0 ? Math.Min(earlier.KMin, KMin) : KMin;
        return Groups.Count + earlier.Groups.Count == 0 ? byTotals : byTotals.Union(new GroupCuts(earlier, this).Exposed(k));
    }

    /// <summary>
    /// The sites whose part follows from sums over two sets: those in only one of them. None if there are k, which hide each other.
    /// </summary>
    public static T[] Exposed<T>(IReadOnlyCollection<T> first, IReadOnlyCollection<T> second, int k)
    {
        T[] difference = [.. first.Except(second), .. second.Except(first)];
        return difference.Length < k ? difference : [];
    }
}
