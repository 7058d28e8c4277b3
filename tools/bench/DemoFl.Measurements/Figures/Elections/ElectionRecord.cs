namespace DemoFl.Measurements.Figures.Elections;

/// <summary>What <see cref="Takeover"/> says, run by run, in seconds.</summary>
/// <param name="Coordinator">Until one was elected.</param>
/// <param name="Leaders">Until leaders were seated; empty where too few are left to lead.</param>
/// <param name="Round">Until a round was open; likewise.</param>
/// <param name="Cores">Processors that all institutions together kept busy.</param>
internal sealed record Takeovers(IReadOnlyList<double> Coordinator, IReadOnlyList<double> Leaders, IReadOnlyList<double> Round, IReadOnlyList<double> Cores)
{
    public static readonly Takeovers None = new([], [], [], []);

    public Takeovers With(Takeover one) => new(
        [.. Coordinator, one.Coordinator], [.. Leaders, .. Some(one.Leaders)], [.. Round, .. Some(one.Round)], [.. Cores, one.Cores]);

    private static double[] Some(double? value) => value is { } there ? [there] : [];
}

/// <summary>Messages of one kind, and their bytes, run by run.</summary>
internal sealed record Tallies(IReadOnlyList<int> Messages, IReadOnlyList<int> Bytes)
{
    public static readonly Tallies None = new([], []);

    public Tallies With(Tally one) => new([.. Messages, one.Messages], [.. Bytes, one.Bytes]);
}

/// <summary>All runs of so many institutions.</summary>
/// <param name="Institutions">N.</param>
/// <param name="Listening">Seconds from the start until all listened.</param>
/// <param name="Start">From the start on.</param>
/// <param name="Death">From the death of the coordinating institution on.</param>
/// <param name="Words">What the first election of leaders took.</param>
/// <param name="Load">The machine's load average after each run, where the system tells.</param>
internal sealed record ElectionPoint(
    int Institutions, IReadOnlyList<double> Listening, Takeovers Start, Takeovers Death, SortedDictionary<ElectionWord, Tallies> Words, IReadOnlyList<double> Load)
{
    public static ElectionPoint None(int institutions) =>
        new(institutions, [], Takeovers.None, Takeovers.None, new(Enum.GetValues<ElectionWord>().ToDictionary(w => w, _ => Tallies.None)), []);

    public ElectionPoint With(ElectionRun run) => new(
        Institutions, [.. Listening, run.Listening], Start.With(run.Start), Death.With(run.Death), new(Words.ToDictionary(w => w.Key, w => w.Value.With(run.Words[w.Key]))),
        run.Load is { } load ? [.. Load, load] : Load);

    /// <summary>Messages of all kinds, run by run.</summary>
    public IEnumerable<double> Messages() => Listening.Select((_, run) => (double)Words.Values.Sum(w => w.Messages[run]));

    /// <summary>Bytes of all kinds, run by run.</summary>
    public IEnumerable<double> Bytes() => Listening.Select((_, run) => (double)Words.Values.Sum(w => w.Bytes[run]));
}

/// <summary>Everything measured, and the settings that it depends on.</summary>
/// <param name="HeartbeatMs">Between two signs of life.</param>
/// <param name="MissedBeats">After which an institution is missed.</param>
/// <param name="WindowMs">In which institutions come forward to lead.</param>
/// <param name="Leaders">N_l.</param>
/// <param name="Cores">Of the machine, which all institutions share.</param>
/// <param name="Points">In growing order.</param>
internal sealed record ElectionRecord(int HeartbeatMs, int MissedBeats, int WindowMs, int Leaders, int Cores, IReadOnlyList<ElectionPoint> Points);
