using System.Text.Json.Nodes;
using DemoFl.Measurements.Figures.Charts;

namespace DemoFl.Measurements.Figures.Rules;

/// <summary>Final test error of each aggregation rule against the number of Byzantine parties.</summary>
internal sealed class RulesExperiment(Workshop workshop)
    : Experiment<RuleErrors[]>(workshop, "rules", "test error of each aggregation rule against the number of Byzantine parties")
{
    private static readonly int[] ByzantineCounts = [1, 3, 5, 7, 9];

    /// <summary>The effective attacks, as <c>demofl attack</c> names them.</summary>
    private static readonly string[] Drawn = ["noise", "flipped signs", "one vector"];

    public override async Task RunAsync(CancellationToken cancellation)
    {
        var measured = new List<RuleErrors>();
        foreach (int byzantine in ByzantineCounts)
        {
            await Demofl.RunAsync(
                ["attack", "--rules", "--liars", $"{byzantine}", "--json"],
                line =>
                {
                    measured.AddRange(
                        JsonNode.Parse(line)!["rules"]!
                            .AsArray()
                            .Select(row => new RuleErrors(
                                ((string)row!["rule"]!).Split(':')[0],
                                byzantine,
                                row["errors"]!.AsObject().ToDictionary(e => e.Key, e => (double)e.Value!)
                            ))
                    );
                    return Task.CompletedTask;
                },
                cancellation
            );
            Tell($"{byzantine} Byzantine parties");
        }

        Keep([.. measured]);
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(RuleErrors[] measured) =>
        Drawn.Select(attack =>
            (
                $"rules-{attack.Replace(' ', '-')}",
                Chart.OfLines(
                    $"Test error by aggregation rule; attack: {attack}",
                    "21 parties, softmax, ten rounds; poisoned updates are ten times as long as honest ones; one run each",
                    Chart.Scale("Byzantine parties", 0, ByzantineCounts[^1]),
                    Chart.Scale("test error, %", 0, 100),
                    [.. measured.GroupBy(m => m.Rule).Select((rule, i) => LineOf(rule, i, attack))]
                )
            )
        );

    protected override string Numbers(RuleErrors[] measured)
    {
        var table = new MarkdownTable([
            .. ByzantineCounts
                .SelectMany(byzantine => byzantine is 3 or 7 ? Drawn.Select(attack => $"{byzantine}: {attack}") : [])
                .Prepend("nobody")
                .Prepend("rule"),
        ]);
        foreach (var rule in measured.GroupBy(m => m.Rule))
        {
            table.Add([
                .. rule.Where(m => m.Liars is 3 or 7)
                    .SelectMany(m => Drawn.Select(attack => $"{m.Errors[attack]:0.0}"))
                    .Prepend($"{rule.First().Errors["none"]:0.0}")
                    .Prepend($"`{rule.Key}`"),
            ]);
        }

        return table.ToString();
    }

    /// <summary>There are more rules than colours: the later ones are dashed.</summary>
    private static Line LineOf(IGrouping<string, RuleErrors> rule, int index, string attack) =>
        new(
            rule.Key,
            index % 5,
            index < 5 ? Stroke.Solid : Stroke.Dashed,
            [new Point(0, rule.First().Errors["none"]), .. rule.OrderBy(m => m.Liars).Select(m => new Point(m.Liars, m.Errors[attack]))]
        );
}
