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
        var rows =
            from i in Enumerable.Range(0, 900)
            let a = i * 37 % 101
            let b = a + (i * 13 % 29)
            let y = (3 * b) - (2 * a) + (i * 7 % 53)
            orderby y
            select (a, b, y);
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
        string[] sizes = [.. fit.Events.All.Where(e => e.IsCommit).Select(e => e.Text("intersection")).Distinct()];
        double distance = fit.Coefficients.Zip(Pooled, (found, pooled) => Math.Abs(found - pooled)).Max();
        findings.Require(exitCode == 0, $"the server ended with {exitCode}");
        findings.Require(sizes is ["4"], $"the sums had {string.Join(" and ", sizes)} parties");
        findings.Require(distance < Tolerance, $"the coefficients are within {distance:G2} of the pooled fit");
        fit.Succeeded(findings.AllHold);
        return [new ChaosResult("kill", "party, then server", "fitting", $"{findings}", findings.AllHold)];
    }

    private static Task<ChaosEvent> WaitsAsync(ProcessFit fit, int from, CancellationToken cancellation) =>
        fit.Events.WaitAsync(from, e => e is { IsOfServer: true, Kind: "waitingForParties" }, "the fit waits", cancellation);
}
