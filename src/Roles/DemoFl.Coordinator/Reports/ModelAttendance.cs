namespace DemoFl.Coordinator.Reports;

/// <summary>Follows the sites of a model over its rounds. Not thread-safe.</summary>
/// <param name="earlier">The run's report before this process took over.</param>
/// <param name="describe">Names a round's parties and the other members.</param>
/// <param name="warns">Whether absent members deserve a warning.</param>
internal sealed class ModelAttendance(RunReport earlier, Func<IEnumerable<NodeId>, Participation> describe, bool warns)
{
    /// <summary>Null until this process has committed a round.</summary>
    public ModelSites? Sites { get; private set; }

    /// <summary>The journal's record when this process took over, or null.</summary>
    public PartyRecord? Recorded { get; init; }

    /// <summary>The report of a resumed run; null if the sites of its earlier rounds are unknown.</summary>
    public static RunReport? ReportIn(string folder) => RunReport.InFolder(folder) is { Sites: not null } report ? report : null;

    /// <summary>The same, completed from the journal: a crash can lose the report, or its last rounds.</summary>
    public static RunReport? ReportIn(string folder, Storage.RunProgress? progress)
    {
        var report = ReportIn(folder);
        string[]? reported = report?.Sites?.TookPart;
        string[]? summed = SummedSites.Of(reported, report?.Rounds.Count ?? 0, progress?.CommittedRounds ?? 0, progress?.Parties);
        if (summed is null)
        {
            return null;
        }

        var sites = report?.Sites ?? new ModelSites([], []);
        return (report ?? new RunReport()) with { Sites = sites.With(new Participation(summed, sites.Absent)) };
    }

    public void Add(IEnumerable<NodeId> parties)
    {
        var round = describe(parties);
        round = round with { Asked = [.. round.Asked.Union(SummedSites.NamesOf(parties, Recorded))] };
        Sites = (Sites ?? earlier.Sites ?? new ModelSites([], [])).With(round);
    }

    /// <summary>The warning at the run's end, or null. Dropped parties have a warning of their own.</summary>
    public Diagnostic? Warning(IEnumerable<DroppedRow> dropped)
    {
        var reported = dropped.Concat(earlier.Dropped).Select(row => row.Name).ToHashSet();
        var missing = Array.FindAll(Sites?.Absent ?? [], member => !member.IsIntended && !reported.Contains(member.Name));
        return warns && missing is not []
            ? TrainingCodes.MembersAbsent.Of(
                $"no round included {Participation.WithReasons(missing)}; to wait for every member, "
                    + "set sites to all; to accept those that are present, set it to any"
            )
            : null;
    }
}
