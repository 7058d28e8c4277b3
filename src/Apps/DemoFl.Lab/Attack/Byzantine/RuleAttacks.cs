using DemoFl.Jobs;
using DemoFl.Protocol;

namespace DemoFl.Lab.Attack.Byzantine;

/// <summary>Runs every aggregation rule against every poisoning attack, using the production code.</summary>
/// <param name="Data">A dataset with a test split.</param>
/// <param name="Model">A built-in classifier.</param>
/// <param name="Liars">Number of Byzantine parties.</param>
internal sealed record RuleAttacks(string Data, string Model, int Liars)
{
    /// <summary>Enough for seven groups of three, the minimum group size.</summary>
    public const int Parties = 21;

    /// <summary>Krum requires n &gt; 2f + 2.</summary>
    public const int MaxByzantine = 9;

    /// <summary>The default dataset.</summary>
    public const string UsualData = "generated:train=2100";

    private const int Rounds = 10;

    /// <summary>Each rule with its aggregation mode. Rules that take f get the true number of Byzantine parties.</summary>
    private (string Text, string Layout)[] Rules =>
        [
            ("mean", "masked"),
            ("group-median:7", "masked"),
            ("median", "plain"),
            ($"trimmed-mean:{Liars}", "plain"),
            ("geometric-median", "plain"),
            ("centred-clipping", "plain"),
            ($"krum:{Liars}", "plain"),
            ($"multi-krum:{Liars}", "plain"),
            ("nearest", "plain"),
            ("fltrust", "plain"),
        ];

    /// <summary>Returns the test error for each rule and attack, and the outcomes of the replay attacks.</summary>
    /// <exception cref="FormatException">There is no such data set or model.</exception>
    public (IReadOnlyList<RuleRow> Rows, IReadOnlyList<Replay> Replays) Run(CancellationToken cancellation)
    {
        var rows = Rules.Select(rule => new RuleRow(rule.Text, rule.Layout, new double[PoisoningAttacks.All.Length])).ToArray();
        var options = new ParallelOptions { CancellationToken = cancellation, MaxDegreeOfParallelism = Environment.ProcessorCount };
        Parallel.For(0, rows.Length * PoisoningAttacks.All.Length, options, i =>
        {
            var row = rows[i / PoisoningAttacks.All.Length];
            var lie = PoisoningAttacks.All[i % PoisoningAttacks.All.Length].Kind;
            row.Errors[i % PoisoningAttacks.All.Length] = PoisonedRun
                .ErrorOfAsync(JobOf(row.Rule, row.Layout), lie, Liars, cancellation)
                .GetAwaiter()
                .GetResult();
        });

        using var round = AttackedRound.Play(
            AttackScene.Make("generated:train=160,test=1,size=8", "mlp:48", leaders: 3),
            Layout.Masked,
            cancellation
        );
        return (rows, Replays.Of(round));
    }

    private JobValues JobOf(string rule, string layout) =>
        JobFile.Read(
            null,
            [
                $"data={Data}",
                $"model={Model}",
                $"parties={Parties}",
                $"processes={Parties}",
                $"rounds={Rounds}",
                "epochs=2",
                "batch=10",
                "lr=0.1",
                $"layout={layout}",
                $"rule={rule}",
            ]
        );
}

/// <summary>Results for one aggregation rule.</summary>
/// <param name="Rule">The value of the job's <c>rule</c> key.</param>
/// <param name="Layout">The rule's aggregation mode.</param>
/// <param name="Errors">Test errors in percent, in the order of <see cref="PoisoningAttacks.All"/>.</param>
internal sealed record RuleRow(string Rule, string Layout, double[] Errors);
