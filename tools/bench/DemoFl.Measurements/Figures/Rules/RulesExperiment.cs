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
                    measured.AddRange(Parse(line, byzantine));
                    return Task.CompletedTask;
                },
                cancellation
            );
            Tell($"{byzantine} Byzantine parties");
        }

        Keep([.. measured]);
    }

    protected override IEnumerable<(string Name, string Svg)> Draw(RuleErrors[] measured)
    {
        foreach (string attack in Drawn)
        {
            var lines = measured.GroupBy(m => m.Rule).Select((rule, i) => LineOf(rule, i, attack));
            string chart = Chart.OfLines(
                $"Test error by aggregation rule; attack: {attack}",
                "21 parties, softmax, ten rounds; poisoned updates are ten times as long as honest ones; one run each",
                Chart.Scale("Byzantine parties", 0, ByzantineCounts[^1]),
                Chart.Scale("test error, %", 0, 100),
                [.. lines]
            );
            yield return ($"rules-{attack.Replace(' ', '-')}", chart);
        }
    }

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

    /// <summary>Reads the JSON of <c>demofl attack --rules</c>. A rule's parameter, as in <c>krum:3</c>, is left out.</summary>
    private static IEnumerable<RuleErrors> Parse(string line, int byzantine)
    {
        foreach (var row in JsonNode.Parse(line)!["rules"]!.AsArray())
        {
            string rule = (string)row!["rule"]!;
            var errors = row["errors"]!.AsObject().ToDictionary(e => e.Key, e => (double)e.Value!);
            yield return new RuleErrors(rule.Split(':')[0], byzantine, errors);
        }
    }

    /// <summary>There are more rules than colours: the later ones are dashed.</summary>
    private static Line LineOf(IGrouping<string, RuleErrors> rule, int index, string attack)
    {
        var unattacked = new Point(0, rule.First().Errors["none"]);
        var attacked = rule.OrderBy(m => m.Liars).Select(m => new Point(m.Liars, m.Errors[attack]));
        var stroke = index < 5 ? Stroke.Solid : Stroke.Dashed;
        return new Line(rule.Key, index % 5, stroke, [unattacked, .. attacked]);
    }
}
