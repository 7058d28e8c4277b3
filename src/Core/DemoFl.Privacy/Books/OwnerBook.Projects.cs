namespace DemoFl.Privacy;

// The use of projects. It is stored in the log itself, so that a rollback is detected exactly when one of the privacy budget is.
internal sealed partial class OwnerBook
{
    /// <summary>Each project's entry, with the versions of the table that have answered it. An analyst can compare two projects.</summary>
    /// <exception cref="BookRefusalException">The log is a stale copy.</exception>
    internal ProjectUse[] ProjectUses() => [.. LoadUsable().Projects];

    /// <summary>Charges a project before its answer is computed or sent. There are no refunds.</summary>
    /// <param name="project">The ID of its request.</param>
    /// <param name="cost">The answer's cost.</param>
    /// <param name="limits">The project's limits at this site.</param>
    /// <param name="key">Identifies an answer that is the same whenever it is repeated; null for any other.</param>
    /// <exception cref="BookRefusalException">A limit would be exceeded.</exception>
    internal void Charge(string project, ProjectCounts cost, ProjectCounts limits, string? key)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var use = log.UseOf(project);
        if (key is not null && use.Asked.Concat(use.Charged).Contains(key))
        {
            return;
        }

        foreach (var (asked, left) in cost.Named().Zip(limits.After(use.Used).Named()))
        {
            if (asked.Count > left.Count)
            {
                // The analyst knows every cost but the length of a table that is not released.
                string needed = cost.ReleasedRows > 0 ? "more" : $"{asked.Count:N0}";
                throw new BookRefusalException(
                    $"the project's limit on {asked.Noun} leaves {left.Count:N0} at this site, and this needs {needed}; "
                        + "propose the project again with a higher limit, or ask the owner if she has lowered it"
                );
            }
        }

        var used = ProjectCounts.Combine(use.Used, cost, (before, added) => before + added);
        if (key is not null && cost.Questions > 0)
        {
            use = use with { Asked = [.. use.Asked, key] };
        }
        else if (key is not null)
        {
            use = use with { Charged = [.. use.Charged.Append(key).TakeLast(ProjectUse.MaxCharged)] };
        }

        WriteNext(log.With(use with { Used = used }));
    }

    /// <summary>Records a version of the table before a project gets an answer from it.</summary>
    internal void EnterTable(string project, RowSetSketch.PersonSet table)
    {
        using var fileLock = Lock();
        var log = LoadUsable();
        var use = log.UseOf(project);
        if (!use.Tables.Any(known => known.Checksum == table.Checksum))
        {
            WriteNext(log.With(use with { Tables = [.. use.Tables, table] }));
        }
    }
}
