namespace DemoFl.Chaos.Scenarios.Institutions;

/// <summary>Everything that can befall institutions that train without a server.</summary>
/// <param name="cases">One after the other, in one federation for as long as all is well.</param>
/// <param name="rounds">Of a run with trouble all through it, after them; none for 0.</param>
internal sealed class InstitutionFaults(IReadOnlyList<AllianceCase> cases, int rounds) : IScenario
{
    /// <summary>Five, three of which lead, with a slot handed on after each round.</summary>
    public static FederationPlan Plan { get; } = new()
    {
        Continues = true,
        Nodes = 5, Dimension = 64, Job = new Dictionary<string, string> { ["tenure"] = "1", ["upload-deadline"] = "5s", ["close-deadline"] = "3s" },
    };

    public string Name => "institutions";

    public string Did =>
        "five institutions without a server: SIGKILL to the coordinating one, to a leader and to another one at moments all through a round, to two, three and all at once; "
        + "SIGSTOP to the coordinating one; two cut off from three; one way cut"
        + (rounds > 0 ? $"; and a run of {rounds} rounds with any of these every three" : "");

    public string Expected =>
        "a majority goes on, a minority commits nothing, all are back in a moment, one cut way leaves out nobody who reaches the coordinator, nothing committed is lost, and "
        + "every checkpoint is the same everywhere and equals the oracle";

    /// <summary>One of each kind, and no long run: under a minute.</summary>
    public static InstitutionFaults Quick { get; } = new([Deaths.OfOne.First(), Deaths.OfMany[^1], Partings.All[1], Partings.All[^3]], rounds: 0);

    /// <summary>All there are.</summary>
    public static InstitutionFaults All { get; } = new([.. Deaths.OfOne, .. Deaths.OfMany, .. Partings.All], rounds: 60);

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation)
    {
        var results = new List<ChaosResult>();
        ProcessAlliance? alliance = null;
        try
        {
            foreach (var item in cases)
            {
                workshop.Tell($"  {item.Fault}: {item.Role}");
                alliance ??= await StartAsync(workshop, cancellation);
                results.Add(await RunAsync(item, alliance, cancellation));
                if (!results[^1].Ok)
                {
                    workshop.Tell($"  {results[^1].Happened}");
                    await alliance.DisposeAsync();
                    alliance = null;
                }
            }

            alliance?.Succeeded();
            if (rounds > 0)
            {
                workshop.Tell($"  {rounds} rounds");
                results.Add(await AllianceEndurance.RunAsync(workshop, rounds, cancellation));
            }

            return results;
        }
        finally
        {
            if (alliance is not null)
            {
                await alliance.DisposeAsync();
            }
        }
    }

    private static async Task<ProcessAlliance> StartAsync(Workshop workshop, CancellationToken cancellation)
    {
        var alliance = await ProcessAlliance.StartAsync(workshop, Plan);
        try
        {
            await alliance.WholeCommitAsync(0, cancellation);
            return alliance;
        }
        catch
        {
            await alliance.DisposeAsync();
            throw;
        }
    }

    private static async Task<ChaosResult> RunAsync(AllianceCase item, ProcessAlliance alliance, CancellationToken cancellation)
    {
        try
        {
            var run = new AllianceRun(alliance, cancellation);
            await item.Run(run);
            return run.Result(item.Fault, item.Role);
        }
        catch (ChaosException e)
        {
            return new ChaosResult(item.Fault, item.Role, "-", $"{alliance.Fallen} {e.Message}", Ok: false);
        }
    }
}
