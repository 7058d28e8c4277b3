namespace DemoFl.Measurements.Figures.Elections;

/// <summary>One life of an alliance: all start, the coordinating institution dies, another takes its place.</summary>
/// <param name="Listening">Seconds from the start until all listened.</param>
/// <param name="Start">From the start on.</param>
/// <param name="Death">From the death on.</param>
/// <param name="Words">What the first election of leaders took.</param>
/// <param name="Load">The machine's load average at the end, where the system tells.</param>
internal sealed record ElectionRun(double Listening, Takeover Start, Takeover Death, IReadOnlyDictionary<ElectionWord, Tally> Words, double? Load)
{
    /// <summary>For whoever missed a heartbeat or a connection to be there again, before the next blow.</summary>
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(2);

    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(10);

    /// <exception cref="MeasurementException">There was no coordinator or no round for too long.</exception>
    public static async Task<ElectionRun> RunAsync(int institutions, CancellationToken cancellation)
    {
        using var late = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        late.CancelAfter(Patience);
        try
        {
            await using var alliance = await QuietAlliance.StartAsync(institutions);
            double listening = Math.Round(alliance.Clock.Elapsed.TotalSeconds, 3);
            var start = await alliance.Clock.ReadAsync(leads: true, late.Token);
            await Task.Delay(Calm, late.Token);
            var words = Enum.GetValues<ElectionWord>().ToDictionary(word => word, word => alliance.Traffic.Of(alliance.Term.Value, word));
            alliance.KillCoordinator();
            var death = await alliance.Clock.ReadAsync(leads: institutions > QuietAlliance.Leaders, late.Token);
            return new ElectionRun(listening, start, death, words, Machine.LoadAverage());
        }
        catch (OperationCanceledException) when (!cancellation.IsCancellationRequested)
        {
            throw new MeasurementException($"{institutions} institutions did not come to a round within {Patience.TotalMinutes:0} minutes. Run again when the machine has less to do.");
        }
    }
}
