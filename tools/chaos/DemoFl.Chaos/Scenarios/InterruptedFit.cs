using DemoFl.Chaos.Scenarios.Network;

namespace DemoFl.Chaos.Scenarios;

/// <summary>An exact fit loses a party, and then its server.</summary>
internal sealed class InterruptedFit : IScenario
{
    private const double Tolerance = 0.005;

    /// <summary>scikit-learn's <c>Ridge()</c> on the pooled, standardised rows.</summary>
    private static readonly double[] Pooled = [-1.3418, 2.1348, 0];

    public string Name => "fit";

    public string Did => "during a ridge regression among four sites, SIGKILL to a site and then to the server, which returns first";

    public string Expected => "both lives of the server wait for the site, every sum has all four, and the fit equals the pooled one";

    public async Task<IReadOnlyList<ChaosResult>> RunAsync(Workshop workshop, CancellationToken cancellation)
    {
        var rows = Enumerable.Range(0, 900).Select(RowOf).OrderBy(row => row.Y);
        await using var fit = new ProcessFit(workshop, [.. rows]);
        string victim = fit.Nodes[^1];
        await fit.StartServerAsync(cancellation);
        var struck = fit.Events.OnceAsync(e => e.IsCommitFrom(3), _ => fit.Of(victim).Kill(), "the fit is under way", cancellation);
        foreach (string site in fit.Nodes)
        {
            fit.StartNode(site);
        }

        await WaitsAsync(fit, (await struck).Index, cancellation);
        await fit.KillAsync(victim, ProcessFederation.Server);
        int restart = fit.Events.Now;
        await fit.StartServerAsync(cancellation);
        await WaitsAsync(fit, restart, cancellation);
        fit.StartNode(victim);
        int exitCode = await fit.Of(ProcessFederation.Server).Completion.WaitAsync(workshop.Patience, cancellation);

        var findings = new Findings();
        var commits = fit.Events.All.Where(e => e.IsCommit);
        string[] sizes = [.. commits.Select(e => e.Text("intersection")).Distinct()];
        double distance = fit.Coefficients.Zip(Pooled, (found, pooled) => Math.Abs(found - pooled)).Max();
        findings.Require(exitCode == 0, $"the server ended with {exitCode}");
        findings.Require(sizes is ["4"], $"the sums had {string.Join(" and ", sizes)} parties");
        findings.Require(distance < Tolerance, $"the coefficients are within {distance:G2} of the pooled fit");
        fit.Succeeded(findings.AllHold);
        return [new ChaosResult("kill", "party, then server", "fitting", $"{findings}", findings.AllHold)];
    }

    /// <summary>Two correlated features, and a target that is linear in them apart from a deterministic noise.</summary>
    private static (int A, int B, int Y) RowOf(int index)
    {
        int a = index * 37 % 101;
        int b = a + (index * 13 % 29);
        int noise = index * 7 % 53;
        return (a, b, (3 * b) - (2 * a) + noise);
    }

    private static Task<ChaosEvent> WaitsAsync(ProcessFit fit, int from, CancellationToken cancellation) =>
        fit.Events.WaitAsync(from, e => e is { IsOfServer: true, Kind: "waitingForParties" }, "the fit waits", cancellation);
}
