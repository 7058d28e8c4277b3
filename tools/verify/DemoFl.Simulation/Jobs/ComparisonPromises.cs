namespace DemoFl.Simulation;

/// <summary>
/// The service's part beside promise P12: it reports related jobs if, and only if, their sums differ by fewer than k sites.
/// Judges one job by the jobs' true histories, unless one of them is not recoverable.
/// </summary>
internal sealed class ComparisonPromises(ServiceJob job, StoredJob own, Tally tally)
{
    private StoredJob[] _related = [];
    private bool _areRelatedRecoverable;

    private bool IsJudged => _areRelatedRecoverable && own.History.IsRecoverable;

    public void OnTurn()
    {
        _related = [.. own.Store.Jobs.Where(IsRelated)];
        _areRelatedRecoverable = Array.TrueForAll(_related, other => other.History.IsRecoverable);
    }

    public void OnReported(SiteExposure exposure, HashSet<string> contacts)
    {
        tally.Count("exposures that the service reported");
        Promise.Require(!own.ExposedSites.IsSupersetOf(exposure.Sites), "P12: the service reports the same sites twice in one job");
        foreach (var hidden in _related.Where(other => other.Facts.IsHidden))
        {
            bool isNamed = exposure.Warning.Text.Contains($"job {hidden.Facts.Number} ", StringComparison.Ordinal);
            Promise.Require(!isNamed, "P12: the service's warning names a private job");
        }

        if (!IsJudged)
        {
            return;
        }

        var summed = own.History.Summed;
        Promise.Require(!IsKnown(summed, _related), "P12: the service reports a set that a related job has had");
        bool hasCause = Array.Exists(_related, other =>
            exposure.Sites.Length < KMinWith(other) && Difference(summed, other).IsSupersetOf(exposure.Sites)
        );
        Promise.Require(hasCause, $"P12: the service reports {string.Join(", ", exposure.Sites)}, which no related job exposes");
        var undrawn = job.Sites.Select(site => site.Name).Intersect(contacts).Except(summed);
        Promise.Require(!job.Samples || !undrawn.Intersect(exposure.Sites).Any(), "P12: the service reports a site that awaits its draw");
    }

    public void AtEnd()
    {
        var summed = own.History.Summed;
        if (!IsJudged)
        {
            tally.Count("jobs not judged, because the service may have lost some sites");
            return;
        }

        Promise.Require(summed.SetEquals(own.Read().Sites), "P12: the service stores other sites than those of the job's sums");

        // A sampled job is compared as if its remaining sites would still be drawn.
        bool isComplete = !job.Samples || (job.NamesSites && summed.Count == job.Sites.Count);
        if (summed.Count == 0 || !isComplete || IsKnown(summed, _related))
        {
            return;
        }

        foreach (var other in _related.Where(other => IsClose(summed, other)))
        {
            tally.Count(other.IsDeleted ? "jobs judged beside a close deleted one" : "jobs judged beside a close kept one");
            Promise.Require(
                own.ExposedSites.IsSupersetOf(Difference(summed, other)),
                $"P12: jobs {other.Facts.Number} and {own.Facts.Number} isolate a site, and the service does not tell its owner"
            );
        }
    }

    private static bool IsKnown(IEnumerable<string> sites, StoredJob[] others) =>
        Array.Exists(others, other => other.History.Summed.SetEquals(sites));

    private static HashSet<string> Difference(IEnumerable<string> sites, StoredJob other)
    {
        var difference = sites.ToHashSet();
        difference.SymmetricExceptWith(other.History.Summed);
        return difference;
    }

    private bool IsRelated(StoredJob other)
    {
        bool shareModel = other.Facts.Models.Any(model => own.Facts.Models.Contains(model));
        bool areFits = other.Facts.IsExactFit && own.Facts.IsExactFit;
        return other != own && other.History.Rounds > 0 && other.Facts.Dataset == own.Facts.Dataset && (shareModel || areFits);
    }

    private int KMinWith(StoredJob other) => Math.Max(job.KMin, other.Facts.KMin);

    private bool IsClose(IEnumerable<string> sites, StoredJob other) => Difference(sites, other).Count < KMinWith(other);
}
